package io.muster.controller.liveness;

import io.muster.controller.confirm.Appends;
import io.muster.controller.confirm.ConfirmationQueue;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.membership.WithdrawLeases;
import io.muster.metadata.image.ImageDelta.BrokerChange;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.task.PauseDetector;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Every broker's soft state during one term of this controller. A new term starts with new tracks, so nothing that a past term
 * believed can leak into it. Thread-safe by {@link BrokerTrack}'s rules.
 */
final class BrokerTracks {
    final long epoch;
    final ConcurrentHashMap<Integer, BrokerTrack> byId = new ConcurrentHashMap<>();
    /** Heartbeats. */
    final ConfirmationQueue<PendingHeartbeat> waiting;

    /** Live brokers whose session ended, or who have not come to this controller yet. */
    final ConcurrentHashMap<Integer, BrokerTrack> withoutSession = new ConcurrentHashMap<>();

    /** Something must be looked at before the next scan is due. */
    final AtomicBoolean attention = new AtomicBoolean();
    /** The start of the term, or the last {@link #restartClocks}. */
    volatile long clockFloorNs;

    private volatile boolean wereClocksRestarted;

    /** Ticked by the liveness thread. */
    volatile PauseDetector pauses;

    /** No check of an address is due before; only {@link AddressChecks} sets it, from several threads, and an early look is harmless. */
    volatile long nextCheckNs;

    volatile MetadataImage image;
    /** Next look at the clocks; used by the decision loop only. */
    long nextScanNs;

    /** As of the last scan. */
    volatile FencingHold hold = FencingHold.NONE;

    final FencingPace pace;
    final Overload overload = new Overload();
    final RecentScan<OptionalLong> overloadNs = new RecentScan<>();
    final RecentScan<Long> reached = new RecentScan<>();
    final MajorityLeases majority = new MajorityLeases(() -> image);
    final ReportPoller poller;
    final Supplier<LivenessSettings> settings;
    /** When the brokers at rest were last looked at; used by the liveness thread only. */
    long refreshedNs;

    /** What the last scan wants changed; used by the decision loop only. */
    List<WithdrawLeases.Change> withdrawals = List.of();

    BrokerTracks(
            long epoch,
            MetadataImage image,
            long nowNs,
            Supplier<LivenessSettings> settings,
            Appends appends,
            ReportPoller poller) {
        this.poller = poller;
        this.settings = settings;
        this.refreshedNs = nowNs;
        this.epoch = epoch;
        this.image = image;
        waiting = new ConfirmationQueue<>(appends, epoch, () -> settings.get().heartbeatIntervalNs() / 2, nowNs);
        pace = new FencingPace(nowNs);
        clockFloorNs = nowNs;
        nextScanNs = nowNs;
        nextCheckNs = nowNs;
        pauses = pauseDetector(settings.get(), nowNs);
        for (Broker broker : image.brokers()) {
            // A live broker need not catch up first: it lost no leased partition under an unbroken lease,
            // and it uses a new lease only with a current image.
            long requiredOffset = broker.isLive() ? 0 : image.nextOffset();
            BrokerTrack track = new BrokerTrack(broker, nowNs, requiredOffset);
            byId.put(broker.id(), track);
            if (track.isLive()) {
                track.lacksSession = true;
                track.sessionLostNs = nowNs;
                withoutSession.put(track.id, track);
            } else {
                track.wasInheritedFenced = true;
                track.knownSinceNs -= settings.get().leaseNs();
            }
        }
    }

    /** What there is while this voter does not lead: no broker is known. */
    static BrokerTracks none(Supplier<LivenessSettings> settings, Appends appends, ReportPoller poller) {
        return new BrokerTracks(0, MetadataImage.EMPTY, 0, settings, appends, poller);
    }

    /** For the next gap between two ticks; the settings may have changed since the last. */
    static PauseDetector pauseDetector(LivenessSettings settings, long nowNs) {
        PauseDetector detector = new PauseDetector(settings.sessionTimeoutNs() / 2);
        detector.tick(nowNs);
        return detector;
    }

    boolean isLeading() {
        return epoch != 0;
    }

    /** No silence or lag before this moment counts. */
    void restartClocks(long nowNs) {
        clockFloorNs = nowNs;
        wereClocksRestarted = true;
    }

    /** When the broker's session timeout began; with the voters' reports, possibly before this term. The caller holds the track's lock. */
    long silentSinceNs(BrokerTrack track) {
        long heardNs = majority.heardNs(track);
        return wereClocksRestarted ? later(heardNs, clockFloorNs) : heardNs;
    }

    /** For how long the broker has been renewing its lease without sending a heartbeat. The caller holds the track's lock. */
    long withoutSessionNs(BrokerTrack track) {
        return majority.heardNs(track) - later(track.lastContactNs, clockFloorNs);
    }

    /** The track of a broker's present incarnation, or null if {@code brokerEpoch} is not the present one. */
    @Nullable
    BrokerTrack track(int broker, long brokerEpoch) {
        BrokerTrack track = byId.get(broker);
        return track == null || track.epoch != brokerEpoch ? null : track;
    }

    /** Follows what a batch at {@code offset} did to a broker; returns the track whose session it ended, if any. */
    @Nullable
    BrokerTrack follow(BrokerChange change, long offset, long nowNs) {
        Broker after = change.after();
        if (after == null) {
            Broker before = change.before();
            if (before == null) {
                return null;
            }
            withoutSession.remove(before.id());
            return byId.remove(before.id());
        }
        BrokerTrack track = byId.get(after.id());
        if (track == null || track.epoch != after.epoch()) {
            // The old incarnation is dead, whatever it was granted: a new one got the lock on its storage.
            BrokerTrack next = new BrokerTrack(after, nowNs, offset + 1);
            byId.put(after.id(), next);
            withoutSession.remove(after.id());
            if (track != null) {
                attention.set(true);
            }
            return track;
        }
        synchronized (track) {
            if (track.state == after.state()) {
                return null;
            }
            boolean wasLive = track.isLive();
            track.state = after.state();
            if (!track.isLive()) {
                // Fenced, or by the last of several batches: its work may be another's. No lease before it knows
                // (invariant 5).
                track.requiredOffset = Math.max(track.requiredOffset, offset + 1);
            }
            if (wasLive && !track.isLive()) {
                track.fencing = null;
                track.lacksSession = false;
                track.proof = null;
                withoutSession.remove(track.id);
            } else if (!wasLive && track.isLive()) {
                track.lastContactNs = later(track.lastContactNs, nowNs);
                track.progressNs = later(track.progressNs, nowNs);
                track.majority.unfenced(nowNs);
                if (track.sink == null) {
                    track.lacksSession = true;
                    track.sessionLostNs = nowNs;
                    track.nextProbeNs = nowNs;
                    withoutSession.put(track.id, track);
                }
                // The next scan is due before this broker's timeout, but a hold may end sooner.
                if (hold.isActive() || !track.unhealthyReason.isEmpty()) {
                    attention.set(true);
                }
            }
        }
        return null;
    }

    /**
     * The offset that the live brokers with a session have applied, apart from the slowest one in {@code share}, and from at least one of
     * several; {@link Long#MAX_VALUE} without any.
     */
    long reachedByAllBut(int share) {
        long[] offsets = byId.values().stream()
                .filter(track -> track.isLive() && track.hasSession())
                .mapToLong(BrokerTrack::appliedOffset)
                .toArray();
        Arrays.sort(offsets);
        return offsets.length == 0
                ? Long.MAX_VALUE
                : offsets[Math.min(offsets.length - 1, Math.max(1, offsets.length / share))];
    }

    static long earlier(long a, long b) {
        return b - a > 0 ? a : b;
    }

    static long later(long a, long b) {
        return b - a > 0 ? b : a;
    }
}
