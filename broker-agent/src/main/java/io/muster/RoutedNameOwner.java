package io.muster;

import io.muster.routes.Leader;
import io.muster.routes.RouteSource;
import io.muster.routes.RoutesWatch;
import java.time.Duration;
import java.util.Optional;

/** The owner of a name by a member's routes. */
record RoutedNameOwner(RouteSource routes, String name) implements NameOwner {
    @Override
    public Optional<Leader> current() {
        return routes.leaderOf(name, 0);
    }

    @Override
    public boolean awaitOffset(long offset, Duration timeout) throws InterruptedException {
        return routes.awaitOffset(offset, timeout);
    }

    @Override
    public Optional<RoutesWatch> watch(Runnable onChange) {
        return Optional.of(routes.watch(_ -> onChange.run()));
    }
}
