package io.muster.quorum.leadership;

import io.muster.task.ExponentialBackoff;

/**
 * Decides when a leader replaces its connections to a follower that does not reply, or that lags and acknowledges nothing. Heartbeats have
 * a connection of their own, so their replies say nothing about the one for entries. Time is counted in checks, so a pause of this process
 * is not part of it.
 *
 * <p>A slow link looks the same: Ratis sends up to 4 MB at once. Replacing that connection discards the transfer. So when a new connection
 * replies and times out without having delivered an entry, the timeout doubles, until the follower has caught up. Not thread-safe.
 */
final class FollowerSilence {
    /** What a follower lacks of the log as it was at the previous check. */
    enum Lag {
        NONE,
        ENTRIES,
        SNAPSHOT
    }

    private final ExponentialBackoff backoffMs;
    private int attempt = 1;
    private long silentMs;
    private boolean repliedSinceReconnect;
    private long acknowledgedAtLastCheck = Long.MIN_VALUE;
    private long acknowledgedAtReconnect = Long.MIN_VALUE;

    FollowerSilence(long timeoutMs) {
        this.backoffMs = new ExponentialBackoff(timeoutMs, Math.max(timeoutMs, SnapshotChunks.TIMEOUT_MS));
    }

    /**
     * Records one check. Returns true if the caller must reconnect.
     *
     * @param ms the time since the previous check
     * @param hasReplied whether any reply has arrived in that time
     * @param acknowledged the last entry that the follower is known to have received
     */
    boolean check(long ms, boolean hasReplied, long acknowledged, Lag lag) {
        boolean isStalled = lag == Lag.ENTRIES && acknowledged == acknowledgedAtLastCheck;
        acknowledgedAtLastCheck = acknowledged;
        repliedSinceReconnect |= hasReplied;
        if (hasReplied && lag == Lag.NONE) {
            attempt = 1;
            acknowledgedAtReconnect = Long.MIN_VALUE;
        }
        silentMs = hasReplied && !isStalled ? 0 : silentMs + ms;
        if (silentMs < (lag == Lag.SNAPSHOT ? backoffMs.max() : backoffMs.delay(attempt))) {
            return false;
        }
        if (repliedSinceReconnect && acknowledged == acknowledgedAtReconnect) {
            attempt++;
        }
        silentMs = 0;
        repliedSinceReconnect = false;
        acknowledgedAtReconnect = acknowledged;
        return true;
    }

    long silentMs() {
        return silentMs;
    }
}
