package io.muster.controller.liveness;

import io.muster.log.v1.BrokerState;
import io.muster.metadata.image.MetadataImage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Answers heartbeats; below format level 6, with a lease. Thread-safe. */
final class HeartbeatAnswers {
    private final Supplier<LivenessSettings> settings;
    private final LongAdder granted = new LongAdder();

    HeartbeatAnswers(Supplier<LivenessSettings> settings) {
        this.settings = settings;
    }

    /** Answers every confirmed heartbeat. */
    void sendConfirmed(BrokerTracks tracks, long nowNs) {
        PendingHeartbeat heartbeat;
        while ((heartbeat = tracks.waiting.pollConfirmed()) != null) {
            confirm(tracks, heartbeat, nowNs);
        }
    }

    private void confirm(BrokerTracks tracks, PendingHeartbeat heartbeat, long nowNs) {
        BrokerTrack track = heartbeat.track();
        synchronized (track) {
            if (track.sink != heartbeat.sink()) {
                return;
            }
            track.waiting--;
            if (track.confirmed == null || heartbeat.sequence() >= track.confirmed.sequence()) {
                track.confirmed = heartbeat;
            }
            long leaseMs = ControllerLeases.renew(tracks, heartbeat, settings.get(), nowNs);
            if (leaseMs > 0) {
                granted.increment();
            }
            send(tracks, heartbeat, leaseMs);
        }
    }

    /** The caller holds the track's lock, so that the offsets in a session's answers never decrease. */
    static void send(BrokerTracks tracks, PendingHeartbeat heartbeat, long leaseMs) {
        BrokerTrack track = heartbeat.track();
        // Read after the renewal: the offset must include whatever was granted to others while leases were withheld.
        MetadataImage image = tracks.image;
        boolean nothingLeft = track.state != BrokerState.UNFENCED && image.hasNothing(track.id);
        heartbeat
                .sink()
                .renewed(new Renewal(
                        heartbeat.sequence(),
                        leaseMs,
                        track.state,
                        image.nextOffset(),
                        nothingLeft,
                        track.address.told));
    }

    long granted() {
        return granted.sum();
    }
}
