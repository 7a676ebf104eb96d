/**
 * Evenness by count: the fair shares of equally heavy partitions, and the fewest moves that reach them. Depends on {@code rules}.
 */
@NullMarked
package io.muster.controller.placement.count;

import org.jspecify.annotations.NullMarked;
