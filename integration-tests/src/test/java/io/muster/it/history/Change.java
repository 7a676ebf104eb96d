package io.muster.it.history;

/**
 * A change that a client requested. All times come from one monotonic clock.
 *
 * @param requestId its idempotency key; a retry has the same key and the start time of the first attempt
 * @param what for people
 * @param invokedNanos before the first attempt
 * @param returnedNanos after the last
 * @param outcome what the client knows
 * @param offset its offset in the log according to the reply; -1 if nothing had to be changed or there was no reply
 */
public record Change(
        String requestId, String what, long invokedNanos, long returnedNanos, Outcome outcome, long offset) {
    /** True if the client was told that the change is in the log. */
    public boolean isDone() {
        return outcome == Outcome.OK && offset >= 0;
    }

    /** True if the client was told that nothing was changed. */
    boolean isNothing() {
        return outcome == Outcome.REFUSED || (outcome == Outcome.OK && offset < 0);
    }
}
