package io.muster.agent.core.replica;

import io.muster.agent.RetryLater;
import io.muster.agent.core.port.Callback;
import org.jspecify.annotations.Nullable;

/** How a call into the application has ended. */
public enum CallResult {
    SUCCEEDED,
    /** It has thrown {@link RetryLater}. */
    DEFERRED,
    /** A {@code prepare} was cancelled, whether it then returned or threw. */
    CANCELLED,
    FAILED;

    /** @param thrown null if the call has returned */
    public static CallResult of(Callback call, @Nullable Throwable thrown) {
        if (call instanceof Callback.Prepare prepare && prepare.preparation().isCancelled()) {
            return CANCELLED;
        }
        return thrown == null ? SUCCEEDED : thrown instanceof RetryLater ? DEFERRED : FAILED;
    }
}
