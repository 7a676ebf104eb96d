package io.muster.testkit.witness;

/**
 * "I own this partition": one message of the witness workload.
 *
 * <p>The two timestamps are {@link System#nanoTime} of the owner's process, a clock that all processes on one host
 * share. The guard checked the lease at some moment between them.
 *
 * @param partition the owned partition
 * @param epoch the leader epoch of the ownership
 * @param sequence number of the beat within its ownership, from 1
 * @param askedNanos just before the call of the guard
 * @param guardedNanos inside the guard, after it had allowed the action
 */
public record Beat(WitnessedPartition partition, long epoch, long sequence, long askedNanos, long guardedNanos) {}
