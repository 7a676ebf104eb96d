/**
 * Evenness by weight and reported load, over all resources. Depends on {@code rules} and {@code count}.
 */
@NullMarked
package io.muster.controller.placement.load;

import org.jspecify.annotations.NullMarked;
