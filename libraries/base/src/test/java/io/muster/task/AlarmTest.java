package io.muster.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AlarmTest {
    private static final long HOUR_MS = 3_600_000;

    private final ScheduledThreadPoolExecutor executor = Threads.timer(Threads.daemons("alarm"));
    private final AtomicInteger runs = new AtomicInteger();
    private final Alarm alarm = new Alarm(executor, "a test", this::run);

    private void run() {
        int run = runs.incrementAndGet();
        if (run == 1) {
            alarm.within(0);
            throw new IllegalStateException("the next run still happens");
        }
    }

    @AfterEach
    void close() {
        executor.shutdownNow();
    }

    @Test
    void theEarliestDeadlineCountsAndTheTaskMaySetTheNext() {
        alarm.within(HOUR_MS);
        alarm.within(2 * HOUR_MS);
        assertThat(executor.getQueue()).hasSize(1);

        alarm.within(0);

        await().until(() -> runs.get() == 2);
        assertThat(executor.getQueue()).isEmpty();
    }

    @Test
    void nothingIsScheduledAfterItsCloseOrThatOfItsExecutor() {
        alarm.within(HOUR_MS);
        alarm.close();
        alarm.within(0);
        assertThat(executor.getQueue()).isEmpty();

        executor.shutdown();
        new Alarm(executor, "another", this::run).within(0);
        assertThat(runs).hasValue(0);
    }
}
