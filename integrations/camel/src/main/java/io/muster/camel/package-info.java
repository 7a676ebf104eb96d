/** Apache Camel's cluster service on Muster. It uses only Muster's public API. */
@NullMarked
package io.muster.camel;

import org.jspecify.annotations.NullMarked;
