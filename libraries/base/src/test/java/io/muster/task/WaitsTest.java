package io.muster.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class WaitsTest {
    @Test
    void everyWayToSayForEverIsALongWait() {
        for (Duration forEver : List.of(
                Duration.ofMillis(Long.MAX_VALUE),
                Duration.ofSeconds(Long.MAX_VALUE),
                Duration.ofNanos(Long.MAX_VALUE),
                ChronoUnit.FOREVER.getDuration())) {
            assertThat(Waits.nanos(forEver))
                    .isGreaterThan(Duration.ofDays(50_000).toNanos());
            assertThat(Waits.deadlineNs(forEver) - System.nanoTime()).isPositive();
        }
    }

    @Test
    void ordinaryTimesAreThemselvesAndNegativeOnesAreOver() {
        assertThat(Waits.nanos(Duration.ofMillis(5))).isEqualTo(5_000_000);
        assertThat(Waits.nanos(Duration.ofDays(365)))
                .isEqualTo(Duration.ofDays(365).toNanos());
        assertThat(Waits.nanos(Duration.ZERO)).isZero();
        assertThat(Waits.nanos(Duration.ofSeconds(-1))).isZero();
        assertThat(Waits.nanos(Duration.ofSeconds(Long.MIN_VALUE))).isZero();
    }

    @Test
    void anInterruptNeitherEndsTheWaitNorGetsLost() throws Exception {
        CountDownLatch latch = new CountDownLatch(1);
        boolean[] kept = {false, false};
        Thread waiting = new Thread(() -> {
            Thread.currentThread().interrupt();
            kept[0] = Waits.uninterruptibly(latch, Waits.deadlineNs(Duration.ofMinutes(5)));
            kept[1] = Thread.currentThread().isInterrupted();
        });
        waiting.start();
        waiting.interrupt();
        latch.countDown();
        waiting.join();
        assertThat(kept).containsExactly(true, true);
        assertThat(Waits.uninterruptibly(new CountDownLatch(1), Waits.deadlineNs(Duration.ZERO)))
                .isFalse();
    }
}
