package io.muster.routes;

/** The subscription of a {@link RoutesListener}. Thread-safe. */
public interface RoutesWatch extends AutoCloseable {
    /** Unsubscribes without blocking: a call in progress continues, and no further calls are made. The listener may call this too. Idempotent. */
    @Override
    void close();
}
