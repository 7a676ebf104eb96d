package io.muster.controller.placement;

import java.util.function.IntUnaryOperator;

/**
 * Limits evenness during a {@link Rollout}, for the replicas or the preferred leaders of one group. Only incoming brokers take. The
 * newcomers among them give nothing, and together take no more than their shares: the first one gets the work of the first broker that
 * stops, and each later one waits for that of the next. Not thread-safe.
 */
final class RolloutShares {
    private final VersionPreference versions;

    /** What the newcomers together lack. */
    private int shortfall;

    /** @param lack by broker, how far it is below its share; negative above it */
    RolloutShares(BrokerIndex brokers, IntUnaryOperator lack) {
        this.versions = brokers.versions();
        for (int b = 0; b < brokers.size(); b++) {
            shortfall += versions.isNewcomer(b) ? lack.applyAsInt(b) : 0;
        }
    }

    boolean mayGive(int b) {
        return !versions.isNewcomer(b);
    }

    boolean mayTake(int b) {
        return versions.isNewcomer(b) ? shortfall > 0 : versions.isIncoming(b);
    }

    void onTaken(int b) {
        shortfall -= versions.isNewcomer(b) ? 1 : 0;
    }
}
