package io.muster.controller.liveness;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The broker processes whose direct, idle connection to this voter has just ended with a FIN and without a GOAWAY. The kernel does that for a
 * dead process. A living one says GOAWAY first, and a firewall sends only resets. Thread-safe.
 */
public final class ReceivedFins {
    private final LongSupplier keepNs;
    private final Runnable wake;
    private final Map<Integer, Fin> byBroker = new ConcurrentHashMap<>();

    private record Fin(String incarnation, long atNs) {}

    /**
     * @param keepNs how long a FIN counts
     * @param wake called after each FIN
     */
    ReceivedFins(LongSupplier keepNs, Runnable wake) {
        this.keepNs = keepNs;
        this.wake = wake;
    }

    /** The process has opened a connection, so an earlier FIN was not its death. */
    public void opened(int broker, String incarnation) {
        byBroker.computeIfPresent(broker, (id, fin) -> fin.incarnation().equals(incarnation) ? null : fin);
    }

    /** The idle connection of the process has ended. */
    public void closed(int broker, String incarnation, SessionEnd how, long nowNs) {
        if (how == SessionEnd.BY_PEER) {
            byBroker.values().removeIf(fin -> !isRecent(fin, nowNs));
            byBroker.put(broker, new Fin(incarnation, nowNs));
            wake.run();
        }
    }

    /** True if the process has recently sent such a FIN. */
    public boolean has(int broker, String incarnation, long nowNs) {
        Fin fin = byBroker.get(broker);
        return fin != null && fin.incarnation().equals(incarnation) && isRecent(fin, nowNs);
    }

    private boolean isRecent(Fin fin, long nowNs) {
        return nowNs - fin.atNs() < keepNs.getAsLong();
    }
}
