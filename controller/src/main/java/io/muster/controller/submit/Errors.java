package io.muster.controller.submit;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

/** Reads what a failed stage failed with. */
public final class Errors {
    private Errors() {}

    /** The Muster error in {@code error}; INTERNAL for anything that is none. */
    public static MusterException of(Throwable error) {
        Throwable cause = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        if (cause instanceof MusterException known) {
            return known;
        }
        if (cause instanceof TimeoutException) {
            return new MusterException(
                    ErrorCode.TIMED_OUT,
                    "The controller did not respond in time; the request may still be applied. Check the cluster's state "
                            + "before you retry.",
                    cause);
        }
        return new MusterException(ErrorCode.INTERNAL, "Internal error in Muster: " + cause, cause);
    }

    public static ErrorCode code(Throwable error) {
        return of(error).code();
    }

    /** True if trying again helps: the log or the loop was busy, or this node leads no longer. */
    public static boolean passes(Throwable error) {
        ErrorCode code = code(error);
        return code == ErrorCode.OVERLOADED
                || code == ErrorCode.UNKNOWN_OUTCOME
                || code == ErrorCode.NOT_CONTROLLER
                || code == ErrorCode.STALE_EPOCH;
    }

    /**
     * Logs a failure. One that passes by itself, or that waits for something outside and says for what, is a warning; anything else is an
     * error that says what to do.
     */
    public static void tell(SafeLogger log, Throwable error, String what) {
        if (passes(error) || code(error) == ErrorCode.FAILED_PRECONDITION) {
            log.warn("{}: {}", what, error.getMessage());
        } else {
            log.error(
                    "{}: {} This is a bug in Muster, and retrying will not help. Report it with this node's log and the output"
                            + " of 'muster log dump', and restart this node so that another one becomes the controller.",
                    what,
                    error.getMessage());
        }
    }
}
