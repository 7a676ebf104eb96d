package io.muster.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SurvivingTest {
    @Test
    void aTaskOfASchedulerRunsAgainAfterItThrew() throws Exception {
        CountDownLatch runs = new CountDownLatch(5);
        AtomicInteger count = new AtomicInteger();
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
        try {
            var unused = scheduler.scheduleWithFixedDelay(
                    Surviving.failures("a task of the test", () -> {
                        runs.countDown();
                        if (count.incrementAndGet() % 2 == 0) {
                            throw new IllegalStateException("planted");
                        }
                        throw new NoClassDefFoundError("planted");
                    }),
                    0,
                    1,
                    TimeUnit.MILLISECONDS);
            assertThat(runs.await(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            scheduler.shutdownNow();
        }
    }
}
