package io.muster.error;

/** The kind of an error. Mapped once to a gRPC status (module client) and once to an exit code (module cli). */
public enum ErrorCode {
    /** The request is invalid; do not retry it. */
    INVALID_ARGUMENT(Outcome.REFUSED),
    /** The requested object does not exist. */
    NOT_FOUND(Outcome.REFUSED),
    /** The object to be created already exists. */
    ALREADY_EXISTS(Outcome.REFUSED),
    /** The caller's certificate does not permit the request. */
    PERMISSION_DENIED(Outcome.REFUSED),
    /** The cluster's current state does not allow the request. */
    FAILED_PRECONDITION(Outcome.REFUSED),
    /** This node does not lead the quorum; send the request to the controller. */
    NOT_CONTROLLER(Outcome.NOT_DECIDED),
    /** A limit was reached; retry with backoff. */
    OVERLOADED(Outcome.NOT_DECIDED),
    /**
     * The outcome is unknown: the change may have been applied. A retry with the same request id returns the original result from the log.
     */
    UNKNOWN_OUTCOME(Outcome.UNKNOWN),
    /** The request timed out. */
    TIMED_OUT(Outcome.UNKNOWN),
    /** No node can be reached. */
    UNAVAILABLE(Outcome.NOT_DECIDED),
    /** A message carries an epoch that is no longer current. */
    STALE_EPOCH(Outcome.REFUSED),
    /** Data on disk or on the wire is damaged, or has a version that this software cannot read. */
    CORRUPT(Outcome.REFUSED),
    /**
     * The request was rejected because of a bug in Muster. Nothing changed; the log has the details.
     */
    INTERNAL(Outcome.REFUSED);

    private enum Outcome {
        REFUSED,
        NOT_DECIDED,
        UNKNOWN
    }

    private final Outcome outcome;

    ErrorCode(Outcome outcome) {
        this.outcome = outcome;
    }

    /** The request was rejected and not applied. A retry is also rejected until the cause is resolved. */
    public boolean isRefusal() {
        return outcome == Outcome.REFUSED;
    }

    /** A retry may succeed after a backoff or on another node. */
    public boolean isRetryable() {
        return outcome != Outcome.REFUSED;
    }

    /** The request may have been applied. Retry a change only with the same request id. */
    public boolean isOutcomeUnknown() {
        return outcome == Outcome.UNKNOWN;
    }
}
