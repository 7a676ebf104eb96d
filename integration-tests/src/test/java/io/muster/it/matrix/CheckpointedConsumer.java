package io.muster.it.matrix;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A consumer whose cursors are only in Muster. It saves after every tenth record and in {@code release}, and never waits for a save. An
 * acknowledged save is an acknowledged write.
 */
final class CheckpointedConsumer extends Application {
    private static final int RECORDS_PER_SAVE = 10;

    /** By partition, the cursor of the last owner. */
    private final Map<Integer, AtomicLong> cursors = new ConcurrentHashMap<>();

    private final Map<Integer, Long> saved = new ConcurrentHashMap<>();
    private final AtomicLong saves = new AtomicLong();
    private final AtomicLong lostSaves = new AtomicLong();

    private record Reader(AtomicLong cursor, Future<?> thread) {}

    CheckpointedConsumer() {
        super("checkpointed-consumer", ResourceSpec.of(4, 1));
    }

    @Override
    Workload startOn(Node node) {
        Map<Ownership, Reader> readers = new ConcurrentHashMap<>();
        return new Workload() {
            @Override
            public void lead(Ownership ownership) {
                ledger.led(ownership);
                AtomicLong cursor = resume(ownership);
                readers.put(ownership, new Reader(cursor, node.repeat(0, 20, () -> consume(ownership, cursor))));
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) throws Exception {
                Reader reader = Objects.requireNonNull(readers.remove(ownership));
                reader.thread().get();
                save(ownership, reader.cursor().get());
            }
        };
    }

    private AtomicLong resume(Ownership ownership) {
        int partition = ownership.partition().number();
        long start = ownership
                .checkpoint()
                .map(value -> Long.parseLong(new String(value, UTF_8)))
                .orElse(0L);
        if (start < saved.getOrDefault(partition, 0L)) {
            lostSaves.incrementAndGet();
        }
        AtomicLong cursor = new AtomicLong(start);
        AtomicLong previous = cursors.put(partition, cursor);
        if (previous != null && previous.get() != start) {
            ledger.suffered(
                    Measure.REPEATED_WORK,
                    ownership + " starts at " + start + ", and its predecessor stopped at " + previous);
        }
        return cursor;
    }

    private void consume(Ownership ownership, AtomicLong cursor) throws Exception {
        ledger.guarded(ownership, () -> {
            if (cursor.incrementAndGet() % RECORDS_PER_SAVE == 0) {
                save(ownership, cursor.get());
            }
        });
    }

    private void save(Ownership ownership, long cursor) {
        ownership.saveCheckpoint(Long.toString(cursor).getBytes(UTF_8)).thenRun(() -> {
            saved.merge(ownership.partition().number(), cursor, Math::max);
            saves.incrementAndGet();
        });
    }

    @Override
    long acknowledgedWrites() {
        return saves.get();
    }

    @Override
    long lostWrites() {
        return lostSaves.get();
    }
}
