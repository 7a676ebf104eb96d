package io.muster.testkit.witness;

/**
 * The totals of a journal since it was opened.
 *
 * @param effects lines that are effects
 * @param changesOfOwner how often a partition got an owner with a higher epoch
 * @param stale effects that the promise of the resource's ownership mode excludes
 * @param late effects of a leased partition that began in time and ended after the next owner's first. No lease can stop
 *     them
 * @param unreadable lines that are no effects
 */
public record JournalTotals(long effects, long changesOfOwner, long stale, long late, long unreadable) {}
