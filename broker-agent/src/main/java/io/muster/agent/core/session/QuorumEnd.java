package io.muster.agent.core.session;

import io.muster.agent.core.base.Nanos;
import io.muster.rpc.v1.LeasePromise;
import java.util.HashMap;
import java.util.Map;

/**
 * Tells from the voters' lease answers whether the quorum is about to end: a voter is exiting, and the others that renew this broker's lease
 * are no majority. So a voter that has misjudged the others interrupts no work. It lasts until such a majority answers again.
 * Not thread-safe, except for {@link #quorumEnds()}.
 *
 * <p>The broker then ends its ownerships as in a planned hand-over, but acknowledges nothing, so the log still names it as the leader. It
 * reports the end of its saves in a lease request, for which the exiting voter waits. When the quorum is back, it leads again at the same
 * epochs.
 */
final class QuorumEnd {
    /** By Raft id, when the last promise of each voter that is not exiting runs out. */
    private final Map<String, Long> stayingUntilNs = new HashMap<>();

    private volatile boolean quorumEnds;

    void answered(LeasePromise answer, long nowNs) {
        if (answer.getExiting()) {
            stayingUntilNs.remove(answer.getRaftId());
        } else if (answer.getLeaseMs() > 0) {
            stayingUntilNs.put(answer.getRaftId(), nowNs + Nanos.ofMillis(answer.getLeaseMs()));
        } else {
            return;
        }
        stayingUntilNs.values().removeIf(untilNs -> untilNs <= nowNs);
        quorumEnds =
                (quorumEnds || answer.getExiting()) && !LeaseRequests.hasMajorities(answer, stayingUntilNs.keySet());
    }

    boolean quorumEnds() {
        return quorumEnds;
    }
}
