package io.muster.controller.decide.resource;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.checkpoint.SaveCheckpoints;
import io.muster.controller.decide.resource.DeleteUnusedNames.Name;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CheckpointSave;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which names go away (docs/elections.md). */
class UnusedNamesTest {
    private final Candidates cluster = Candidates.of(8, LogCodec.NEWEST_LEVEL);
    private final Decider decider = cluster.decider;

    private void useOnce(String... names) {
        for (String name : names) {
            cluster.enter(name, 1);
            cluster.leave(name, 1);
        }
        decider.agentsWork();
    }

    private List<String> unused() {
        return UnusedNames.oldestFirst(decider.image())
                .map(state -> state.resource().name())
                .toList();
    }

    private void alter(AlterResourceRequest.Builder change) {
        decider.run(AlterResource.of(change.build()));
    }

    @Test
    void theOldestIsThatWithTheOldestGrant() {
        useOnce("a", "b", "c");
        useOnce("a");

        assertThat(unused()).containsExactly("b", "c", "a");
    }

    @Test
    void aNameWithAnyTraceOfUseStays() {
        cluster.enter("saved", 1);
        saveCheckpoint(decider.partition("saved", 0));
        useOnce("plain", "saved", "changed", "paused", "entered", "fenced", "singleton");
        alter(AlterResourceRequest.newBuilder().setName("changed").putProperties("owner", "shop"));
        alter(AlterResourceRequest.newBuilder().setName("paused").setPaused(true));
        cluster.enter("entered", 2);
        cluster.enter("fenced", 3);
        decider.kill(3);
        decider.join(Decider.record(9).toBuilder()
                .putAllTags(CodeTags.of("singleton"))
                .build());
        decider.agentsWork();
        decider.kill(9);

        assertThat(unused()).containsExactly("plain");
    }

    private void saveCheckpoint(PartitionState state) {
        CheckpointSave save = CheckpointSave.newBuilder()
                .setSequence(1)
                .setResourceId(state.resource().id())
                .setLeaderEpoch(state.leaderEpoch())
                .setValue(ByteString.copyFromUtf8("7"))
                .build();
        decider.run(new SaveCheckpoints(List.of(new SaveCheckpoints.Report(1, decider.epoch(1), List.of(save)))));
    }

    @Test
    void aNameThatWasUsedAgainMeanwhileIsNotDeleted() {
        useOnce("idle", "revived");
        DeleteUnusedNames late = new DeleteUnusedNames(
                Set.of(Name.of(decider.partition("idle", 0)), Name.of(decider.partition("revived", 0))));
        useOnce("revived");

        assertThat(decider.run(late)).isTrue();

        assertThat(unused()).containsExactly("revived");
        assertThat(decider.run(late)).isFalse();
    }

    @Test
    void dormantNamesTakeNoRoom() {
        Candidates small = Candidates.of(0, LogCodec.NEWEST_LEVEL);
        small.decider.join(Decider.record(1).toBuilder().setReplicaLimit(4).build());
        for (int i = 0; i < 10; i++) {
            small.enter("role-" + i, 1);
            small.leave("role-" + i, 1);
            small.decider.agentsWork();
        }

        small.decider.create("orders", 4, 1);

        assertThat(small.decider.leaders(1)).isEqualTo(4);
    }

    @Test
    @Tag("gate")
    void atTheLimitANewNameReplacesTheOldestUnusedOneOrIsRefused() {
        useOnce("oldest", "older");
        IntStream.range(2, EnterElection.NAMES_MAX).forEach(i -> cluster.enter("role-" + i, 1 + i % 8));

        cluster.enter("first", 1);
        assertThat(unused()).containsExactly("older");
        cluster.enter("second", 2);

        assertThat(cluster.tryToEnter("third", 3)).contains("2000 elections and singletons", "Workloads.perKey");
        assertThat(cluster.tryToEnter("first", 3)).as("an existing name").isEmpty();
    }
}
