package io.muster.controller.liveness;

import io.muster.controller.decide.handover.ExpiredLease;
import io.muster.metadata.image.MetadataImage;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The protocol below format level 6 (ADR 2): the controller renews a lease for a heartbeat that a later write has confirmed. The broker
 * must be live, must not be about to be fenced, and must have applied every batch that took work from it without its consent.
 */
final class ControllerLeases implements LeaseProtocol {
    static final ControllerLeases INSTANCE = new ControllerLeases();

    private ControllerLeases() {}

    /** Renews the lease if the broker may have one, and returns its length in milliseconds, or 0. The caller holds the track's lock. */
    static long renew(BrokerTracks tracks, PendingHeartbeat heartbeat, LivenessSettings settings, long nowNs) {
        BrokerTrack track = heartbeat.track();
        MetadataImage image = tracks.image;
        boolean isEligible = track.isLive()
                && !track.isToBeFenced()
                && !tracks.isWithheld(track)
                && !track.mustLoseLease()
                && heartbeat.appliedOffset() >= track.requiredOffset;
        // The next controller waits only as long as the log says.
        boolean isRecorded = image.longestSessionTimeoutMs() * 1_000_000 >= settings.sessionTimeoutNs();
        if (!isEligible || !isRecorded || image.leases().areRenewedByMajority()) {
            return 0;
        }
        if (track.renewed && nowNs - (track.leaseEndNs - settings.leaseNs()) > settings.lateRenewalNs()) {
            track.late(nowNs);
        }
        long endNs = heartbeat.arrivalNs() + settings.leaseNs();
        track.renewed = true;
        track.leaseEndNs = BrokerTracks.later(track.leaseEndNs, endNs);
        track.leaseOverNs = BrokerTracks.later(track.leaseOverNs, endNs + settings.driftMarginNs());
        return settings.leaseMs();
    }

    @Override
    public long heardNs(BrokerTrack track) {
        return track.lastContactNs;
    }

    @Override
    public long endNs(BrokerTrack track) {
        return track.leaseEndNs;
    }

    @Override
    public OptionalLong overNs(BrokerTrack track) {
        return OptionalLong.of(track.leaseOverNs);
    }

    @Override
    public Optional<ExpiredLease> expired(BrokerTrack track, boolean isWithheld, long nowNs) {
        return nowNs - track.leaseOverNs < 0
                ? Optional.empty()
                : Optional.of(new ExpiredLease(track.id, track.epoch, isWithheld, track.requiredOffset));
    }
}
