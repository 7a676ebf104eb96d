package io.muster.routes;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Provides the routes of a cluster and tracks their changes. Lookups are served from memory, without remote calls. Thread-safe. */
public interface RouteSource {
    /** The latest routes. */
    Routes routes();

    /** The last known leader of a partition; empty if it has none or does not exist. */
    default Optional<Leader> leaderOf(String resource, int partition) {
        return routes().leaderOf(resource, partition);
    }

    /**
     * Waits until {@link Routes#offset} is higher than {@code offset}. Pass the offset from a change's reply to wait for that change, or the
     * offset of earlier routes to wait for newer ones. A timeout of zero or less checks once.
     *
     * @return false if the timeout expired, or this was closed
     */
    boolean awaitOffset(long offset, Duration timeout) throws InterruptedException;

    /**
     * Sends a request to the leader of the {@linkplain Routes#partitionOf(String, String) key's partition}, over any transport. Waits while
     * there is no such resource or no leader. If {@code call} throws {@link NotExecutedException}, it is repeated when the leader changes, or
     * after a backoff of at most 200 ms. Any other exception ends the request, because it may have been executed.
     *
     * @param timeout limits the waits and retries; it does not interrupt {@code call}. Zero or less allows one attempt
     * @return the result of {@code call}
     * @throws io.muster.error.MusterException UNAVAILABLE if the timeout expired; the request was not executed
     * @since 0.3.0
     */
    default <T extends @Nullable Object, E extends Exception> T callLeader(
            String resource, String key, Duration timeout, LeaderCall<T, E> call) throws E, InterruptedException {
        return new RoutedRequest(this, resource, key).send(timeout, call);
    }

    /**
     * Notifies {@code listener} of changes, until the returned watch or this source is closed. Each listener has a dedicated thread, so a slow
     * one delays no other; its pending changes are coalesced.
     */
    RoutesWatch watch(RoutesListener listener);

    /**
     * Notifies {@code listener} of all members, sorted by node id: as soon as any is known, and whenever one joins, leaves, or changes its
     * state or its addresses. Otherwise like {@link #watch}.
     */
    default RoutesWatch onMembers(Consumer<List<Member>> listener) {
        return watch(change -> {
            if (!change.members().isEmpty()) {
                listener.accept(change.routes().members());
            }
        });
    }
}
