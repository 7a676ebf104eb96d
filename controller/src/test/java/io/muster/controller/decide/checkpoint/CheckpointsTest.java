package io.muster.controller.decide.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.MetadataQuota;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CheckpointResults;
import io.muster.rpc.v1.CheckpointSave;
import io.muster.rpc.v1.ClearCheckpointsRequest;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.SetCheckpointRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CheckpointsTest {
    private final Decider decider = Decider.cluster(3);
    private PartitionState owned;
    private long brokerEpoch;

    @BeforeEach
    void create() {
        decider.create("orders", 2, 2);
        owned = decider.partition("orders", 0);
        brokerEpoch = decider.epoch(owned.leader());
    }

    private SaveCheckpoints saving(long sequence, String value) {
        CheckpointSave save = CheckpointSave.newBuilder()
                .setSequence(sequence)
                .setResourceId(owned.resource().id())
                .setLeaderEpoch(owned.leaderEpoch())
                .setValue(ByteString.copyFromUtf8(value))
                .build();
        return new SaveCheckpoints(List.of(new SaveCheckpoints.Report(owned.leader(), brokerEpoch, List.of(save))));
    }

    private CheckpointResults save(long sequence, String value) {
        return decider.run(saving(sequence, value)).get(0);
    }

    private Optional<String> stored(MetadataImage image) {
        return image.checkpoints()
                .at(owned.slot())
                .map(checkpoint -> checkpoint.value().toStringUtf8());
    }

    private static AdminCommand<CreateResourceReply> pausing() {
        return AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("orders")
                .setPaused(true)
                .build());
    }

    /** Leaves the owners releasing. */
    private void pause() {
        decider.run(pausing());
        decider.balance();
        assertThat(decider.partition("orders", 0).releasing()).isEqualTo(owned.leader());
    }

    private static SetCheckpoint setting(int bytes) {
        return new SetCheckpoint(SetCheckpointRequest.newBuilder()
                .setResource("orders")
                .setValue(ByteString.copyFromUtf8("x".repeat(bytes)))
                .build());
    }

    @Test
    void aDelayedRepeatDoesNotOverwriteALaterSave() {
        save(1, "first");
        save(2, "second");
        long offset = decider.image().nextOffset();

        assertThat(save(1, "first").getStoredList()).containsExactly(1L);
        assertThat(decider.image().nextOffset()).isEqualTo(offset);
        assertThat(stored(decider.reloaded())).contains("second");
    }

    @Test
    void aReleasingOwnerSavesUntilItHasReleased() {
        pause();
        assertThat(save(1, "last").getStoredList()).containsExactly(1L);
        decider.agentsWork();

        assertThat(save(2, "late").getFencedList()).containsExactly(2L);
        assertThat(stored(decider.image())).contains("last");
    }

    @Test
    void aFormerOwnerCannotOverwriteItsSuccessor() {
        decider.fence(owned.leader(), CauseKind.SESSION_TIMEOUT);

        assertThat(save(1, "stale").getFencedList()).containsExactly(1L);
        assertThat(stored(decider.image())).isEmpty();
    }

    @Test
    void aFullQuotaRejectsOnlyGrowth() {
        save(1, "9".repeat(17));
        var full = decider.context().withQuota(new MetadataQuota(0, 1));

        assertThat(saving(2, "1".repeat(32)).decide(decider.image(), full).records())
                .hasSize(1);
        assertThat(saving(2, "1".repeat(33))
                        .decide(decider.image(), full)
                        .reply()
                        .apply(0)
                        .get(0)
                        .getRejection())
                .contains("quota", "more heap");
    }

    @Test
    void savesDoNotInvalidateAnExpectedOffsetEvenAfterASnapshot() {
        ChangeOptions options = ChangeOptions.newBuilder()
                .setExpectedOffset(decider.image().nextOffset())
                .build();
        var change = new AdminChange<>(pausing(), options, CreateResourceReply.class);
        save(1, "first");
        save(2, "second");

        assertThat(change.decide(decider.reloaded(), decider.context()).records())
                .isNotEmpty();
        decider.create("other", 1, 1);
        save(3, "third");
        assertThatThrownBy(() -> decider.run(change)).hasMessageContaining("expects the cluster at offset");
    }

    @Test
    void anOperatorChangesOnlyWhatNobodyOwns() {
        var clearing = new ClearCheckpoints(
                ClearCheckpointsRequest.newBuilder().setResource("orders").build());
        assertThatThrownBy(() -> decider.run(setting(1))).hasMessageContaining("muster resources pause orders");
        pause();
        assertThatThrownBy(() -> decider.run(setting(1))).hasMessageContaining("released");
        assertThatThrownBy(() -> decider.run(clearing)).hasMessageContaining("released");
        decider.agentsWork();

        assertThatThrownBy(() -> decider.run(setting(4097))).hasMessageContaining("limit is 4096");
        decider.run(setting(2));
        assertThat(stored(decider.image())).contains("xx");
        assertThat(decider.run(clearing).getMessage()).isEqualTo("Cleared 1 checkpoint of orders");
        assertThat(decider.image().checkpoints().sizeBytes()).isZero();
    }

    @Test
    void aRecreatedResourceHasNoCheckpoint() {
        save(1, "old");
        decider.release("orders");
        decider.run(new DeleteResource(
                DeleteResourceRequest.newBuilder().setName("orders").build()));
        decider.create("orders", 2, 2);

        assertThat(decider.partition("orders", 0).slot()).isEqualTo(owned.slot());
        assertThat(stored(decider.image())).isEmpty();
        assertThat(save(2, "late").getFencedList()).containsExactly(2L);
    }

    @Test
    void aRestorePausesOnlyTheResourcesWithCheckpoints() {
        decider.create("other", 1, 1);
        save(1, "kept");

        MetadataImage restored = Generation.begin(5, decider.image(), "copy");

        assertThat(restored.resourceIndex().paused()).extracting(r -> r.name()).containsExactly("orders");
        assertThat(stored(restored)).contains("kept");
        assertThat(restored.changeOffset()).isEqualTo(restored.nextOffset());
    }
}
