package io.muster.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeriodicTest {
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void aTaskThatThrowsRunsAgain() {
        Periodic failing = Periodic.every(1, "a failing task", () -> {
            runs.incrementAndGet();
            throw new IllegalStateException("planted");
        });
        try (failing) {
            await().untilAsserted(() -> assertThat(runs).hasValueGreaterThan(2));
        }
    }

    @Test
    void aTaskThatBlocksDelaysNoOtherAndEndsWhenClosed() {
        Semaphore gate = new Semaphore(0);
        AtomicInteger others = new AtomicInteger();
        Periodic blocked = Periodic.every(1, "a blocked task", () -> {
            runs.incrementAndGet();
            gate.acquireUninterruptibly();
        });
        Periodic other = Periodic.every(1, "another task", others::incrementAndGet);
        try (other) {
            await().until(() -> runs.get() == 1 && others.get() > 10);
            blocked.close();
            gate.release(100);
            int before = others.get();
            await().until(() -> others.get() > before + 20);
        }

        assertThat(runs).hasValue(1);
    }
}
