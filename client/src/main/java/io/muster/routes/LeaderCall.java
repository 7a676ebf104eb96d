package io.muster.routes;

import org.jspecify.annotations.Nullable;

/**
 * One attempt of {@link RouteSource#callLeader}.
 *
 * @param <T> the result
 * @param <E> the checked exception of the transport
 * @since 0.3.0
 */
@FunctionalInterface
public interface LeaderCall<T extends @Nullable Object, E extends Exception> {
    /**
     * Sends the request to {@code leader}, which may be this process.
     *
     * @throws NotExecutedException to request a retry
     */
    T call(Leader leader, int partition) throws E, InterruptedException;
}
