/** Support for tests that run nodes in their own JVM. */
@NullMarked
package io.muster.it.jvm;

import org.jspecify.annotations.NullMarked;
