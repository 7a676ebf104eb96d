package io.muster.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.log.v1.PartitionChangesRecord;
import org.junit.jupiter.api.Test;

class PartitionChangesTest {
    private final ImageFixture cluster = ImageFixture.cluster(3);

    PartitionChangesTest() {
        cluster.apply(cluster.resource("r", new int[] {1, 2}, new int[] {2, 3}, new int[] {3, 1}));
    }

    @Test
    void columnsThatNothingChangesAreLeftOut() {
        PartitionChanges changes = new PartitionChanges(cluster.image());
        changes.put(changes.edit(2).leader(1));
        changes.put(changes.edit(0).leader(2));
        PartitionChangesRecord record = changes.toRecord();
        assertThat(record.getSlotDeltasList()).containsExactly(0, 2);
        assertThat(record.getLeadersList()).containsExactly(2, 1);
        assertThat(record.getReadyMasksCount() + record.getReplicasCount() + record.getReplicaCountsCount())
                .isZero();
    }

    @Test
    void aChangeThatIsTakenBackIsNoChange() {
        PartitionChanges changes = new PartitionChanges(cluster.image());
        changes.put(changes.edit(0).leader(2));
        assertThat(changes.get(0).leader()).isEqualTo(2);
        changes.put(changes.edit(0).leader(1));
        assertThat(changes.isEmpty()).isTrue();
    }

    @Test
    void aNewReplicaListCarriesTheMasksOfWhoStays() {
        cluster.apply(cluster.change(
                0, e -> e.ready(2, false).addReplica(3).ready(3, true).removing(2, true)));
        PartitionState moved = cluster.at("r", 0);
        assertThat(moved.replicas()).containsExactly(1, 2, 3);
        assertThat(moved.isAdding(3)).isTrue();
        assertThat(moved.phase()).isEqualTo(Phase.MOVING);

        cluster.apply(cluster.change(0, e -> e.adding(3, false).dropReplica(2)));
        PartitionState done = cluster.at("r", 0);
        assertThat(done.replicas()).containsExactly(1, 3);
        assertThat(done.isFullyReady()).isTrue();
        assertThat(done.isMoving()).isFalse();
        assertThat(cluster.image().work(2).replicaSlots()).containsExactly(1);
    }

    @Test
    void missingAndUnflushedReplicasFollowTheReplicaListUntilAGrant() {
        cluster.apply(cluster.change(
                0,
                e -> e.leader(PartitionState.NONE)
                        .ready(1, false)
                        .ready(2, false)
                        .unflushed(1, true)
                        .missing(2, true)));
        cluster.apply(cluster.change(0, e -> e.replicas(3, 2, 1)));
        PartitionState waiting = cluster.at("r", 0);
        assertThat(waiting.brokersIn(waiting.missingMask())).containsExactly(2);
        assertThat(waiting.brokersIn(waiting.unflushedMask())).containsExactly(1);

        cluster.apply(cluster.change(0, e -> e.ready(3, true).leader(3)));
        assertThat(cluster.at("r", 0).missingMask() | cluster.at("r", 0).unflushedMask())
                .isZero();
    }

    @Test
    void valuesThatAllShareAndSlotsInARowAreWrittenOnce() {
        int count = 10_000;
        int[][] replicas = new int[count][];
        java.util.Arrays.setAll(replicas, i -> new int[] {1 + i % 3});
        cluster.apply(cluster.resource("big", replicas));
        PartitionChanges changes = new PartitionChanges(cluster.image());
        for (int i = 0; i < count; i++) {
            if (i != 5000) {
                int slot = cluster.at("big", i).slot();
                changes.put(changes.edit(slot).leader(PartitionState.NONE).replicas(1, 2));
            }
        }
        PartitionChangesRecord record = changes.toRecord();
        assertThat(record.getLeadersList()).containsExactly(PartitionState.NONE);
        assertThat(record.getReplicasList()).containsExactly(1, 2);
        assertThat(record.getRunLengthsList()).containsExactly(5000, count - 5001);
        assertThat(changes.bytesAtMost()).isGreaterThan(record.getSerializedSize());

        cluster.apply(ImageFixture.changes(record));
        assertThat(cluster.at("big", 5000).leader()).isEqualTo(1 + 5000 % 3);
        for (int i : new int[] {0, 4999, 5001, count - 1}) {
            assertThat(cluster.at("big", i).replicas()).containsExactly(1, 2);
            assertThat(cluster.at("big", i).leader()).isEqualTo(PartitionState.NONE);
            assertThat(cluster.at("big", i).leaderEpoch()).isPositive();
        }
        assertThat(ImageFixture.bytes(ImageFixture.reloaded(cluster.image())))
                .isEqualTo(ImageFixture.bytes(cluster.image()));
    }

    @Test
    void columnsThatContradictThemselvesAreRefused() {
        PartitionChangesRecord runs = PartitionChangesRecord.newBuilder()
                .addSlotDeltas(0)
                .addRunLengths(3)
                .addLeaders(-1)
                .setConstantColumns(1 << PartitionChangesRecord.LEADERS_FIELD_NUMBER)
                .build();
        assertThat(new ChangeColumns(runs).next()).isTrue();
        for (PartitionChangesRecord bad : java.util.List.of(
                runs.toBuilder().clearConstantColumns().build(),
                runs.toBuilder().addRunLengths(1).build(),
                runs.toBuilder().setRunLengths(0, 0).build(),
                runs.toBuilder().addLeaders(-1).build(),
                runs.toBuilder().setConstantColumns(1 << 1).build(),
                runs.toBuilder().addReplicas(1).setConstantColumns(1 << 6).build())) {
            assertThatThrownBy(() -> new ChangeColumns(bad)).isInstanceOf(InvariantViolation.class);
        }
    }

    @Test
    void editsNameOnlyReplicasAndNeverEmptyTheList() {
        PartitionState state = cluster.at("r", 0);
        assertThatThrownBy(() -> state.edit().ready(3, true)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> state.edit().replicas()).isInstanceOf(IllegalArgumentException.class);
    }
}
