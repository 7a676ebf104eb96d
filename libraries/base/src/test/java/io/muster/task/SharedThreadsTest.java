package io.muster.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class SharedThreadsTest {
    @Test
    void tasksThatResubmitThemselvesDoNotStarveOthers() throws InterruptedException {
        int threads = Math.max(2, Runtime.getRuntime().availableProcessors());
        AtomicBoolean over = new AtomicBoolean();
        CountDownLatch spinning = new CountDownLatch(threads);
        CountDownLatch other = new CountDownLatch(1);
        try {
            for (int i = 0; i < threads; i++) {
                SharedThreads.COMPUTE.execute(() -> {
                    spinning.countDown();
                    Waits.uninterruptibly(spinning, Waits.deadlineNs(Duration.ofSeconds(30)));
                    resubmit(over);
                });
            }
            assertThat(spinning.await(30, TimeUnit.SECONDS)).isTrue();
            SharedThreads.COMPUTE.execute(other::countDown);
            assertThat(other.await(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            over.set(true);
        }
    }

    private static void resubmit(AtomicBoolean over) {
        if (!over.get()) {
            SharedThreads.COMPUTE.execute(() -> resubmit(over));
        }
    }
}
