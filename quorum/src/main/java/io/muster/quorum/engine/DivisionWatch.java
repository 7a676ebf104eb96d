package io.muster.quorum.engine;

import io.muster.logging.SafeLogger;
import io.muster.quorum.durability.OwnProgress;
import org.apache.ratis.server.RaftServer;

/**
 * Polls for what Ratis does not report: a division that closed by itself, and how far its log is on disk. Thread-safe.
 */
final class DivisionWatch {
    static final long LOOK_MS = 1000;

    private static final SafeLogger LOG = SafeLogger.of(DivisionWatch.class);

    private final RaftServer.Division division;
    private final OwnProgress own;
    private final Failure failure;

    DivisionWatch(RaftServer.Division division, OwnProgress own, Failure failure) {
        this.division = division;
        this.own = own;
        this.failure = failure;
    }

    /** Checks once; called every {@link #LOOK_MS}. */
    void look() {
        if (failure.isClosing()) {
            return;
        }
        try {
            if (!division.getInfo().isAlive()) {
                failure.report(
                        "Ratis stopped this voter's Raft division unexpectedly; see the log lines above for "
                                + "the cause.",
                        null);
                return;
            }
            own.note();
        } catch (RuntimeException e) {
            LOG.warn("Check of the Raft division failed, will retry: {}", e.toString());
        }
    }
}
