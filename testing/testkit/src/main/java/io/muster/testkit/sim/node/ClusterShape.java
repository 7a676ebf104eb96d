package io.muster.testkit.sim.node;

import io.muster.controller.decide.PieceLimits;
import io.muster.net.NodeId;

/**
 * The size and configuration of a simulated cluster.
 *
 * @param seed the source of all randomness
 * @param voters controllers: nodes 1 to {@code voters}
 * @param brokers brokers
 * @param combined whether the first brokers run in the voters' processes
 * @param driftPpm how far clock rates may be off, in millionths
 * @param replacementDelayMs how long a broker may be fenced before its replicas are replaced
 */
public record ClusterShape(
        long seed, int voters, int brokers, boolean combined, long driftPpm, long replacementDelayMs) {
    private static final int FEW_PARTITIONS_BYTES = 40;

    /** In every second run, decisions are split into pieces of a few partitions; in the others, they have the normal size. */
    public boolean hasSmallPieces() {
        return seed % 2 == 0;
    }

    int bytesPerPiece() {
        return hasSmallPieces() ? FEW_PARTITIONS_BYTES : PieceLimits.BYTES;
    }

    public ClusterShape withBrokers(int count) {
        boolean together = combined && count >= voters;
        return new ClusterShape(seed, voters, count, together, driftPpm, replacementDelayMs);
    }

    public boolean isBroker(int node) {
        return node >= NodeId.FIRST_ASSIGNED
                || (combined ? node <= brokers : node > voters && node <= voters + brokers);
    }

    public boolean isVoter(int node) {
        return node <= voters;
    }

    public int nodes() {
        return combined ? Math.max(voters, brokers) : voters + brokers;
    }

    @Override
    public String toString() {
        return "seed " + seed + ": " + voters + " controllers" + (combined ? " (combined)" : "") + ", " + brokers
                + " brokers";
    }
}
