package io.muster.error;

/**
 * An error reported by Muster. Its message is written for an operator, in one or two sentences: the failure, the affected object and the next step. It is shown without a stack trace.
 */
public final class MusterException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;

    /** @param message the failure, the affected object and the next step */
    public MusterException(ErrorCode code, String message) {
        super(message);
        this.code = code;
    }

    /** @param message the failure, the affected object and the next step */
    public MusterException(ErrorCode code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    /** The error code. Branch on this, never on the message. */
    public ErrorCode code() {
        return code;
    }
}
