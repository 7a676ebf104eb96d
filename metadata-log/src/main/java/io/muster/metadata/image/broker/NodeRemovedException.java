package io.muster.metadata.image.broker;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import org.jspecify.annotations.Nullable;

/** Marks the exit of a running node that an operator has removed, so that it is not logged as an error. */
public final class NodeRemovedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private NodeRemovedException() {}

    public static MusterException of(ErrorCode code, String message) {
        return new MusterException(code, message, new NodeRemovedException());
    }

    public static boolean isCauseOf(@Nullable Throwable error) {
        return error instanceof MusterException && error.getCause() instanceof NodeRemovedException;
    }
}
