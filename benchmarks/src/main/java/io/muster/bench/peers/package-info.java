/**
 * The same application on Muster, on Helix and on Pekko. The peers' nodes are in {@code benchmarks/helix} and {@code benchmarks/pekko}, so that
 * this module needs none of their libraries. Needs Linux, where all processes share the clock of {@link System#nanoTime}.
 */
@NullMarked
package io.muster.bench.peers;

import org.jspecify.annotations.NullMarked;
