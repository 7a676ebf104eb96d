package io.muster.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SharedCallsTest {
    private final SharedCalls calls = new SharedCalls("a test");

    @Test
    void aBurstTakesFewThreads() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CompletableFuture<?>[] done = IntStream.range(0, 1_000)
                .mapToObj(_ -> CompletableFuture.runAsync(() -> threads.add(Thread.currentThread()), calls))
                .toArray(CompletableFuture<?>[]::new);

        assertThat(CompletableFuture.allOf(done)).succeedsWithin(Duration.ofSeconds(30));
        assertThat(threads).hasSizeLessThan(50);
    }

    @Test
    void aTaskThatBlocksDoesNotStopTheOthers() {
        CompletableFuture<Boolean> later = new CompletableFuture<>();
        CompletableFuture<?> first = CompletableFuture.runAsync(later::join, calls);
        calls.execute(() -> later.complete(true));

        assertThat(first).succeedsWithin(Duration.ofSeconds(30));
    }
}
