package io.muster.controller.liveness;

import io.muster.controller.lease.Promises;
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
        track.mayRest = heartbeat.sink().renewed(renewal(tracks, track, heartbeat.sequence()));
        track.rest = track.mayRest ? Rest.after(heartbeat, tracks.settings.get()) : null;
    }

    /** Does for the brokers at rest what their heartbeats would: notes that they are heard, and sends the answers that have changed. */
    static void refresh(BrokerTracks tracks, Promises own) {
        for (BrokerTrack track : tracks.byId.values()) {
            synchronized (track) {
                track.followRest(own);
                if (track.mayRest && track.rest != null && track.sink != null) {
                    track.mayRest = track.sink.renewed(renewal(tracks, track, track.rest.sequence()));
                }
            }
        }
    }

    private static Renewal renewal(BrokerTracks tracks, BrokerTrack track, long sequence) {
        MetadataImage image = tracks.image;
        boolean nothingLeft = track.state != BrokerState.UNFENCED && image.hasNothing(track.id);
        return new Renewal(sequence, track.state, image.nextOffset(), nothingLeft, track.address.told);
    }
}
