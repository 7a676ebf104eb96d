package io.muster.security;

import io.muster.task.Surviving;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The servers that this process has connected to. A handshake is the only time at which the certificates of both sides are shown, and a
 * connection may live for months. So connections are replaced when other certificates count than at their handshake. Thread-safe.
 */
final class AcceptedServers {
    private final Set<Runnable> renewals = new CopyOnWriteArraySet<>();
    /** When the first certificate that a server has shown ends; milliseconds since 1970. */
    private final AtomicLong endMs = new AtomicLong(Long.MAX_VALUE);

    /** Adds what replaces connections. Returns what takes it out again. */
    Runnable add(Runnable renewal) {
        Runnable surviving = Surviving.failures("connection rotation", renewal);
        renewals.add(surviving);
        return () -> renewals.remove(surviving);
    }

    /** A server has shown a certificate that ends then. */
    void accepted(long certificateEndMs) {
        endMs.accumulateAndGet(certificateEndMs, Math::min);
    }

    /** Replaces the connections if the certificate of a server has ended. Run it regularly. */
    void check() {
        if (System.currentTimeMillis() > endMs.get()) {
            renew();
        }
    }

    /** Replaces all connections. May block for seconds. Returns false if nothing holds connections. */
    boolean renew() {
        endMs.set(Long.MAX_VALUE); // the next handshakes say it anew
        renewals.forEach(Runnable::run);
        return !renewals.isEmpty();
    }
}
