package io.muster.controller.metrics;

import io.micrometer.core.instrument.Clock;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ServiceCounts;
import org.jspecify.annotations.Nullable;

/** Lets the gauges of one scrape share one evaluation of the observed status. Thread-safe. */
final class ScrapedCounts {
    private static final long AGE_NS_MAX = 100_000_000;

    private final ControllerRuntime controller;
    private final Clock clock;
    private @Nullable ServiceCounts counts;
    private long countedNs;

    ScrapedCounts(ControllerRuntime controller, Clock clock) {
        this.controller = controller;
        this.clock = clock;
    }

    synchronized ServiceCounts of(MetadataImage image) {
        if (counts == null || clock.monotonicTime() - countedNs > AGE_NS_MAX) {
            counts = controller.observe(image).sets().counts();
            countedNs = clock.monotonicTime();
        }
        return counts;
    }
}
