/** Voters and brokers in real processes, and what an application sees of their size and of faults. Needs Linux. */
@NullMarked
package io.muster.bench.cluster;

import org.jspecify.annotations.NullMarked;
