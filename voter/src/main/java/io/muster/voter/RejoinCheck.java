package io.muster.voter;

import io.muster.logging.SafeLogger;
import io.muster.metadata.log.VoterSeat;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.LogMark;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a voter that has diverged may give up its log. Its leader may be the one that is wrong, so a majority without this voter must
 * share the leader's history, and commit. Voters rejoin one at a time, lowest node id first. Not thread-safe.
 */
final class RejoinCheck {
    private static final SafeLogger LOG = SafeLogger.of(RejoinCheck.class);
    private static final long ROUND_MS = 1_000;

    /** Questions to the other voters. Each may block. */
    interface Others {
        /** The descriptions of the nodes with the controller role that have this voter's log and generation, or a blank directory. */
        List<DescribeNodeReply> describe();

        /** Whether the leader answers, and finds no difference between its history and this one. */
        boolean agrees(DescribeNodeReply leader, LogMark mark);

        /** Whether the quorum commits an entry now. */
        boolean commits();
    }

    private final int nodeId;
    private final Others others;

    RejoinCheck(int nodeId, Others others) {
        this.nodeId = nodeId;
        this.others = others;
    }

    /**
     * Returns when there is no {@link #objection}.
     *
     * @param check runs in each round that has one, and throws to end the wait
     */
    void await(Runnable check) throws InterruptedException {
        String logged = "";
        for (Optional<String> objection = objection(); objection.isPresent(); objection = objection()) {
            check.run();
            if (!objection.get().equals(logged)) {
                logged = objection.get();
                LOG.warn("Voter {} keeps its log, and does not rejoin yet: {}", nodeId, logged);
            }
            TimeUnit.MILLISECONDS.sleep(ROUND_MS);
        }
    }

    Optional<String> objection() {
        List<DescribeNodeReply> nodes = others.describe().stream()
                .filter(node -> node.getNodeId() != nodeId)
                .toList();
        DescribeNodeReply leader = nodes.stream()
                .filter(node -> node.getNodeId() == node.getControllerId() && node.getRaftVotersCount() > 0)
                .findFirst()
                .orElse(null);
        if (leader == null) {
            return Optional.of("the other voters have no leader");
        }
        List<VoterSeat> seats = VoterClaims.answer(leader).log().voters();
        Optional<DescribeNodeReply> earlier = nodes.stream()
                .filter(node -> seats.stream().anyMatch(seat -> seat.nodeId() == node.getNodeId()))
                .filter(node -> !isSeated(node, seats) || (hasDiverged(node) && node.getNodeId() < nodeId))
                .findFirst();
        if (earlier.isPresent()) {
            return Optional.of("voter " + earlier.get().getNodeId() + " rejoins first");
        }
        long agreeing = nodes.stream()
                .filter(node -> isSeated(node, seats) && !node.hasHalt())
                .filter(node -> node.getControllerId() == leader.getNodeId())
                .filter(node -> !node.hasMark() || others.agrees(leader, node.getMark())) // 0.6.0 has no mark
                .map(DescribeNodeReply::getNodeId)
                .distinct()
                .count();
        if (2 * agreeing <= seats.size()) {
            return Optional.of(
                    "only " + agreeing + " of " + seats.size() + " voters agree with leader " + leader.getNodeId());
        }
        return others.commits() ? Optional.empty() : Optional.of("the other voters do not commit");
    }

    private static boolean isSeated(DescribeNodeReply node, List<VoterSeat> seats) {
        return seats.stream().anyMatch(seat -> seat.raftId().equals(node.getRaftId()));
    }

    private static boolean hasDiverged(DescribeNodeReply node) {
        return node.hasHalt() && !node.getHalt().getFilesLost();
    }
}
