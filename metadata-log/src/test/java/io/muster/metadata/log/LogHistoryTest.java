package io.muster.metadata.log;

import static io.muster.metadata.log.LogHistory.Comparison.AHEAD;
import static io.muster.metadata.log.LogHistory.Comparison.DIFFERENT;
import static io.muster.metadata.log.LogHistory.Comparison.SAME;
import static io.muster.metadata.log.LogHistory.Comparison.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.Batch;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.LogMark;
import org.junit.jupiter.api.Test;

class LogHistoryTest {
    private static final class Voter {
        final LogHistory history = new LogHistory();
        MetadataImage image = MetadataImage.EMPTY;

        /** Applies one batch for each of these epochs. */
        Voter apply(long... epochs) {
            for (long epoch : epochs) {
                applyAt(epoch, 1000 + image.nextOffset());
            }
            return this;
        }

        Voter applyAt(long epoch, long timestampMs) {
            Batch.Builder batch = Batch.newBuilder()
                    .setControllerEpoch(epoch)
                    .setBaseOffset(image.nextOffset())
                    .setTimestampMs(timestampMs);
            if (image.nextOffset() == 0) {
                batch.addRecords(Record.newBuilder()
                        .setCluster(ClusterRecord.newBuilder().setClusterId("c")));
            }
            Applied applied = image.apply(batch.build());
            image = applied.after();
            history.onApplied(applied, epoch);
            return this;
        }

        Voter restartFromSnapshot() {
            history.onImageReplaced(image);
            return this;
        }
    }

    private static LogMark mark(long... epochs) {
        return new Voter().apply(epochs).history.mark();
    }

    @Test
    void aSlowOrAFastNodeHasNotDiverged() {
        LogHistory history = new Voter().apply(1, 1, 3, 3).history;

        assertThat(history.compare(mark(1))).isEqualTo(SAME);
        assertThat(history.compare(mark(1, 1, 3))).isEqualTo(SAME);
        assertThat(history.compare(mark(1, 1, 3, 3))).isEqualTo(SAME);
        assertThat(history.compare(mark(1, 1, 3, 3, 3))).isEqualTo(AHEAD);
        assertThat(history.compare(mark(1, 1, 3, 3, 4))).isEqualTo(AHEAD);
        assertThat(new LogHistory().compare(mark(1))).isEqualTo(AHEAD);
    }

    @Test
    void aBatchOfAnotherEpochIsProof() {
        LogHistory history = new Voter().apply(1, 1, 3, 3).history;

        assertThat(history.compare(mark(1, 1, 1))).isEqualTo(DIFFERENT);
        assertThat(history.compare(mark(1, 2))).isEqualTo(DIFFERENT);
        assertThat(history.compare(mark(1, 1, 1, 1, 1, 1))).isEqualTo(DIFFERENT);
    }

    @Test
    void twoLeadersOfOneEpochDifferInTheDigestAlsoAfterEqualBatches() {
        Voter leader = new Voter().apply(1, 2).applyAt(2, 5).apply(2, 2);
        Voter other = new Voter().apply(1, 2).applyAt(2, 6).apply(2);

        assertThat(leader.history.compare(other.history.mark())).isEqualTo(DIFFERENT);
        assertThat(leader.history.compare(LogHistory.markOf(other.image))).isEqualTo(SAME);
    }

    @Test
    void aVoterThatMissedTheStartOfAnEpochHasNoDigestUntilTheNext() {
        Voter restarted = new Voter().apply(1, 1).restartFromSnapshot().apply(1);
        Voter leader = new Voter().apply(1, 1, 1, 2);

        assertThat(restarted.history.mark().hasDigest()).isFalse();
        assertThat(restarted.history.compare(mark(1, 1, 1))).isEqualTo(SAME);
        assertThat(restarted.apply(2).history.mark()).isEqualTo(leader.history.mark());
    }

    @Test
    void anOverwrittenDigestProvesNothing() {
        Voter leader = new Voter();
        for (int i = 0; i < 5000; i++) {
            leader.apply(1);
        }

        assertThat(leader.history.compare(mark(1, 1))).isEqualTo(SAME);
    }

    @Test
    void belowASnapshotOnlyALaterEpochIsProof() {
        LogHistory history = new Voter().apply(1, 2, 2, 2).restartFromSnapshot().history;

        assertThat(history.compare(mark(1, 1))).isEqualTo(UNKNOWN);
        assertThat(history.compare(mark(1, 3))).isEqualTo(DIFFERENT);
    }

    @Test
    void anotherLogOrGenerationOrNoMarkProvesNothing() {
        Voter voter = new Voter().apply(1, 3);
        LogMark differing = mark(1, 1);
        MetadataImage recovered = Generation.begin(Generation.FIRST + 1, new Voter().apply(1).image, "c");

        assertThat(voter.history.compare(differing.toBuilder().setLogId(7).build()))
                .isEqualTo(UNKNOWN);
        assertThat(voter.history.compare(LogHistory.markOf(recovered))).isEqualTo(UNKNOWN);
        assertThat(voter.history.compare(LogMark.getDefaultInstance())).isEqualTo(UNKNOWN);
        assertThat(recovered.isLaterThan(voter.image)).isTrue();
    }

    @Test
    void aLaterEpochSupersedesAHigherOffset() {
        MetadataImage lost = new Voter().apply(1, 1, 1).image;
        MetadataImage kept = new Voter().apply(1, 2).image;

        assertThat(kept.isLaterThan(lost)).isTrue();
        assertThat(lost.isLaterThan(kept)).isFalse();
        assertThat(kept.isLaterThan(kept)).isFalse();
    }
}
