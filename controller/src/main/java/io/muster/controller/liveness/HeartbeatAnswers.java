package io.muster.controller.liveness;

import io.muster.log.v1.BrokerState;
import io.muster.metadata.image.MetadataImage;

/** Answers heartbeats. Stateless. */
final class HeartbeatAnswers {
    private HeartbeatAnswers() {}

    /** Answers every confirmed heartbeat. */
    static void sendConfirmed(BrokerTracks tracks) {
        PendingHeartbeat heartbeat;
        while ((heartbeat = tracks.waiting.pollConfirmed()) != null) {
            confirm(tracks, heartbeat);
        }
    }

    private static void confirm(BrokerTracks tracks, PendingHeartbeat heartbeat) {
        BrokerTrack track = heartbeat.track();
        synchronized (track) {
            if (track.sink != heartbeat.sink()) {
                return;
            }
            track.waiting--;
            track.isConfirmed = true;
            send(tracks, heartbeat);
        }
    }

    /** The caller holds the track's lock, so that the offsets in a session's answers never decrease. */
    static void send(BrokerTracks tracks, PendingHeartbeat heartbeat) {
        BrokerTrack track = heartbeat.track();
        MetadataImage image = tracks.image;
        boolean nothingLeft = track.state != BrokerState.UNFENCED && image.hasNothing(track.id);
        heartbeat
                .sink()
                .renewed(new Renewal(
                        heartbeat.sequence(), track.state, image.nextOffset(), nothingLeft, track.address.told));
    }
}
