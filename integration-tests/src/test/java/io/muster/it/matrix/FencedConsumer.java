package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** A token-fenced consumer. It saves its cursor last in {@code release}, in a row that compares the epoch. */
final class FencedConsumer extends Application {
    private record Row(long epoch, long cursor) {}

    private final Map<Partition, Row> rows = new ConcurrentHashMap<>();
    /** The cursor of the last owner. */
    private final Map<Partition, AtomicLong> cursors = new ConcurrentHashMap<>();

    FencedConsumer() {
        super("fenced-consumer", ResourceSpec.of(4, 1).tokenFenced());
    }

    @Override
    Workload startOn(Node node) {
        return workload(ownership -> {
            ledger.led(ownership);
            AtomicLong cursor = new AtomicLong(save(ownership, 0).cursor());
            AtomicLong previous = cursors.put(ownership.partition(), cursor);
            if (previous != null && previous.get() > cursor.get()) {
                ledger.suffered(Measure.REPEATED_WORK, ownership + " starts at " + cursor + ", not at " + previous);
            }
            Node.Step consume = () -> {
                work(100);
                cursor.incrementAndGet();
            };
            Future<?> reader = node.repeat(0, 100, () -> ledger.guarded(ownership, consume));
            return () -> {
                reader.get();
                save(ownership, cursor.get());
            };
        });
    }

    /** Raises the epoch and the cursor, unless a later owner has the row. */
    private Row save(Ownership owner, long cursor) {
        return rows.compute(owner.partition(), (partition, row) -> {
            if (row != null && row.epoch() > owner.epoch()) {
                return row;
            }
            return new Row(owner.epoch(), Math.max(cursor, row == null ? 0 : row.cursor()));
        });
    }
}
