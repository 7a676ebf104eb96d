package io.muster.controller.lease;

import io.muster.metadata.image.MetadataImage;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a restarted voter unready until it counts for the renewal of every lease, because a rollout stops the next voter as soon as this one is
 * ready. Once passed, it stays passed. Thread-safe.
 */
public final class RenewalGate {
    /** A broker that cannot reach this voter at all must not keep its clients away. {@code can-stop} still objects then. */
    static final long TIMEOUT_NS = 30_000_000_000L;

    private final Promises promises;
    private final long startNs;
    private volatile boolean hasPassed;

    /** @param startNs when the voter had loaded its log */
    public RenewalGate(Promises promises, long startNs) {
        this.promises = promises;
        this.startNs = startNs;
    }

    /** @param isCurrent false while {@code image} may lack brokers that have registered since this voter stopped */
    public Optional<String> problem(MetadataImage image, boolean isCurrent, long nowNs) {
        if (hasPassed || nowNs - startNs >= TIMEOUT_NS) {
            return Optional.empty();
        }
        if (!isCurrent) {
            return Optional.of("this voter has not caught up since it restarted");
        }
        List<Integer> uncovered = promises.uncovered(image);
        if (uncovered.isEmpty()) {
            hasPassed = true;
            return Optional.empty();
        }
        return Optional.of("this voter does not renew the lease of broker " + uncovered.get(0) + " yet");
    }
}
