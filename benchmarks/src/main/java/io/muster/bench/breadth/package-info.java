/** Times planned events and reads at two sizes, to find work that grows faster than its input. */
@NullMarked
package io.muster.bench.breadth;

import org.jspecify.annotations.NullMarked;
