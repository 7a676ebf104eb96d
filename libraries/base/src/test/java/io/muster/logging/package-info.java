@NullMarked
package io.muster.logging;

import org.jspecify.annotations.NullMarked;
