package io.muster.quorum.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.Batch;
import io.muster.log.v1.LogEntry;
import io.muster.log.v1.PartitionChangesRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.ResourceRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class CreationSeriesTest {
    private static final Batch CREATION = Batch.newBuilder()
            .addRecords(Record.newBuilder().setResource(ResourceRecord.getDefaultInstance()))
            .build();
    private static final Batch HAND_OVER = Batch.newBuilder()
            .addRecords(Record.newBuilder().setPartitionChanges(PartitionChangesRecord.getDefaultInstance()))
            .build();

    private final CreationSeries series = new CreationSeries();

    /** Whether the announcement of this entry would wait. */
    private boolean append(long index, long nowNs, Batch... batches) {
        series.appending(LogEntry.newBuilder().addAllBatches(List.of(batches)).build(), index, nowNs);
        return series.isOnlyNews(index - 1, index);
    }

    @Test
    void onlyACreationSoonAfterAnotherWaits() {
        assertThat(append(1, 0, CREATION)).isFalse();
        assertThat(append(2, 1, CREATION, CREATION)).isTrue();
        assertThat(append(3, CreationSeries.GAP_NS + 2, CREATION)).isFalse();
    }

    @Test
    void anyOtherBatchOrABarrierIsAnnouncedAtOnce() {
        append(1, 0, CREATION);
        assertThat(append(2, 1, CREATION, HAND_OVER)).isFalse();
        append(3, 2, CREATION);
        assertThat(append(4, 3)).isFalse();
    }

    @Test
    void anEarlierEntryNeverWaitsForTheSeries() {
        append(1, 0, HAND_OVER);
        append(2, 1, CREATION);
        append(3, 2, CREATION);

        assertThat(series.isOnlyNews(0, 1)).isFalse();
        assertThat(series.isOnlyNews(0, 3)).isFalse();
    }
}
