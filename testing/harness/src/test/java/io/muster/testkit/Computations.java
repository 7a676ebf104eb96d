package io.muster.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Limits child processes by processor time: at low priority, their wall time depends on the other tests. */
public final class Computations {
    /** Two cores for four minutes. */
    private static final Duration CPU_MAX = Duration.ofMinutes(8);

    /** An idle JVM uses less than this in a minute, a starved one more. */
    private static final Duration CPU_PER_MINUTE_MIN = Duration.ofMillis(150);

    private Computations() {}

    /** Waits for the process to exit. Fails if it exceeds its processor time or stops using any. */
    public static void awaitExit(Process process, String name) throws InterruptedException {
        Duration before = Duration.ZERO;
        while (!process.waitFor(1, TimeUnit.MINUTES)) {
            Duration used = process.info().totalCpuDuration().orElse(before.plusMinutes(1));
            assertThat(used).as("processor time of %s", name).isBetween(before.plus(CPU_PER_MINUTE_MIN), CPU_MAX);
            before = used;
        }
    }
}
