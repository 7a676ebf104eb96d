package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class DataFlushTest {
    private final AtomicBoolean isClean = new AtomicBoolean();

    private void run(Duration timeout, AutoCloseable flush) {
        new DataFlush(Path.of("data"), flush, () -> isClean.set(true)).run(timeout);
    }

    @Test
    void onlyAFlushThatSucceedsMarksTheDirectoryClean() {
        run(Duration.ofSeconds(10), () -> {
            throw new IOException("No space left on device");
        });
        assertThat(isClean).isFalse();
        run(Duration.ofSeconds(10), () -> {});
        assertThat(isClean).isTrue();
    }

    @Test
    void aFlushThatEndsAfterItsTimeoutMarksNothing() throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        CountDownLatch disk = new CountDownLatch(1);
        run(Duration.ofMillis(1), () -> {
            thread.complete(Thread.currentThread());
            disk.await();
        });
        disk.countDown();
        thread.get().join();
        assertThat(isClean).isFalse();
    }
}
