package io.muster.routes;

/**
 * Thrown by a {@link LeaderCall} whose request had no effect, so that it can be retried: the connection was refused, or the broker replied that
 * it does not own the partition. A write that timed out may still be executed.
 *
 * @since 0.3.0
 */
public final class NotExecutedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** @param reason a clause for the error if the retries time out: "connection refused" */
    public NotExecutedException(String reason) {
        super(reason);
    }
}
