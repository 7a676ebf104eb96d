package io.muster.controller.liveness;

import io.muster.client.locate.Reachability;
import io.muster.logging.SafeLogger;
import io.muster.net.HostPort;
import io.muster.rpc.v1.AddressState;
import io.muster.task.ExponentialBackoff;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that each broker with a session answers at the address that it advertises: at once when the session opens, soon
 * again until that succeeds, slowly ever after. Without that a refused connection proves nothing, so the death of such a broker
 * costs the session timeout: its operator is told. A failed check is repeated only after a heartbeat, so the address of a silent broker is
 * never blamed. Checks are started by the liveness thread; answers come on any.
 */
final class AddressChecks {
    private static final SafeLogger LOG = SafeLogger.of(AddressChecks.class);
    private static final long MS = 1_000_000;
    private static final long INTERVAL_NS = 10_000 * MS;
    private static final ExponentialBackoff RETRY_NS = new ExponentialBackoff(100 * MS, INTERVAL_NS);
    /** At most twenty first checks a second, however many brokers there are. */
    private static final long SHARE_NS = 50 * MS;

    /** At most one repeated check of a verified address a second. */
    private static final long RECHECK_SHARE_NS = 1_000 * MS;
    /** Nobody is told before a broker that has just opened its session had this long. */
    private static final long GRACE_NS = 3_000 * MS;
    /** One failed check may be the death itself, or a moment of it. */
    private static final int FAILURES_TO_TELL = 2;
    /** Checks under way at once. */
    private static final int MAX_CHECKS = 8;

    private final Dialer dialer;
    private final Runnable wake;
    private final AtomicInteger inFlight = new AtomicInteger();
    /** When the first checks so far would be done at the usual pace. */
    private long queueEndNs = Long.MIN_VALUE;

    AddressChecks(Dialer dialer, Runnable wake) {
        this.dialer = dialer;
        this.wake = wake;
    }

    /** A session was opened; called with the track locked. */
    void opened(BrokerTracks tracks, BrokerTrack track, long nowNs) {
        track.address.nextCheckNs = firstCheckNs(nowNs);
        track.address.sinceNs = nowNs;
        track.address.failures = 0;
        track.address.awaitsHeartbeat = false;
        tracks.nextCheckNs = BrokerTracks.earlier(tracks.nextCheckNs, nowNs);
    }

    /** A heartbeat arrived; called with the track locked. */
    void heard(BrokerTracks tracks, BrokerTrack track) {
        ListenerAddress address = track.address;
        address.heard();
        if (address.awaitsHeartbeat) {
            address.awaitsHeartbeat = false;
            tracks.nextCheckNs = BrokerTracks.earlier(tracks.nextCheckNs, address.nextCheckNs);
            wake.run();
        }
    }

    /** At once, unless many sessions open together, as after a change of controller: their leases need the time more. */
    private synchronized long firstCheckNs(long nowNs) {
        queueEndNs = Math.min(nowNs + 3 * INTERVAL_NS, Math.max(queueEndNs, nowNs) + SHARE_NS);
        return Math.max(nowNs, queueEndNs - MAX_CHECKS * SHARE_NS);
    }

    /** Starts what is due. */
    void check(BrokerTracks tracks, long nowNs) {
        if (nowNs - tracks.nextCheckNs < 0 || inFlight.get() >= MAX_CHECKS) {
            return;
        }
        // What is opened from here on sets it back.
        tracks.nextCheckNs = nowNs + INTERVAL_NS;
        for (BrokerTrack track : tracks.byId.values()) {
            ListenerAddress address = track.address;
            synchronized (track) {
                if (track.sink == null || address.checking || address.awaitsHeartbeat) {
                    continue;
                }
                if (nowNs - address.nextCheckNs < 0 || inFlight.get() >= MAX_CHECKS) {
                    tracks.nextCheckNs = BrokerTracks.earlier(tracks.nextCheckNs, address.nextCheckNs);
                    continue;
                }
                address.checking = true;
                inFlight.incrementAndGet();
            }
            dialer.ask(track.host, track.port).whenComplete((met, error) -> answered(tracks, track, nowNs, met));
        }
    }

    private void answered(BrokerTracks tracks, BrokerTrack track, long startedNs, @Nullable Dialled met) {
        inFlight.decrementAndGet();
        ListenerAddress address = track.address;
        synchronized (track) {
            address.checking = false;
            // Whatever is seen after the session's end may be the death itself.
            if (met != null && track.sink != null) {
                address.found(met);
                tell(track, startedNs);
            }
            address.nextCheckNs = startedNs + gapNs(tracks, address);
            tracks.nextCheckNs = BrokerTracks.earlier(tracks.nextCheckNs, address.nextCheckNs);
        }
        wake.run();
    }

    private static long gapNs(BrokerTracks tracks, ListenerAddress address) {
        if (address.failures > 0) {
            return RETRY_NS.delay(address.failures);
        }
        return Math.max(INTERVAL_NS, tracks.byId.size() * RECHECK_SHARE_NS);
    }

    /** When {@link #check} has something to do. */
    long nextNs(BrokerTracks tracks, long nowNs) {
        return inFlight.get() >= MAX_CHECKS ? Long.MAX_VALUE : Math.max(nowNs, tracks.nextCheckNs);
    }

    /** Tells the log when it changes whether the broker can be reached. Called with the track locked. */
    private static void tell(BrokerTrack track, long nowNs) {
        ListenerAddress address = track.address;
        AddressState state = address.state();
        boolean verified = state == AddressState.ADDRESS_VERIFIED;
        boolean early = address.failures < FAILURES_TO_TELL || nowNs - address.sinceNs < GRACE_NS;
        if (state == address.told || (!verified && early)) {
            return;
        }
        boolean isFirst = address.told == AddressState.ADDRESS_STATE_UNSPECIFIED;
        address.told = state;
        if (!verified) {
            LOG.warn(Reachability.problem(
                    track.id, HostPort.format(track.host, track.port), state, address.wasVerified));
        } else if (!isFirst) {
            LOG.info("Broker {} is reachable at its advertised address {}:{} again.", track.id, track.host, track.port);
        }
    }
}
