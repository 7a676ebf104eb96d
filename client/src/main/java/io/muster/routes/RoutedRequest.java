package io.muster.routes;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** See {@link RouteSource#callLeader}. */
record RoutedRequest(RouteSource source, String resource, String key) {
    private static final long FIRST_BACKOFF_NS = 10_000_000;
    private static final long MAX_BACKOFF_NS = 200_000_000;

    private record Route(int partition, Optional<Leader> leader) {}

    <T extends @Nullable Object, E extends Exception> T send(Duration timeout, LeaderCall<T, E> call)
            throws E, InterruptedException {
        long deadlineNs = Waits.deadlineNs(timeout);
        for (long backoffNs = FIRST_BACKOFF_NS; ; backoffNs = Math.min(2 * backoffNs, MAX_BACKOFF_NS)) {
            Route route = route(source.routes());
            String problem = route.partition() < 0
                    ? "the resource is unknown"
                    : "partition " + route.partition() + " has no leader";
            if (route.leader().isPresent()) {
                Leader leader = route.leader().get();
                try {
                    return call.call(leader, route.partition());
                } catch (NotExecutedException e) {
                    problem = "broker " + leader.nodeId() + " leads partition " + route.partition() + ": "
                            + e.getMessage();
                }
            }
            long leftNs = deadlineNs - System.nanoTime();
            if (leftNs <= 0) {
                throw new MusterException(
                        ErrorCode.UNAVAILABLE,
                        "A request to " + resource + " was not executed within its timeout (" + problem
                                + "). It can be retried; check 'muster health'.");
            }
            awaitChange(route, Math.min(backoffNs, leftNs));
        }
    }

    private Route route(Routes routes) {
        int partition = routes.partitionOf(resource, key);
        return new Route(partition, routes.leaderOf(resource, partition));
    }

    /** Changes of other partitions do not shorten the backoff. */
    private void awaitChange(Route route, long backoffNs) throws InterruptedException {
        long untilNs = System.nanoTime() + backoffNs;
        for (long leftNs = backoffNs; leftNs > 0; leftNs = untilNs - System.nanoTime()) {
            Routes routes = source.routes();
            if (!route(routes).equals(route)) {
                return;
            }
            if (!source.awaitOffset(routes.offset(), Duration.ofNanos(leftNs))) {
                TimeUnit.NANOSECONDS.sleep(untilNs - System.nanoTime()); // a closed source does not wait
            }
        }
    }
}
