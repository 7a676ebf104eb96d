/** The distribution and the published artifacts. */
@NullMarked
package io.muster.it.packaging;

import org.jspecify.annotations.NullMarked;
