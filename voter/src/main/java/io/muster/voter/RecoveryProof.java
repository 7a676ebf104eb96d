package io.muster.voter;

import io.muster.metadata.log.VoterSeat;
import io.muster.rpc.v1.DescribeNodeReply;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Whether this voter can rule out that its quorum was recovered from another voter's disk. A recovery requires that all voters are stopped. So
 * it is ruled out once this process has seen every voter in its own generation, or one that had ruled it out. Thread-safe.
 */
final class RecoveryProof {
    private final Set<Integer> seen = ConcurrentHashMap.newKeySet();
    private volatile boolean holds;

    RecoveryProof(int ownId) {
        seen.add(ownId);
    }

    /** @param peer the reply of a voter of this log and generation */
    void onReply(DescribeNodeReply peer) {
        seen.add(peer.getNodeId());
        if (peer.getRulesOutRecovery()) {
            holds = true;
        }
    }

    /** @param voters the committed voters */
    boolean holds(List<VoterSeat> voters) {
        if (!voters.isEmpty() && voters.stream().allMatch(voter -> seen.contains(voter.nodeId()))) {
            holds = true;
        }
        return holds;
    }
}
