package io.muster.node;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.task.Alarm;
import io.muster.task.SharedThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The events for which a starting node's background work waits. Polling for them would compete with the first election and with the first
 * grants. Thread-safe. Actions that depend on a stage must not block.
 *
 * <p>A start is bound by the CPU, mostly for class loading, so timers are only a fallback. Following another voter's feed and creating declared
 * resources wait for a controller. The first comparison of settings and the JVM's meters also wait for the brokers to join; the first scrape
 * adds the meters earlier.
 */
public final class StartEvents implements AutoCloseable {
    /** Without a controller for this long, the work proceeds, so that it can report what is wrong. */
    private static final long CONTROLLER_PATIENCE_MS = 5_000;

    /** The time after the first controller in which the brokers usually join and get their work. */
    private static final long JOINING_MS = 2_500;

    private final Supplier<MetadataImage> image;
    private final CompletableFuture<Boolean> controller = new CompletableFuture<>();
    private final CompletableFuture<Boolean> settled = new CompletableFuture<>();
    private final Alarm patience = SharedThreads.alarm("the wait for a controller", this::controllerHeard);
    private final Alarm joining = SharedThreads.alarm("the end of the start", () -> settled.complete(true));

    /** Null while nobody waits for it. */
    private @Nullable CompletableFuture<Boolean> nextJoin;

    private long unfencedBefore;

    StartEvents(Supplier<MetadataImage> image) {
        this.image = image;
    }

    /** The node's listener is open. */
    void begin() {
        patience.within(CONTROLLER_PATIENCE_MS);
    }

    void controllerHeard() {
        patience.close();
        if (controller.complete(true)) {
            joining.within(JOINING_MS);
        }
    }

    /** Completes when this node has heard of a controller, or has waited long enough. */
    CompletionStage<?> controller() {
        return controller;
    }

    /** Waits for {@link #controller}. An interrupt ends the wait, and is kept for the caller. */
    public void awaitController() {
        CountDownLatch heard = new CountDownLatch(1);
        var unused = controller.thenRun(heard::countDown);
        try {
            heard.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs {@code task} when it no longer competes with the start. It may block. */
    void afterStart(Runnable task) {
        var unused = settled.thenRun(() -> {
            var unusedTask = SharedThreads.after(0, task);
        });
    }

    /** Completes when more brokers are unfenced than now, and none is fenced: brokers that join together should all get work. */
    public synchronized CompletionStage<?> nextJoin() {
        if (nextJoin == null) {
            nextJoin = new CompletableFuture<>();
            unfencedBefore = image.get()
                    .brokerStream()
                    .filter(broker -> !broker.isFenced())
                    .count();
        }
        return nextJoin;
    }

    void imageChanged() {
        CompletableFuture<Boolean> joined;
        synchronized (this) {
            MetadataImage now = image.get();
            joined = nextJoin;
            if (joined == null
                    || now.brokerCount() <= unfencedBefore
                    || now.brokerStream().anyMatch(Broker::isFenced)) {
                return;
            }
            nextJoin = null;
        }
        joined.complete(true);
    }

    @Override
    public void close() {
        patience.close();
        joining.close();
    }
}
