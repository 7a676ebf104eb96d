package io.muster.controller.duties;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.observed.Observation;
import io.muster.controller.observed.ObservedStatus;
import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.CopyReports;
import io.muster.controller.placement.ReplacementDelay;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import java.util.function.Supplier;

/** Looks for stalled replicas about once a second, while any is not ready. Not thread-safe. */
final class StallDuty {
    private static final long INTERVAL_NS = 1_000_000_000;

    private final ObservedStatus observed;
    private final Supplier<DutySettings> settings;
    private long nextNs;

    StallDuty(ObservedStatus observed, Supplier<DutySettings> settings, long nowNs) {
        this.observed = observed;
        this.settings = settings;
        this.nextNs = nowNs;
    }

    void follow(Applied applied, long nowNs) {
        observed.recentFailures().follow(applied, nowNs);
    }

    void run(MetadataImage committed, long nowNs, long clockMs) {
        if (nowNs - nextNs < 0 || observed.recentFailures().isIdle(committed)) {
            return;
        }
        nextNs = nowNs + INTERVAL_NS;
        DutySettings now = settings.get();
        ReplacementDelay delay = now.limits().replacementDelay();
        Observation observation = observed.observe(committed, nowNs, clockMs);
        // Without the fencing hold: a repair that it delays is still a repair.
        BrokerIndex brokers = DecisionContext.at(clockMs)
                .withLimits(now.limits())
                .withReports(observation, CopyReports.ASSUMED)
                .brokers(committed);
        observed.recentFailures()
                .sample(
                        observation,
                        brokers,
                        resource -> delay.of(resource).ms(),
                        now.parking().windowMs(),
                        nowNs);
    }

    long nextNs(MetadataImage committed) {
        return observed.recentFailures().isIdle(committed) ? Long.MAX_VALUE : nextNs;
    }
}
