package io.muster.cli.command;

import io.muster.error.MusterException;
import java.util.concurrent.TimeUnit;

/** Retry policy for read-only calls. Stateless. */
public final class ReadRetries {
    private ReadRetries() {}

    /** True for a transient failure, false for a rejected request. */
    public static boolean mayPass(MusterException failure) {
        return switch (failure.code()) {
            case UNAVAILABLE, NOT_CONTROLLER, TIMED_OUT, OVERLOADED -> true;
            default -> false;
        };
    }

    public static void pause() throws InterruptedException {
        TimeUnit.SECONDS.sleep(1);
    }
}
