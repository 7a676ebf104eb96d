package io.muster.voter;

import io.muster.log.v1.BrokerState;
import io.muster.metadata.image.MetadataImage;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a voter that has announced its exit must stay for the last saves of other brokers. Thread-safe.
 *
 * <p>Another voter counts as running only if it has answered the announcement. So of two voters that exit together, at most one relies
 * on the other.
 */
final class ExitingVoter {
    /** How often an exiting voter asks the others. */
    static final long ASK_MS = 500;

    private static final long ANSWER_VALID_NS = TimeUnit.MILLISECONDS.toNanos(3 * ASK_MS);

    private final int self;
    private final Map<Integer, Long> answeredNs = new ConcurrentHashMap<>();

    /** When the quorum was last seen without a leader. The last leader may have died since an earlier answer. */
    private volatile long leaderlessNs = Long.MIN_VALUE;

    ExitingVoter(int self) {
        this.self = self;
    }

    /** Another voter has answered a question that announced this exit. */
    void answered(int voter, long nowNs) {
        answeredNs.put(voter, nowNs);
    }

    /** The quorum has no leader now, so the voters that have answered until now no longer count as staying. */
    void sawNoLeader(long nowNs) {
        leaderlessNs = nowNs;
    }

    /**
     * True if the broker of another node is stopping and still has partitions.
     *
     * @param exiting the voters that have announced their exit; the log may not show their brokers as stopping yet
     */
    boolean seesStoppingOwner(MetadataImage image, Set<Integer> exiting) {
        return image.brokerStream()
                .filter(broker -> broker.id() != self && !image.hasNothing(broker.id()))
                .anyMatch(broker -> broker.state() == BrokerState.STOPPING
                        || (broker.isUnfenced() && exiting.contains(broker.id())));
    }

    /** True if there is a quorum, and the voters that are neither down nor exiting are no majority. */
    boolean sustainsQuorum(Set<Integer> voters, Set<Integer> exiting, boolean knowsLeader, long nowNs) {
        int reachable = 1;
        int staying = 0;
        for (int voter : voters) {
            Long atNs = answeredNs.get(voter);
            if (voter != self && atNs != null && nowNs - atNs < ANSWER_VALID_NS) {
                reachable++;
                staying += exiting.contains(voter) || atNs <= leaderlessNs ? 0 : 1;
            }
        }
        int majority = voters.size() / 2 + 1;
        // A majority without a leader is electing one.
        return voters.contains(self) && staying < majority && (knowsLeader || reachable >= majority);
    }
}
