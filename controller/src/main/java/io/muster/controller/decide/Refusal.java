package io.muster.controller.decide;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;

/**
 * Rejects one request with the message "{@code outcome}: why.", where the reason is a clause.
 *
 * @param outcome such as "Resource orders cannot be created"
 */
public record Refusal(String outcome) {
    public String message(String why) {
        return outcome + ": " + why + ".";
    }

    /** The request is wrong in any cluster. */
    public MusterException invalid(String why) {
        return new MusterException(ErrorCode.INVALID_ARGUMENT, message(why));
    }

    /** The state of the cluster forbids the request. */
    public MusterException conflict(String why) {
        return new MusterException(ErrorCode.FAILED_PRECONDITION, message(why));
    }

    /** It may succeed soon, so clients retry it. */
    public MusterException retry(String why) {
        return new MusterException(ErrorCode.OVERLOADED, message(why));
    }

    public void throwInvalid(String why) {
        throw invalid(why);
    }

    public void throwConflict(String why) {
        throw conflict(why);
    }
}
