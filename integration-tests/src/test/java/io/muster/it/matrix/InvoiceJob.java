package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.Workloads;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** A job that guards each item, and lets no refusal or interrupt escape. A run that is saved as a success with items left is a lost write. */
final class InvoiceJob extends Application {
    private static final int ITEMS = 10;

    /** The start of the last run, if it has left items. */
    private final Map<Partition, Instant> unfinished = new ConcurrentHashMap<>();

    private final AtomicLong finished = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();

    InvoiceJob() {
        super("invoice-job", ResourceSpec.of(4, 1));
    }

    @Override
    Workload startOn(Node node) {
        Workload job = Workloads.periodicWithCheckpoint(
                node.own(Executors.newScheduledThreadPool(spec.partitions())), Duration.ofMillis(100), this::run);
        return recorded(workload(ownership -> {
            checkLastSuccess(ownership);
            job.lead(ownership);
            return () -> job.release(ownership, Duration.ZERO);
        }));
    }

    /** The checkpoint begins with the end of the last successful run. */
    private void checkLastSuccess(Ownership ownership) {
        Instant start = unfinished.remove(ownership.partition());
        String position = ownership
                .checkpoint()
                .map(value -> new String(value, UTF_8).split(" ", -1)[0])
                .orElse("");
        if (start != null && !position.isEmpty() && Instant.parse(position).isAfter(start)) {
            lost.incrementAndGet();
        }
    }

    private void run(Ownership ownership) throws Exception {
        Instant start = Instant.now();
        int left = ITEMS;
        for (int item = 0; item < ITEMS; item++) {
            try {
                left -= ownership.guard(() -> {
                    work(150);
                    return 1;
                });
            } catch (NotOwnerException | InterruptedException e) {
                unfinished.put(ownership.partition(), start);
            }
        }
        if (left == 0) {
            unfinished.remove(ownership.partition());
            finished.incrementAndGet();
        }
    }

    @Override
    long acknowledgedWrites() {
        return finished.get();
    }

    @Override
    long lostWrites() {
        return lost.get();
    }
}
