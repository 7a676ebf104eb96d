package io.muster.testkit;

/**
 * The summary of a rehearsal.
 *
 * @param seeds number of runs
 * @param simulatedHours simulated time of all of them
 * @param faults number of faults in all runs
 */
public record RehearsalResult(long seeds, double simulatedHours, long faults) {}
