package io.muster.camel;

import io.muster.agent.Ownership;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The exchanges of a namespace's {@code master:} endpoints. Camel stops their consumers with an interrupt, so a planned hand-over first brings them
 * to rest between two exchanges. Thread-safe.
 */
final class MasterExchanges {
    private static final long POLL_MS = 10;

    /** Long enough for a consumer to be marked as stopping. Some consumers then wait for their threads. */
    private static final long STOP_MS = 200;

    private final AtomicInteger running = new AtomicInteger();
    private volatile CompletableFuture<Boolean> stopped = CompletableFuture.completedFuture(true);

    /** During a drain, closing the result keeps the consumer's thread from its next exchange. */
    Ownership.Hold counted(Ownership.Hold hold) {
        running.incrementAndGet();
        return () -> {
            running.decrementAndGet();
            hold.close();
            try {
                stopped.get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException e) {
                throw new AssertionError(e);
            }
        };
    }

    /** Returns true as soon as no exchange runs. {@link #stopBegins} must follow. */
    boolean drain(Duration timeout) throws InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        if (!isDraining()) {
            stopped = new CompletableFuture<>();
        }
        while (running.get() > 0 && System.nanoTime() - deadlineNs < 0) {
            Thread.sleep(POLL_MS);
        }
        return running.get() == 0;
    }

    boolean isDraining() {
        return !stopped.isDone();
    }

    void stopBegins() {
        var _ = stopped.completeOnTimeout(true, STOP_MS, TimeUnit.MILLISECONDS);
    }
}
