package io.muster.testkit.sim.node;

import java.util.List;

/**
 * Invariant 14: a connected majority of healthy voters has a controller within three seconds. The time starts again when that majority
 * changes or one of its processes restarts. Not thread-safe.
 */
final class ElectionWatch {
    private static final long MS = 1_000_000;
    private static final long CHECK_EVERY_NS = 200 * MS;
    private static final long LIMIT_MS = 3000;

    private final SimCluster cluster;
    /** The processes of the majority that has no controller. */
    private List<String> waiting = List.of();

    private long sinceNs;
    /** A controller may be elected and killed between two checks. */
    private long waitingInTerm;

    ElectionWatch(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Checks now, and periodically from now on. */
    void check() {
        cluster.queue().after(CHECK_EVERY_NS, this::check);
        List<Integer> majority = cluster.controller() != null || isLeaderStalled()
                ? List.of()
                : cluster.quorum().healthyMajority();
        List<String> processes = majority.stream()
                .map(id -> cluster.node(id).machine().incarnation())
                .toList();
        long term = cluster.quorum().memory().term();
        if (!processes.equals(waiting) || term != waitingInTerm) {
            waitingInTerm = term;
            waiting = processes;
            sinceNs = cluster.queue().nowNs();
        }
        if (!majority.isEmpty()) {
            cluster.invariants()
                    .judge(
                            14,
                            cluster.queue().nowNs() - sinceNs <= LIMIT_MS * MS,
                            () -> "voters " + majority + " are a connected majority and have had no controller for "
                                    + LIMIT_MS + " ms");
        }
    }

    private boolean isLeaderStalled() {
        int leader = cluster.quorum().leader();
        SimVoter voter = leader < 0 ? null : cluster.node(leader).voter();
        return voter != null && voter.isStalled();
    }
}
