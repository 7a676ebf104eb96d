package cdc;

import io.debezium.data.Envelope;
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine.ChangeConsumer;
import io.debezium.engine.DebeziumEngine.RecordCommitter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Passes changed rows to the sink, and commits their offsets. Thread-safe.
 *
 * <p>Several rows can have one log position (LSN), as after a COPY. A connector that resumes from one of them skips the
 * others. So a row is marked as processed only when another position or the end of its transaction follows.
 */
final class Delivery implements ChangeConsumer<ChangeEvent<SourceRecord, SourceRecord>> {
    private final Consumer<SourceRecord> sink;
    private volatile boolean isFinishing;

    /** The last delivered row, or null if it is marked. */
    private ChangeEvent<SourceRecord, SourceRecord> unmarked;

    Delivery(Consumer<SourceRecord> sink) {
        this.sink = sink;
    }

    @Override
    public synchronized void handleBatch(
            List<ChangeEvent<SourceRecord, SourceRecord>> batch,
            RecordCommitter<ChangeEvent<SourceRecord, SourceRecord>> committer)
            throws InterruptedException {
        for (ChangeEvent<SourceRecord, SourceRecord> event : batch) {
            SourceRecord change = event.value();
            if (unmarked != null && !lsn(change).equals(lsn(unmarked.value()))) {
                committer.markProcessed(unmarked);
                unmarked = null;
            }
            if (unmarked == null && isFinishing) {
                break; // the next owner delivers the rest
            }
            if (change.valueSchema() != null && Envelope.isEnvelopeSchema(change.valueSchema())) {
                sink.accept(change);
                if (isFromSnapshot(change)) {
                    committer.markProcessed(event); // only the last one's offset completes the snapshot
                } else {
                    unmarked = event;
                }
            }
        }
        committer.markBatchFinished();
        notifyAll();
    }

    private static Object lsn(SourceRecord change) {
        return change.sourceOffset().get("lsn");
    }

    private static boolean isFromSnapshot(SourceRecord change) {
        return Envelope.Operation.READ.code().equals(((Struct) change.value()).getString("op"));
    }

    /** Delivers no further position, and waits until all delivered rows are marked, or until the timeout. */
    void finish(Duration timeout) throws InterruptedException {
        isFinishing = true;
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        synchronized (this) {
            while (unmarked != null && deadlineNs - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
            }
        }
    }
}
