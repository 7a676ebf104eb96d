package cdc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine.Offsets;
import io.debezium.engine.DebeziumEngine.RecordCommitter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

/** Which offsets may be saved. A record's topic serves as its name. */
class DeliveryTest implements RecordCommitter<ChangeEvent<SourceRecord, SourceRecord>> {
    private static final Schema ROW =
            SchemaBuilder.struct().name("t.Envelope").field("op", Schema.STRING_SCHEMA).build();

    private record Event(SourceRecord key, SourceRecord value, String destination, Integer partition)
            implements ChangeEvent<SourceRecord, SourceRecord> {}

    private final List<String> delivered = new ArrayList<>();
    private final List<String> marked = new ArrayList<>();
    private final Delivery delivery = new Delivery(change -> {
        if (change.topic().equals("refused")) {
            throw new IllegalStateException();
        }
        delivered.add(change.topic());
    });

    @Test
    void rowsOfOnePositionAreMarkedOnlyAfterTheLast() throws Exception {
        handle(boundary(10), row("a", "c", 10), row("b", "c", 20), row("c", "c", 20));
        assertEquals(List.of("a"), marked);

        handle(row("d", "c", 20), boundary(30));
        assertEquals(List.of("a", "d"), marked);
        assertEquals(List.of("a", "b", "c", "d"), delivered);
    }

    @Test
    void aFinishCompletesThePositionAndDeliversNoOther() throws Exception {
        handle(row("a", "c", 10));
        delivery.finish(Duration.ZERO);
        handle(row("b", "c", 10), row("c", "c", 20));
        handle(row("d", "c", 30), boundary(40));

        assertEquals(List.of("a", "b"), delivered);
        assertEquals(List.of("b"), marked);
    }

    @Test
    void aRefusedRowLeavesItsPositionUnmarked() {
        assertThrows(
                IllegalStateException.class,
                () -> handle(row("a", "c", 10), row("b", "c", 20), row("refused", "c", 20), boundary(30)));
        assertEquals(List.of("a"), marked);
    }

    @Test
    void theLastRowOfASnapshotIsMarkedWithoutALaterChange() throws Exception {
        handle(row("a", "r", 10), row("b", "r", 10));
        assertEquals(List.of("a", "b"), marked);
    }

    private void handle(Event... batch) throws InterruptedException {
        delivery.handleBatch(List.of(batch), this);
    }

    private static Event row(String name, String operation, long lsn) {
        return event(new SourceRecord(Map.of(), Map.of("lsn", lsn), name, ROW, new Struct(ROW).put("op", operation)));
    }

    /** The begin or end of a transaction. */
    private static Event boundary(long lsn) {
        Schema schema = SchemaBuilder.struct().name("TransactionMetadataValue").build();
        return event(new SourceRecord(Map.of(), Map.of("lsn", lsn), "boundary", schema, new Struct(schema)));
    }

    private static Event event(SourceRecord change) {
        return new Event(null, change, change.topic(), null);
    }

    @Override
    public void markProcessed(ChangeEvent<SourceRecord, SourceRecord> event) {
        marked.add(event.destination());
    }

    @Override
    public void markProcessed(ChangeEvent<SourceRecord, SourceRecord> event, Offsets offsets) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Offsets buildOffsets() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void markBatchFinished() {}
}
