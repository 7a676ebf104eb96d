package io.muster.voter;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.BrokerStateRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import org.junit.jupiter.api.Test;

class WarmUpTurnTest {
    private final WarmUpTurn turn = new WarmUpTurn();
    private MetadataImage image = MetadataImage.EMPTY;

    @Test
    void waitsUntilTheBrokersHaveJoinedAndTheLogIsQuiet() {
        assertThat(turn.isDue(image)).isFalse();
        assertThat(turn.isDue(image)).isFalse();
        apply(Record.newBuilder()
                .setBroker(BrokerRecord.newBuilder()
                        .setBrokerId(1)
                        .setIncarnation("first")
                        .setDirectoryId("directory")
                        .setHost("host")
                        .setPort(1)
                        .setCapacity(100)));
        assertThat(turn.isDue(image)).isFalse();
        assertThat(turn.isDue(image)).isFalse();
        apply(Record.newBuilder()
                .setBrokerState(BrokerStateRecord.newBuilder().setBrokerId(1).setState(BrokerState.UNFENCED)));
        assertThat(turn.isDue(image)).isFalse();
        assertThat(turn.isDue(image)).isTrue();
    }

    @Test
    void waitsOnlyForALimitedTime() {
        for (int poll = 1; poll < WarmUpTurn.POLLS_MAX; poll++) {
            assertThat(turn.isDue(image)).isFalse();
        }
        assertThat(turn.isDue(image)).isTrue();
    }

    private void apply(Record.Builder record) {
        Batch.Builder batch = Batch.newBuilder().setBaseOffset(image.nextOffset());
        image = image.apply(batch.addRecords(record).build()).after();
    }
}
