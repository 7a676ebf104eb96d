package io.muster.controller.liveness;

import io.muster.controller.decide.handover.ExpiredLease;
import io.muster.controller.lease.VoterReports;
import io.muster.controller.lease.VoterReports.Expiry;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the controller knows about leases from the reports of the voters, which renew them (ADR 12). Lives for one term. The caller holds the track's lock. */
final class MajorityLeases {
    private final Supplier<MetadataImage> image;

    /** One broker's lease according to the reports. Guarded by its track. */
    static final class State {
        /** When a majority last heard the broker; empty until a majority has reported. */
        private OptionalLong heardNs = OptionalLong.empty();

        /** The reports cover the time up to here. */
        private long asOfNs;

        /** It counts as heard at this time: it was unfenced, or heard by a voter set whose reports are no longer collected. */
        private OptionalLong floorNs = OptionalLong.empty();

        private long votersVersion;

        /** Since then it has been live and heard without a gap, but has had no lease although none was withdrawn. */
        private long refusedSinceNs;

        private @Nullable Expiry expiry;

        void unfenced(long nowNs) {
            floorNs = OptionalLong.of(nowNs);
            refusedSinceNs = nowNs;
        }

        private long floored(long ns) {
            return BrokerTracks.later(ns, floorNs.orElse(ns));
        }
    }

    MajorityLeases(Supplier<MetadataImage> image) {
        this.image = image;
    }

    /**
     * Takes the reports of a majority. Returns true if the failure scan must look at the broker.
     *
     * @param termStartNs the part of a gap before it is due to the change of controller, and no sign of an overload
     */
    boolean update(BrokerTrack track, VoterReports reports, LivenessSettings settings, long termStartNs) {
        State state = track.majority;
        boolean isFirst = state.heardNs.isEmpty();
        if (!isFirst && state.votersVersion != reports.votersVersion()) {
            state.floorNs = OptionalLong.of(heardNs(track));
        }
        state.votersVersion = reports.votersVersion();
        long heardNs = reports.heardNs(track.id, track.epoch, track.knownSinceNs);
        boolean followsGap = !isFirst && heardNs - heardNs(track) > settings.lateRenewalNs();
        boolean isLate = followsGap && heardNs - termStartNs > settings.lateRenewalNs();
        if (isLate && track.isLive() && reports.isHeardByAny(track.id, track.epoch, settings.lateRenewalNs())) {
            track.late(heardNs);
        }
        if (isFirst
                || followsGap
                || !track.isLive()
                || isWithdrawn(track)
                || reports.isRenewedSince(track.id, track.epoch, heardNs - settings.leaseNs() - 1)) {
            state.refusedSinceNs = state.floored(heardNs);
        }
        state.heardNs = OptionalLong.of(heardNs);
        state.asOfNs = reports.asOfNs();
        Expiry known = expiry(track);
        Expiry reported = reports.expiry(track.id, track.epoch).orElse(null);
        boolean isSooner = reported != null && (known == null || reported.overNs() - known.overNs() < 0);
        if (isSooner) {
            state.expiry = reported;
        }
        return isFirst
                || isSooner
                || refusedNs(track) >= settings.sessionTimeoutNs()
                || (track.isLive()
                        && (isWithdrawn(track) || track.blocksHandOver() || isUnheard(track, settings.leaseNs())));
    }

    /** True if the reports show that no majority has heard the broker for so long. */
    boolean isUnheard(BrokerTrack track, long silenceNs) {
        return isReported(track) && track.majority.asOfNs - heardNs(track) >= silenceNs;
    }

    /** For how long the broker has been asking for a lease in vain. */
    long refusedNs(BrokerTrack track) {
        return isReported(track) ? track.majority.heardNs.getAsLong() - track.majority.refusedSinceNs : 0;
    }

    boolean isReported(BrokerTrack track) {
        return track.majority.heardNs.isPresent();
    }

    boolean isWithdrawn(BrokerTrack track) {
        return withdrawal(track).isPresent();
    }

    private OptionalLong withdrawal(BrokerTrack track) {
        MetadataImage now = image.get();
        Broker broker = now.broker(track.id).orElse(null);
        return broker == null || broker.epoch() != track.epoch
                ? OptionalLong.empty()
                : now.leases().withdrawal(broker);
    }

    /** Null unless it belongs to the current withdrawal. */
    @Nullable
    Expiry expiry(BrokerTrack track) {
        Expiry expiry = track.majority.expiry;
        return expiry != null && withdrawal(track).equals(OptionalLong.of(expiry.withdrawal())) ? expiry : null;
    }

    /** When a majority last heard the broker. */
    long heardNs(BrokerTrack track) {
        return track.majority.floored(track.majority.heardNs.orElse(track.lastContactNs));
    }

    /** The latest time at which the current lease can end, for display. */
    long endNs(BrokerTrack track) {
        long leaseNs = image.get().leases().terms().getLeaseMs() * 1_000_000;
        // Reports lag behind; a heartbeat shows that the broker has sent another request since.
        long endNs = BrokerTracks.later(heardNs(track), track.lastContactNs) + leaseNs;
        return BrokerTracks.earlier(endNs, overNs(track).orElse(endNs));
    }

    /** When every lease so far is over for certain, whatever the rate of the broker's clock; empty if that is not known yet. */
    OptionalLong overNs(BrokerTrack track) {
        Expiry expiry = expiry(track);
        return expiry == null ? OptionalLong.empty() : OptionalLong.of(expiry.overNs());
    }

    /** The evidence for a decision, if {@link #overNs} has passed. */
    Optional<ExpiredLease> expired(BrokerTrack track, long nowNs) {
        return Optional.ofNullable(expiry(track))
                .filter(expiry -> nowNs - expiry.overNs() >= 0)
                .map(expiry -> new ExpiredLease(track.id, track.epoch, OptionalLong.of(expiry.withdrawal())));
    }
}
