package io.muster.metadata.log;

import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.Record;

public final class TestBatches {
    private TestBatches() {}

    /** Registers the broker whose id is the offset. */
    public static Batch batch(long offset, long epoch) {
        var broker = BrokerRecord.newBuilder()
                .setBrokerId((int) offset)
                .setIncarnation("i" + epoch + "-" + offset)
                .setDirectoryId("d" + offset)
                .setHost("h")
                .setPort(1)
                .setCapacity(100);
        return Batch.newBuilder()
                .setControllerEpoch(epoch)
                .setBaseOffset(offset)
                .setTimestampMs(1000 + offset)
                .addRecords(Record.newBuilder().setBroker(broker))
                .build();
    }
}
