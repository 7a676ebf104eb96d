package io.muster;

import io.muster.routes.Leader;
import io.muster.routes.RoutesWatch;
import java.time.Duration;
import java.util.Optional;

/** Where a {@link Candidacy} finds the owner of its name. */
interface NameOwner {
    Optional<Leader> current();

    /** Waits until {@link #current} includes the batch at this offset. */
    default boolean awaitOffset(long offset, Duration timeout) throws InterruptedException {
        return true;
    }

    default Optional<RoutesWatch> watch(Runnable onChange) {
        return Optional.empty();
    }
}
