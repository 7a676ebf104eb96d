package io.muster.controller.placement.count;

import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.VersionPreference;
import java.util.function.IntToDoubleFunction;

/**
 * Limits evenness during a {@code Rollout}, for replicas or preferred leaders, by count or by load. Only incoming brokers take. The
 * newcomers among them give nothing, and together take no more than their shares: the first one gets the work of the first broker that
 * stops, and each later one waits for that of the next. Not thread-safe.
 */
public final class RolloutShares {
    private final VersionPreference versions;

    /** What the newcomers together lack. */
    private double shortfall;

    /** @param lack by broker, how far it is below its share; negative above it */
    public RolloutShares(BrokerIndex brokers, IntToDoubleFunction lack) {
        this.versions = brokers.versions();
        for (int b = 0; b < brokers.size(); b++) {
            shortfall += versions.isNewcomer(b) ? lack.applyAsDouble(b) : 0;
        }
    }

    public boolean mayGive(int b) {
        return !versions.isNewcomer(b);
    }

    boolean mayTake(int b) {
        return mayTake(b, 1);
    }

    public boolean mayTake(int b, long amount) {
        return versions.isNewcomer(b) ? shortfall >= amount : versions.isIncoming(b);
    }

    void onTaken(int b) {
        onTaken(b, 1);
    }

    public void onTaken(int b, long amount) {
        shortfall -= versions.isNewcomer(b) ? amount : 0;
    }
}
