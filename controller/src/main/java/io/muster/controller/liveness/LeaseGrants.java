package io.muster.controller.liveness;

import io.muster.log.v1.BrokerState;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.AddressState;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers heartbeats once they are confirmed, and grants leases with the answers. Used by the liveness thread. */
final class LeaseGrants {
    private final Supplier<LivenessSettings> inForce;
    private final LongAdder granted = new LongAdder();

    LeaseGrants(Supplier<LivenessSettings> inForce) {
        this.inForce = inForce;
    }

    /** Answers every heartbeat that is confirmed. */
    void send(BrokerTracks tracks, long nowNs) {
        PendingHeartbeat heartbeat;
        while ((heartbeat = tracks.waiting.pollConfirmed()) != null) {
            Renewal renewal = confirm(tracks, heartbeat, nowNs);
            if (renewal != null) {
                heartbeat.sink().renewed(renewal);
            }
        }
    }

    private @Nullable Renewal confirm(BrokerTracks tracks, PendingHeartbeat heartbeat, long nowNs) {
        // Read after the heartbeat arrived: one that arrives after a change gets no lease of the length before it.
        LivenessSettings settings = inForce.get();
        MetadataImage image;
        BrokerTrack track = heartbeat.track();
        long leaseMs = 0;
        BrokerState state;
        AddressState address;
        synchronized (track) {
            if (track.sink != heartbeat.sink()) {
                return null;
            }
            track.waiting--;
            if (!track.hasConfirmed || heartbeat.sequence() >= track.confirmedSequence) {
                track.hasConfirmed = true;
                track.confirmedSequence = heartbeat.sequence();
                track.confirmedArrivalNs = heartbeat.arrivalNs();
                track.confirmedAppliedOffset = heartbeat.appliedOffset();
            }
            state = track.state;
            address = track.address.told;
            boolean knowsItsLosses = heartbeat.appliedOffset() >= track.requiredOffset;
            boolean isEligible = track.isLive()
                    && !track.fencingDecided
                    && !tracks.isWithheld(track)
                    && !track.mustLoseLease()
                    && knowsItsLosses;
            // Read last: the renewal's offset must include whatever was granted to others while leases were withheld.
            image = tracks.image;
            if (isEligible && isNoted(image, settings)) {
                leaseMs = settings.leaseMs();
                if (track.renewed && nowNs - (track.leaseEndNs - settings.leaseNs()) > settings.lateRenewalNs()) {
                    track.lateRenewalNs = OptionalLong.of(nowNs);
                }
                // Known to the controller before the broker can hear of it.
                track.grant(heartbeat.arrivalNs(), settings);
            }
        }
        if (leaseMs > 0) {
            granted.increment();
        }
        boolean nothingLeft = state != BrokerState.UNFENCED && image.hasNothing(track.id);
        return new Renewal(heartbeat.sequence(), leaseMs, state, image.nextOffset(), nothingLeft, address);
    }

    /** Whoever is the controller next waits for this one's leases by what the log says they rest on. */
    private static boolean isNoted(MetadataImage image, LivenessSettings settings) {
        return image.longestSessionTimeoutMs() * 1_000_000 >= settings.sessionTimeoutNs();
    }

    long granted() {
        return granted.sum();
    }
}
