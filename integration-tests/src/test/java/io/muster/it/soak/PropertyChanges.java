package io.muster.it.soak;

import com.google.common.util.concurrent.Uninterruptibles;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.AlterResourceRequest;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Changes a property of a resource at a steady pace. A voter keeps at least 10,000 log entries, and deletes and evicts only whole
 * segments. Without this load, its disk and heap would take days to reach their level. Thread-safe.
 */
public final class PropertyChanges implements AutoCloseable {
    /** Fills the preserved log, one more segment, the feed's batches and the cached responses. */
    private static final int WARM_UP = 12_000;

    /** Ratis evicts its cache after four segments at most, or 4,000 of these changes. Each third of the measurement must contain one eviction. */
    private static final int MEASURED_MIN = 13_500;

    private static final int MEASURED = 16_000;

    /** Each change logs all properties of the resource, so its entry has a little over 4 KiB. */
    private static final String PADDING = "x".repeat(4000);

    private final AtomicInteger count = new AtomicInteger();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread thread;

    /** Spreads the warm-up over the first fifth of {@code length}, and the measured changes over the rest. */
    public PropertyChanges(MusterAdmin admin, String resource, Duration length, SoakReport report) {
        thread = new Thread(
                () -> {
                    try {
                        run(admin, resource, length.toNanos() / 5);
                    } catch (RuntimeException | InterruptedException e) {
                        report.violation("A change of " + resource + " failed: " + e);
                    }
                },
                "soak-changes");
        thread.start();
    }

    private void run(MusterAdmin admin, String resource, long fifthNs) throws InterruptedException {
        long dueNs = System.nanoTime();
        while (!stopped.await(dueNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            Answers.await(admin.alterResource(AlterResourceRequest.newBuilder()
                    .setName(resource)
                    .putProperties("padding", PADDING)
                    .putProperties("count", count.toString())
                    .build()));
            dueNs += count.incrementAndGet() < WARM_UP ? fifthNs / WARM_UP : 4 * fifthNs / MEASURED;
        }
    }

    public int count() {
        return count.get();
    }

    public boolean isWarm() {
        return count() >= WARM_UP;
    }

    /** Whether so many changes are enough to compare the first and the last third of them. */
    public static boolean areEnough(int measured) {
        return measured >= MEASURED_MIN;
    }

    @Override
    public void close() {
        stopped.countDown();
        Uninterruptibles.joinUninterruptibly(thread);
    }
}
