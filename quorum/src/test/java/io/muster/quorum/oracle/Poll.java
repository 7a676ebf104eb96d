package io.muster.quorum.oracle;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Waits on the calling thread, with less latency than Awaitility. Stateless. */
final class Poll {
    private static final Duration INTERVAL = Duration.ofMillis(3);

    private Poll() {}

    /** Whether the condition becomes true in time. */
    static boolean within(Duration limit, BooleanSupplier condition) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > limit.toNanos()) {
                return false;
            }
            sleep(INTERVAL);
        }
        return true;
    }

    static void sleep(Duration time) {
        Uninterruptibles.sleepUninterruptibly(time);
    }
}
