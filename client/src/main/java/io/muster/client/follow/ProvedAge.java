package io.muster.client.follow;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How old the routes are at most. The proof is an answer of the controller: what was asked at one moment and answered with an offset
 * shows that routes of that offset were complete at that moment. Time is a parameter. Thread-safe.
 */
public final class ProvedAge {
    /** The age while nothing is proved: 292 years. */
    public static final Duration UNKNOWN = Duration.ofNanos(Long.MAX_VALUE);

    /**
     * An answer of the controller.
     *
     * @param askedNs when it was asked
     * @param offset what routes need to be as new as that
     * @param staleNs how old that offset may already have been
     */
    private record Proof(long askedNs, long offset, long staleNs) {}

    private @Nullable Proof reached;
    /** The routes are not there yet. It stays until they are, or else a feed that is always a bit behind would prove nothing. */
    private @Nullable Proof awaited;

    /** The controller has said, after {@code askedNs}, that its next offset is {@code offset}, confirmed {@code staleNs} earlier. */
    public synchronized void proved(long askedNs, long offset, long staleNs) {
        if (awaited == null) {
            awaited = new Proof(askedNs, offset, staleNs);
        }
    }

    /** Discards a proof that the routes have not reached, because they are about to change to another log. */
    synchronized void discardPending() {
        awaited = null;
    }

    /** The age at most of routes of {@code offset}. */
    public synchronized Duration at(long nowNs, long offset) {
        advance(offset);
        return reached == null ? UNKNOWN : Duration.ofNanos(Math.max(0, nowNs - reached.askedNs()) + reached.staleNs());
    }

    /** For how long routes of {@code offset} have been behind what the controller had; zero if they are not. */
    public synchronized Duration behind(long nowNs, long offset) {
        advance(offset);
        return awaited == null ? Duration.ZERO : Duration.ofNanos(nowNs - awaited.askedNs());
    }

    private void advance(long offset) {
        if (awaited != null && offset >= awaited.offset()) {
            reached = awaited;
            awaited = null;
        }
    }
}
