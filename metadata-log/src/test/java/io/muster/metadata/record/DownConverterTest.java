package io.muster.metadata.record;

import static io.muster.log.v1.PartitionChangesRecord.ELIGIBLE_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.READY_MASKS_FIELD_NUMBER;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.BrokerStateRecord;
import io.muster.log.v1.BrokerVersion;
import io.muster.log.v1.FormatLevelRecord;
import io.muster.log.v1.NodeIdRecord;
import io.muster.log.v1.PartitionChangesRecord;
import io.muster.log.v1.PartitionLoadRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.SnapshotHeader;
import io.muster.metadata.image.PartitionLoads;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.roaringbitmap.RoaringBitmap;

/** The rules that the schemas do not show. {@code DownConversionTest} checks each field. */
class DownConverterTest {
    private static Batch batch(Record.Builder record) {
        return Batch.newBuilder().setBaseOffset(7).addRecords(record).build();
    }

    @Test
    void aBatchWithoutKnownRecordsKeepsItsOffset() {
        Batch assignment =
                batch(Record.newBuilder().setNodeId(NodeIdRecord.newBuilder().setNodeId(100_000)));

        assertThat(DownConverter.to(2).convert(assignment))
                .isEqualTo(Batch.newBuilder().setBaseOffset(7).build());
    }

    @Test
    void aBrokerLosesItsVersionBelowLevel6() {
        BrokerRecord plain = BrokerRecord.newBuilder().setBrokerId(1).build();
        BrokerRecord.Builder versioned =
                plain.toBuilder().setVersion(BrokerVersion.newBuilder().setName("2.0"));

        assertThat(DownConverter.to(5).convert(batch(Record.newBuilder().setBroker(versioned))))
                .isEqualTo(batch(Record.newBuilder().setBroker(plain)));
    }

    @Test
    void aFenceLosesItsStopRequestBelowLevel6() {
        BrokerStateRecord plain = BrokerStateRecord.newBuilder().setBrokerId(1).build();
        Record.Builder requested =
                Record.newBuilder().setBrokerState(plain.toBuilder().setStopRequested(true));

        assertThat(DownConverter.to(5).convert(batch(requested)))
                .isEqualTo(batch(Record.newBuilder().setBrokerState(plain)));
    }

    @ParameterizedTest
    @CsvSource({"27, 25", "119, 100", "336, 400", "800, 800", "5869, 6400"})
    void aLoadBecomesTheNearestCoarseStepBelowLevel8(int load, int coarse) {
        Record.Builder fine =
                Record.newBuilder().setPartitionLoad(PartitionLoads.record(load, RoaringBitmap.bitmapOf(3)));

        assertThat(DownConverter.to(7).convert(batch(fine)))
                .isEqualTo(batch(Record.newBuilder()
                        .setPartitionLoad(
                                PartitionLoadRecord.newBuilder().setLoad(coarse).addSlotDeltas(3))));
    }

    @Test
    void aRemovedColumnIsNotMarkedConstant() {
        PartitionChangesRecord known = PartitionChangesRecord.newBuilder()
                .addReadyMasks(1)
                .setConstantColumns(1 << READY_MASKS_FIELD_NUMBER)
                .build();
        PartitionChangesRecord.Builder written = known.toBuilder()
                .addEligibleMasks(2)
                .setConstantColumns(known.getConstantColumns() | (1 << ELIGIBLE_MASKS_FIELD_NUMBER));

        assertThat(DownConverter.to(2).convert(batch(Record.newBuilder().setPartitionChanges(written))))
                .isEqualTo(batch(Record.newBuilder().setPartitionChanges(known)));
    }

    @Test
    void theLevelIsLoweredInASnapshotButNotInARecord() {
        SnapshotHeader header = SnapshotHeader.newBuilder().setFormatLevel(3).build();
        Batch finalized = batch(Record.newBuilder()
                .setFormatLevel(FormatLevelRecord.newBuilder().setLevel(5)));

        assertThat(DownConverter.to(2).convert(header).getFormatLevel()).isEqualTo(2);
        assertThat(DownConverter.to(4).convert(header).getFormatLevel()).isEqualTo(3);
        assertThat(DownConverter.to(2).convert(finalized)).isEqualTo(finalized);
    }
}
