package io.muster.controller.duties;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Evidence;
import io.muster.controller.observed.Observation;
import io.muster.controller.observed.ObservedStatus;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.ReplacementDelay;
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
        MetadataImage image = applied.after();
        if (image.sets().unsettledCount() > 0) {
            observed.recentFailures().follow(applied.delta(), () -> brokers(image, image.clockMs()), nowNs);
        }
    }

    void run(MetadataImage committed, long nowNs, long clockMs) {
        if (nowNs - nextNs < 0 || observed.recentFailures().isIdle(committed)) {
            return;
        }
        nextNs = nowNs + INTERVAL_NS;
        Observation observation = observed.observe(committed, nowNs, clockMs);
        ReplacementDelay delay = settings.get().limits().replacementDelay();
        long windowMs = settings.get().parking().windowMs();
        observed.recentFailures().sample(observation, brokers(committed, clockMs), delay, windowMs, nowNs);
    }

    /** Without the fencing hold: a repair that it delays is still a repair. */
    private BrokerIndex brokers(MetadataImage image, long clockMs) {
        return DecisionContext.at(clockMs)
                .withLimits(settings.get().limits())
                .withReports(Evidence.assuming(observed.recentFailures().current()), CopyReports.ASSUMED)
                .brokers(image);
    }

    long nextNs(MetadataImage committed) {
        return observed.recentFailures().isIdle(committed) ? Long.MAX_VALUE : nextNs;
    }
}
