package io.muster.client.feed;

/** Follows the committed metadata log and informs a {@link FeedListener}. Thread-safe. */
public interface Feed extends AutoCloseable {
    /** Starts to follow the log; returns at once. */
    void start();

    /**
     * The feed makes no progress although the log does: switches to another source, unless this one has just sent
     * something.
     */
    void reopen(String because);

    /** What was delivered is not the quorum's history: discards it, and starts again at another source. */
    void reload(String because);

    /** The current source may be unreachable: follows the voter at {@code endpoint}, "host:port", from now on. */
    default void switchTo(String endpoint) {}

    /** Stops the feed. The listener may receive one more step. */
    @Override
    void close();
}
