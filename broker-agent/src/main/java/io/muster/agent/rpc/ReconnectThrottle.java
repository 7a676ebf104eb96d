package io.muster.agent.rpc;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits the reconnects of all members of a JVM to one endpoint, with a token bucket. They share their I/O threads, so hundreds of
 * handshakes with a slow or dead voter would delay the renewals at the others. A few members never reach the limit. Thread-safe.
 */
public final class ReconnectThrottle {
    public static final ReconnectThrottle SHARED = new ReconnectThrottle();

    private static final long TOKEN_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long BURST_NS = 16 * TOKEN_NS;

    /** Longer than the backoff of a stream. */
    private static final long REACHABLE_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** When each bucket is full again. */
    private final Map<String, Long> fullNs = new HashMap<>();

    private final Map<String, Long> reachedNs = new HashMap<>();

    /** @param isConnected false if the member has no connection there; it then needs no token while others succeed */
    synchronized boolean tryAcquire(String endpoint, boolean isConnected, long nowNs) {
        expire(nowNs);
        if (!isConnected && reachedNs.containsKey(endpoint)) {
            return true;
        }
        long nextNs = fullNs.getOrDefault(endpoint, nowNs) + TOKEN_NS;
        if (nextNs - nowNs > BURST_NS) {
            return false;
        }
        fullNs.put(endpoint, nextNs);
        return true;
    }

    /** A new connection has got an answer. */
    synchronized void reached(String endpoint, long nowNs) {
        expire(nowNs);
        reachedNs.put(endpoint, nowNs);
    }

    private void expire(long nowNs) {
        fullNs.values().removeIf(atNs -> nowNs - atNs > 0);
        reachedNs.values().removeIf(atNs -> nowNs - atNs > REACHABLE_NS);
    }
}
