/**
 * The witness: checks a failover from the point of view of the workload.
 *
 * <p>Every owner of a partition sends a beat to one sink a few times a second, always through the guard of its
 * ownership. The sink refuses beats with a lower leader epoch than it has seen. For each partition, it records who
 * served it when, and so finds gaps between owners, refused beats and overlaps. {@link
 * io.muster.testkit.witness.WitnessLedger} is the pure part; the workload and the sink are its shell. Depends on the
 * agent's API only.
 */
@NullMarked
package io.muster.testkit.witness;

import org.jspecify.annotations.NullMarked;
