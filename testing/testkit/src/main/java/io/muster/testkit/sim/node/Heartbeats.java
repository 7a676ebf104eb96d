package io.muster.testkit.sim.node;

import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.SessionDown;
import io.muster.testkit.sim.world.EventQueue;
import io.muster.testkit.sim.world.NodeClock;
import java.util.HashMap;
import java.util.Map;

/** The heartbeats that the network has delivered to one controller in its term, and the lease requests in place of those that it lets a broker skip.
 * Silence is measured by its
 * clock, which stops while its machine sleeps; everything else in true time. Not thread-safe. */
public final class Heartbeats {
    /** Longer than any heartbeat interval of a run. */
    private static final long FRESH_NS = 1_200_000_000;
    /** Around the end of a lease, a broker is neither steady nor silent. */
    private static final long MARGIN_NS = 200_000_000;

    /** @param steadyNs since when the controller has always had a fresh heartbeat of this session */
    private record Last(SimSession session, long sentNs, long arrivedNs, long steadyNs) {}

    private final EventQueue queue;
    private final NodeClock clock;
    private final long startNs;
    private final Map<Integer, Last> byBroker = new HashMap<>();
    private final Map<Integer, Long> rejectedNs = new HashMap<>();

    /** By the controller's clock. */
    private final Map<Integer, Long> restsUntilNs = new HashMap<>();

    private boolean hasRefused;
    private int count;

    Heartbeats(EventQueue queue, NodeClock clock) {
        this.clock = clock;
        this.queue = queue;
        this.startNs = clock.nowNs();
    }

    /** @param isCopy the network has delivered this heartbeat before, so it ends no rest */
    void arrived(int broker, SimSession session, long sentNs, boolean isCopy) {
        count++;
        if (!isCopy) {
            restsUntilNs.remove(broker);
        }
        heard(broker, session, sentNs, 0);
    }

    void leaseRequested(int broker, long sentNs) {
        Last last = byBroker.get(broker);
        if (last != null && last.session().isOpen() && restsUntilNs.containsKey(broker)) {
            long overNs = Math.max(0, clock.nowNs() - restsUntilNs.get(broker));
            heard(broker, last.session(), sentNs, overNs);
        }
    }

    /** The number of heartbeats that have arrived. */
    public int count() {
        return count;
    }

    /** @param agoNs a request after the end of a rest counts as one at that end */
    private void heard(int broker, SimSession session, long sentNs, long agoNs) {
        Last last = byBroker.get(broker);
        long nowNs = queue.nowNs();
        long steadyNs = last != null && last.session() == session && nowNs - last.sentNs() <= FRESH_NS
                ? last.steadyNs()
                : nowNs;
        byBroker.put(broker, new Last(session, sentNs - agoNs, clock.nowNs() - agoNs, steadyNs));
    }

    void answered(int broker, SessionDown message) {
        hasRefused |= message.hasRefused();
        LeaseRenewal renewal = message.getRenewal();
        if (renewal.getMaySkip() > 0) {
            restsUntilNs.putIfAbsent(
                    broker,
                    clock.nowNs() + (2L * renewal.getMaySkip() + 1) * renewal.getHeartbeatIntervalMs() * 500_000);
        }
        if (message.hasRegistered()) {
            rejectedNs.remove(broker);
        } else if (message.getRefused().getCode() == RefusalCode.WRONG_CLUSTER) {
            rejectedNs.put(broker, queue.nowNs());
        }
    }

    /** True if the broker's heartbeats have arrived promptly for so long, in a session that is still open. */
    public boolean isSteady(int broker, long forNs, long leaseNs) {
        Last last = byBroker.get(broker);
        return last != null
                && last.session().isOpen()
                && queue.nowNs() - last.sentNs() <= Math.min(FRESH_NS, leaseNs - MARGIN_NS)
                && queue.nowNs() - last.steadyNs() >= forNs;
    }

    /** True if none has arrived for longer than a lease. */
    public boolean isSilent(int broker, long leaseNs) {
        Last last = byBroker.get(broker);
        return clock.nowNs() - (last == null ? startNs : last.arrivedNs()) > leaseNs + MARGIN_NS;
    }

    /** True if a broker was rejected within this time, because it belongs to another log. */
    public boolean hasRejected(long withinNs) {
        return rejectedNs.values().stream().anyMatch(ns -> queue.nowNs() - ns < withinNs);
    }

    /** True if any session was refused in this term. */
    public boolean hasRefused() {
        return hasRefused;
    }
}
