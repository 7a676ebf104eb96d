package io.muster.quorum.leadership;

/**
 * Decides when a leader replaces its connections to a follower that does not reply. Time is counted in checks, so a pause of this process
 * is not part of it.
 *
 * <p>A slow link is silent too: Ratis sends up to 4 MB at once, and no heartbeat while it waits to send more. Replacing that connection
 * discards the transfer. So when a new connection replies and falls silent again without having delivered an entry, the timeout doubles,
 * until the follower has caught up. Not thread-safe.
 */
final class FollowerSilence {
    /** Ratis gives a chunk of a snapshot this long. */
    static final long TIMEOUT_MS_MAX = 24_000;

    private final long firstTimeoutMs;
    private long timeoutMs;
    private long silentMs;
    private boolean repliedSinceReconnect;
    private long matchIndexAtReconnect = Long.MIN_VALUE;

    FollowerSilence(long timeoutMs) {
        this.firstTimeoutMs = timeoutMs;
        this.timeoutMs = timeoutMs;
    }

    /** The follower has replied since the last check. */
    void replied(boolean hasCaughtUp) {
        silentMs = 0;
        repliedSinceReconnect = true;
        if (hasCaughtUp) {
            timeoutMs = firstTimeoutMs;
            matchIndexAtReconnect = Long.MIN_VALUE;
        }
    }

    /**
     * The follower has not replied for another {@code ms}. Returns true if the caller must reconnect.
     *
     * @param matchIndex the last entry that the follower has acknowledged
     */
    boolean silentFor(long ms, long matchIndex, boolean needsSnapshot) {
        silentMs += ms;
        if (silentMs < (needsSnapshot ? Math.max(timeoutMs, TIMEOUT_MS_MAX) : timeoutMs)) {
            return false;
        }
        if (repliedSinceReconnect && matchIndex == matchIndexAtReconnect) {
            timeoutMs = Math.max(timeoutMs, Math.min(2 * timeoutMs, TIMEOUT_MS_MAX));
        }
        silentMs = 0;
        repliedSinceReconnect = false;
        matchIndexAtReconnect = matchIndex;
        return true;
    }
}
