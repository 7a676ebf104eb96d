package io.muster.controller.decide.handover;

import static io.muster.controller.decide.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.error.ErrorCode;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.ImageLoader;
import io.muster.metadata.image.ImageWriter;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReassignPartitionTest {
    private final Decider decider = Decider.cluster(5);

    @BeforeEach
    void create() {
        decider.create("orders", 10, 3);
        decider.create("jobs", 5, 1);
        decider.settle();
    }

    private static ReassignPartition place(String resource, int partition, Integer... brokers) {
        return new ReassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource(resource)
                .setPartition(partition)
                .addAllReplicas(List.of(brokers))
                .build());
    }

    @Test
    void aPartitionGoesWhereItIsWantedAndStays() {
        for (int p = 0; p < 10; p++) {
            decider.run(place("orders", p, 4, 2, 5));
        }
        decider.run(place("jobs", 0, 2));
        decider.settle();
        for (int p = 0; p < 10; p++) {
            assertThat(decider.partition("orders", p).replicas()).containsExactly(4, 2, 5);
            assertThat(decider.partition("orders", p).leader()).isEqualTo(4);
        }
        assertThat(decider.partition("jobs", 0).leader()).isEqualTo(2);

        ImageLoader loader = new ImageLoader(ImageWriter.header(decider.image()));
        ImageWriter.write(decider.image(), loader::add);
        assertThat(loader.finish().sets().pinnedCount()).isEqualTo(11);

        for (int p = 0; p < 10; p++) {
            decider.run(place("orders", p));
        }
        decider.settle();
        assertThat(decider.replicas(1)).as("balance goes on").isGreaterThan(5);
        decider.release("jobs");
        decider.run(new DeleteResource(
                DeleteResourceRequest.newBuilder().setName("jobs").build()));
        assertThat(decider.image().sets().pinnedCount()).isZero();
    }

    @Test
    void aDrainedBrokerLosesItAllTheSame() {
        decider.run(place("orders", 3, 4, 2, 5));
        decider.settle();
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(4)
                .build()));
        decider.settle();
        assertThat(decider.partition("orders", 3).hasReplica(4)).isFalse();
        assertThat(decider.replicas(4)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void theLeaderStaysIfOneOfTwoNewBrokersDies(int partition) {
        decider.create("pairs", 8, 2);
        PartitionState before = decider.partition("pairs", partition);
        Integer[] others = IntStream.rangeClosed(1, 5)
                .filter(id -> !before.hasReplica(id))
                .limit(2)
                .boxed()
                .toArray(Integer[]::new);
        decider.run(place("pairs", partition, others));
        decider.fence(others[1], CauseKind.SESSION_TIMEOUT);
        PartitionState after = decider.partition("pairs", partition);
        assertThat(after.leader()).isEqualTo(before.leader());
        assertThat(after.isRemoving(before.leader())).isFalse();
    }

    @Test
    void aPinnedPartitionReturnsWhenItsBrokerIsBack() {
        decider.run(place("jobs", 0, 5));
        decider.settle();
        decider.run(new StopBroker(5, decider.epoch(5)));
        decider.settle();
        assertThat(decider.partition("jobs", 0).leader()).isNotEqualTo(5).isPositive();
        decider.fence(5, CauseKind.GRACEFUL_STOP);
        decider.join(Decider.record(5, "", 100, "again").toBuilder()
                .setDirectoryId("directory-5")
                .setStartNumber(2)
                .build());
        decider.settle();
        assertThat(decider.partition("jobs", 0).leader()).isEqualTo(5);
    }

    @Test
    void dataThatOnlyADeadBrokerHasIsNotLeftBehind() {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("ledger")
                .setPartitions(1)
                .setReplicas(1)
                .setStateKind(StateKind.STATE_DURABLE)
                .build()));
        int only = decider.partition("ledger", 0).leader();
        decider.fence(only, CauseKind.SESSION_TIMEOUT);
        assertRefused(
                decider,
                place("ledger", 0, only == 1 ? 2 : 1),
                ErrorCode.FAILED_PRECONDITION,
                "only broker " + only + ", which is fenced, may have its data");
    }

    /** It failed with a defect when a replica was still to be added. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 5})
    void aPartitionIsPlacedWhileItsNumberOfReplicasChanges(int replicas) {
        decider.run(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("orders")
                .setReplicas(replicas)
                .build()));
        Integer[] wanted = IntStream.range(0, replicas).mapToObj(i -> 5 - i).toArray(Integer[]::new);
        for (int p = 0; p < 10; p++) {
            decider.run(place("orders", p, wanted));
        }
        decider.settle();
        for (int p = 0; p < 10; p++) {
            assertThat(decider.partition("orders", p).replicas())
                    .containsExactlyInAnyOrder(
                            Arrays.stream(wanted).mapToInt(id -> id).toArray());
        }
    }

    @Test
    void whatMakesNoSenseIsRefused() {
        assertRefused(decider, place("orders", 3, 1, 2), ErrorCode.INVALID_ARGUMENT, "so name 3 brokers, each once");
        assertRefused(decider, place("orders", 3, 1, 2, 2), ErrorCode.INVALID_ARGUMENT, "so name 3 brokers, each once");
        assertRefused(decider, place("orders", 3, 1, 2, 9), ErrorCode.NOT_FOUND, "There is no broker 9");
        assertRefused(
                decider,
                place("orders", 30, 1, 2, 3),
                ErrorCode.NOT_FOUND,
                "There is no partition orders/30; orders has partitions 0 to");
        long offset = decider.image().nextOffset();
        decider.run(place("orders", 3));
        assertThat(decider.image().nextOffset()).isEqualTo(offset);
    }
}
