package io.muster.testkit.witness;

/**
 * The totals of a sink since its start.
 *
 * @param partitions partitions that were ever served
 * @param accepted beats accepted
 * @param refused beats refused because their leader epoch was no longer the latest
 * @param guardRefusals attempts that the owners' own guards refused, so that no beat was sent
 * @param overlaps proofs of two valid owners at once
 */
public record WitnessTotals(int partitions, long accepted, long refused, long guardRefusals, long overlaps) {}
