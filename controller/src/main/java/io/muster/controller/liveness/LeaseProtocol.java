package io.muster.controller.liveness;

import io.muster.controller.decide.handover.ExpiredLease;
import java.util.Optional;
import java.util.OptionalLong;

/** What the controller knows about a broker's lease. The caller holds the track's lock. */
interface LeaseProtocol {
    /** When those who renew the lease last heard the broker. */
    long heardNs(BrokerTrack track);

    /** The latest time at which the current lease can end, for display. */
    long endNs(BrokerTrack track);

    /** When every lease so far is over for certain, whatever the rate of the broker's clock; empty if that is not known yet. */
    OptionalLong overNs(BrokerTrack track);

    /**
     * The evidence for a decision, if {@link #overNs} has passed.
     *
     * @param isWithheld see {@link ExpiredLease#isWithheld}
     */
    Optional<ExpiredLease> expired(BrokerTrack track, boolean isWithheld, long nowNs);
}
