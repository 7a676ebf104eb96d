package io.muster.voter;

import io.muster.logging.SafeLogger;
import io.muster.metadata.log.VoterSeat;
import io.muster.node.config.NodeConfig;
import io.muster.quorum.admission.VoterAdmission;
import io.muster.quorum.engine.RatisMetadataLog;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The time from the start of a new voter's log until the quorum has added it. Its node's broker works meanwhile. Thread-safe. */
final class PendingAddition {
    private static final SafeLogger LOG = SafeLogger.of(PendingAddition.class);
    private static final long POLL_MS = 200;
    private static final long ASK_MS = 5_000;
    private static final long ASK_TO_REPLACE_MS = 1_000;

    private final RatisMetadataLog log;
    private final VoterAdmission admission;
    private final AutoJoin autoJoin;
    private final int nodeId;
    private final boolean isListed;
    private volatile boolean isWaiting;
    private volatile boolean knowsVoters;

    /** The quorum still has an earlier directory of this voter. */
    private volatile boolean isReplacing;

    PendingAddition(RatisMetadataLog log, VoterAdmission admission, AutoJoin autoJoin, NodeConfig config) {
        this.log = log;
        this.admission = admission;
        this.autoJoin = autoJoin;
        this.nodeId = config.nodeId();
        this.isListed = !config.voters().isEmpty();
    }

    /** Returns when the log names {@code self} as a voter. */
    void await(VoterSeat self) throws InterruptedException {
        isReplacing = isListed; // until it knows the voters
        for (long waitedMs = 0; !log.isMember(); waitedMs += POLL_MS) {
            if (log.halt().isPresent()) {
                return;
            }
            if (waitedMs % (isReplacing ? ASK_TO_REPLACE_MS : ASK_MS) == 0) {
                Optional<List<VoterSeat>> committed = admission.checkCanBeAdded();
                committed.ifPresent(voters -> isReplacing = voters.stream().anyMatch(self::succeeds));
                knowsVoters |= committed.isPresent();
                if (!isWaiting) {
                    LOG.info("Node {} does not vote yet: {}", nodeId, reason());
                }
                isWaiting = true;
                autoJoin.ask(isReplacing && committed.isPresent());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
        isWaiting = false;
        LOG.info("Node {} is a voter now", nodeId);
    }

    boolean isWaiting() {
        return isWaiting;
    }

    /** True until the replacement of a lost directory is committed. The quorum lacks a voter until then, so the node is not ready. */
    boolean isReplacing() {
        return isReplacing
                && (isWaiting
                        || log.settledSeats().stream()
                                .noneMatch(seat -> seat.raftId().equals(log.raftId())));
    }

    String reason() {
        String waitsForOperator = "waits for 'muster quorum add-voter " + nodeId + "'";
        if (!isReplacing) {
            return "it " + waitsForOperator;
        }
        return knowsVoters
                ? "its directory is new, and it waits for the controller to replace voter " + nodeId + " with it"
                : "it has not reached the quorum; unless that still has voter " + nodeId + ", it " + waitsForOperator;
    }
}
