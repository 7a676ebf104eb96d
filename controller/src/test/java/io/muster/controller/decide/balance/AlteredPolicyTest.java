package io.muster.controller.decide.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ReassignPartitionRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Partitions follow the policy of their resource. */
class AlteredPolicyTest {
    private final Decider decider = Decider.cluster(6);

    private CreateResourceReply alter(UnaryOperator<AlterResourceRequest.Builder> change) {
        return decider.run(
                AlterResource.of(change.apply(AlterResourceRequest.newBuilder().setName("orders"))
                        .build()));
    }

    private List<Integer> leaders() {
        return decider.partitions().stream().map(PartitionState::leader).toList();
    }

    private static AlterResourceRequest.Tags tags(Map<String, String> tags) {
        return AlterResourceRequest.Tags.newBuilder().putAllTags(tags).build();
    }

    @Test
    void partitionsGetMoreReplicasAndKeepWhatTheyHave() {
        decider.create("orders", 60, 2);
        List<PartitionState> before = decider.partitions();
        assertThat(alter(r -> r.setReplicas(4)).getMessage())
                .isEqualTo("Resource orders now has 4 replicas instead of 2");
        decider.settle();
        assertThat(decider.partitions()).allMatch(p -> p.replicaCount() == 4 && p.isFullyReady());
        for (int p = 0; p < 60; p++) {
            for (int id : before.get(p).replicas()) {
                assertThat(decider.partition("orders", p).hasReplica(id)).isTrue();
            }
        }
        for (int id = 1; id <= 6; id++) {
            assertThat(decider.replicas(id)).isEqualTo(40);
            assertThat(decider.leaders(id)).isEqualTo(10);
        }
    }

    @Test
    void surplusReplicasGoAndNobodyLosesALeader() {
        decider.create("orders", 60, 4);
        List<Integer> leaders = leaders();
        long offset = decider.image().nextOffset();
        alter(r -> r.setReplicas(2));
        decider.settle();
        assertThat(decider.partitions()).allMatch(p -> p.replicaCount() == 2 && p.isFullyReady());
        assertThat(leaders()).isEqualTo(leaders);
        for (int id = 1; id <= 6; id++) {
            assertThat(decider.replicas(id)).isBetween(19, 21);
        }
        assertThat(decider.image().nextOffset() - offset)
                .as("next to nothing has to move afterwards")
                .isLessThan(10);
    }

    @Test
    void theOnlyReplicaWithTheDataStays() {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(12)
                .setReplicas(2)
                .setStateKind(StateKind.STATE_DURABLE)
                .build()));
        for (int id = 2; id <= 6; id++) {
            decider.kill(id);
        }
        List<PartitionState> lost = decider.partitions().stream()
                .filter(p -> p.leader() == PartitionState.NONE)
                .toList();
        assertThat(lost).isNotEmpty();
        alter(r -> r.setReplicas(1));
        decider.settle();
        for (PartitionState state : lost) {
            assertThat(decider.partition("orders", state.partition()).readyBrokers())
                    .isEqualTo(state.readyBrokers());
        }
    }

    @Test
    void replicasLeaveBrokersWithoutTheTags() {
        for (int id = 7; id <= 9; id++) {
            decider.join(Decider.record(id).toBuilder().putTags("disk", "ssd").build());
        }
        decider.create("orders", 30, 2);
        decider.settle();
        alter(r -> r.setRequiredTags(tags(Map.of("disk", "ssd"))));
        assertThat(decider.sentence()).isEqualTo("Resource orders now has required tags disk=ssd instead of none");
        decider.settle();
        assertThat(decider.partitions())
                .allMatch(
                        p -> Arrays.stream(p.replicas()).allMatch(id -> id >= 7) && p.leader() != PartitionState.NONE);
    }

    @Test
    void aPausedResourceIsReleasedAndLedAgain() {
        decider.create("orders", 12, 2);
        decider.create("jobs", 6, 1);
        List<Integer> leaders = leaders();
        alter(r -> r.setPaused(true));
        decider.settle();
        assertThat(decider.image().sets().leaderlessCount()).isEqualTo(12);
        decider.kill(3);
        decider.join(Decider.record(3).toBuilder().setIncarnation("again").build());
        decider.settle();
        assertThat(decider.image().sets().leaderlessCount()).isEqualTo(12);

        alter(r -> r.setPaused(false));
        assertThat(decider.sentence()).isEqualTo("Resource orders is resumed");
        decider.settle();
        assertThat(leaders()).isEqualTo(leaders);
    }

    @Test
    void pausingGoesOnPieceByPiece() {
        decider.create("orders", 300, 1);
        alter(r -> r.setPaused(true));
        decider.pieceBytes(200);
        decider.settle();
        assertThat(decider.image().sets().leaderlessCount()).isEqualTo(300);
    }

    @Test
    void propertiesAreSetAndRemovedOneByOne() {
        decider.create("orders", 6, 2);
        alter(r -> r.putProperties("retention", "7d").putProperties("owner", "billing"));
        CreateResourceReply reply =
                alter(r -> r.putProperties("retention", "1d").addRemovedProperties("owner"));
        assertThat(reply.getResource().getPropertiesMap()).isEqualTo(Map.of("retention", "1d"));
        assertThat(reply.getMessage()).endsWith("properties retention=1d instead of owner=billing,retention=7d");
        assertThatThrownBy(() -> alter(r -> r.addRemovedProperties("owner"))).hasMessageContaining("no property owner");
        assertThatThrownBy(() -> alter(r -> r.putProperties("", "x"))).hasMessageContaining("without a name");
    }

    @Test
    void whatMakesNoSenseIsRefusedAndChangesNothing() {
        decider.create("orders", 6, 2);
        long offset = decider.image().nextOffset();
        assertThat(alter(r -> r.setReplicas(2).setWeight(100)).getMessage())
                .isEqualTo("Nothing changes for resource orders");
        assertThatThrownBy(() -> alter(r -> r)).hasMessageContaining("names nothing to change");
        assertThatThrownBy(() -> alter(r -> r.setReplicas(0))).hasMessageContaining("0 replicas are outside 1 to 31");
        assertThatThrownBy(() -> alter(r -> r.setReplicas(7)))
                .hasMessageContaining("it requires 7 replicas and 6 of 6 brokers may get one");
        assertThatThrownBy(() -> alter(r -> r.setWeight(0))).hasMessageContaining("weight 0 is outside");
        assertThatThrownBy(() -> alter(r -> r.setRequiredTags(tags(Map.of("disk", "ssd")))))
                .hasMessageContaining("0 of 6 brokers may get one");
        assertThatThrownBy(() -> alter(r -> r.setPartitions(9).setReplicas(3)))
                .hasMessageContaining("requires a separate request");
        assertThat(decider.image().nextOffset()).isEqualTo(offset);
        decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource("orders")
                .setPartition(3)
                .addReplicas(1)
                .addReplicas(2)
                .build()));
        decider.settle();
        assertThatThrownBy(() -> alter(r -> r.setReplicas(3)))
                .hasMessageContaining("partition 3 is pinned to brokers 1, 2");
    }
}
