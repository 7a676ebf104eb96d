package io.muster.controller.decide.balance;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.controller.explain.DataProblems;
import io.muster.controller.explain.PartitionExplanation;
import io.muster.controller.forecast.InstantBrokers;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker gets only the work that its process can run. */
class HandledResourcesTest {
    private static final HandledResources IDLE = HandledResources.NONE;
    private static final HandledResources ALL = HandledResources.ALL;

    private final Decider decider = Decider.cluster(0);

    private static HandledResources only(String... names) {
        return HandledResources.only(Set.of(names));
    }

    private Registration.Builder registration(int id, HandledResources workload) {
        return Decider.record(id, "", 100, "i" + decider.image().nextOffset()).toBuilder()
                .setWorkload(workload.toRecord());
    }

    private void join(int id, HandledResources workload) {
        decider.join(registration(id, workload).build());
    }

    private void kill(int id) {
        decider.kill(id);
        decider.run(new LeaseOver(decider.expiredLease(id), "it ended"));
    }

    private void create(String name, int partitions, int replicas, StateKind state) {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .setStateKind(state)
                .build()));
    }

    private void settleAfterTheReplacementDelay() {
        decider.advance(Decider.DELAY_MS + 1);
        decider.settle();
    }

    @Test
    void idleBrokersWorkUntilAnApplicationRegistersAndNotWhileItIsDown() {
        join(1, IDLE);
        join(2, IDLE);
        create("orders", 12, 2, StateKind.STATE_NONE);
        decider.settle();
        assertThat(decider.leaders(1)).isEqualTo(6);

        join(3, ALL);
        decider.settle();
        assertThat(decider.leaders(3)).isEqualTo(12);
        assertThat(decider.replicas(1) + decider.replicas(2)).isZero();

        kill(3);
        settleAfterTheReplacementDelay();
        assertThat(decider.partitions()).allMatch(state -> state.leader() == NONE && state.hasReplica(3));
        assertThat(new PartitionExplanation(decider.image(), decider.partition("orders", 0), decider.context())
                        .reply()
                        .toString())
                .contains("broker 1 runs no application");
    }

    @Test
    void aDurableResourceThatPlainNodesLeadIsReportedOnceAnApplicationRegisters() {
        join(1, IDLE);
        create("early", 6, 1, StateKind.STATE_DURABLE);
        create("stateless", 6, 1, StateKind.STATE_NONE);
        assertThat(DataProblems.leadersWithoutApplication(decider.image())).isEmpty();

        join(2, ALL);
        assertThat(DataProblems.leadersWithoutApplication(decider.image()))
                .contains("Partitions of early are not served", "led by broker 1", "muster resources delete early");

        decider.release("early");
        decider.run(new DeleteResource(
                DeleteResourceRequest.newBuilder().setName("early").build()));
        create("early", 6, 1, StateKind.STATE_DURABLE);
        decider.settle();
        assertThat(decider.leaders(2)).isEqualTo(12);
        assertThat(DataProblems.leadersWithoutApplication(decider.image())).isEmpty();
    }

    @Test
    void aCanaryRunsItsNewResourceAloneAndNobodyTakesItAfterTheRollback() {
        join(1, only("orders"));
        join(2, only("orders"));
        create("orders", 12, 2, StateKind.STATE_NONE);
        join(3, only("orders", "daily"));
        create("daily", 1, 2, StateKind.STATE_NONE);
        assertThat(decider.partition("daily", 0).leader()).isEqualTo(3);
        decider.settle();
        assertThat(decider.partition("daily", 0).replicas()).containsExactly(3);

        kill(3);
        join(3, only("orders"));
        settleAfterTheReplacementDelay();
        assertThat(decider.partition("daily", 0).leader()).isEqualTo(NONE);

        join(4, only("daily"));
        join(5, ALL);
        decider.settle();
        assertThat(decider.partition("daily", 0).replicas()).containsExactlyInAnyOrder(4, 5);
        assertThat(decider.replicas(4)).isOne();
    }

    @ParameterizedTest
    @EnumSource(
            value = StateKind.class,
            names = {"STATE_NONE", "STATE_DURABLE"})
    void aResourceCreatedBeforeItsCodeIsDeployedStartsOnTheFirstBrokerThatHandlesIt(StateKind state) {
        join(1, only("orders"));
        join(2, only("orders"));
        create("daily", 4, 1, state);
        decider.balance();
        assertThat(decider.partitions()).allMatch(partition -> partition.leader() == NONE);

        kill(2);
        join(2, only("orders", "daily"));

        assertThat(decider.leaders(2)).isEqualTo(4);
    }

    @Test
    void theOnlyCopyStaysOnABrokerThatRestartsWithoutItsApplication() {
        decider.join(registration(1, ALL).setDataId("disk").build());
        join(2, IDLE);
        create("store", 4, 1, StateKind.STATE_DURABLE);
        decider.settle();

        kill(1);
        join(1, IDLE);
        settleAfterTheReplacementDelay();
        join(3, ALL);
        settleAfterTheReplacementDelay();

        assertThat(decider.partitions()).allSatisfy(state -> {
            assertThat(state.replicas()).containsExactly(1);
            assertThat(state.leader()).isEqualTo(NONE);
        });
    }

    /** As in an upgrade of a program that has never named the resource. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void everyCopyStaysWhileOneBrokerAfterAnotherStopsHandlingIt(int replicas) {
        List<Integer> ids = List.of(1, 2, 3);
        ids.forEach(id -> decider.join(registration(id, ALL).setDataId("disk").build()));
        create("store", 6, replicas, StateKind.STATE_DURABLE);
        decider.settle();

        for (int id : ids) {
            kill(id);
            decider.join(registration(id, only("orders")).setDataId("disk").build());
            settleAfterTheReplacementDelay();
        }
        assertThat(decider.partitions()).allSatisfy(state -> {
            assertThat(state.replicas()).hasSize(replicas);
            assertThat(state.leader()).isEqualTo(NONE);
        });

        for (int id : ids) {
            kill(id);
            decider.join(registration(id, ALL).setDataId("disk").build());
            settleAfterTheReplacementDelay();
        }
        assertThat(decider.partitions()).allSatisfy(state -> {
            assertThat(state.leader()).isNotEqualTo(NONE);
            assertThat(state.readyBrokers()).hasSize(replicas);
        });
    }

    /** As after an upgrade: the idle broker has been elected, and the only real copy is on a broker that is down. */
    @Test
    void aRealCopyIsNotReplacedFromAnIdleLeader() {
        decider.join(Decider.record(1));
        join(2, ALL);
        create("store", 4, 2, StateKind.STATE_DURABLE);
        decider.settle();
        kill(2);
        decider.storeWorkload(1, IDLE.toRecord());
        join(3, ALL);
        settleAfterTheReplacementDelay();
        assertThat(decider.partitions())
                .allSatisfy(state -> assertThat(state.replicas()).containsExactlyInAnyOrder(1, 2));

        join(2, ALL);
        decider.settle();
        assertThat(decider.partitions())
                .allSatisfy(state -> assertThat(state.replicas()).containsExactlyInAnyOrder(2, 3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatMissesTheWritesIsNotElectedWhenItsBrokerGetsTheApplication(boolean balances) {
        join(1, ALL);
        decider.join(registration(2, ALL).setDataId("disk").build());
        kill(2);
        join(2, IDLE);
        create("store", 1, 2, StateKind.STATE_DURABLE);
        if (balances) {
            decider.balance();
            assertThat(decider.partition("store", 0).readyBrokers()).containsExactly(1);
        }

        kill(1);
        kill(2);
        decider.join(registration(2, ALL).setDataId("disk").build());
        decider.settle();

        assertThat(decider.partition("store", 0).leader()).isEqualTo(NONE);
    }

    @Test
    void aBrokerMayStopToGetTheCodeOfAResourceThatNobodyHandlesYet() {
        join(1, only("orders"));
        join(2, only("orders"));
        create("daily", 4, 1, StateKind.STATE_NONE);
        decider.settle();

        assertThat(new StopCheck(decider.image(), Voters.NONE, Set.of(1), decider.context()).reasons())
                .isEmpty();
    }

    @Test
    void theLastBrokerOfALeftoverResourceNamesItsDeletion() {
        join(1, only("orders", "mail"));
        join(2, only("orders"));
        create("mail", 1, 1, StateKind.STATE_NONE);
        decider.settle();

        assertThat(new StopCheck(decider.image(), Voters.NONE, Set.of(1), decider.context()).reasons())
                .singleElement()
                .asString()
                .contains(
                        "mail/0 would have no leader",
                        "handles(\"mail\", ...) with all its resources, or handlesAll()",
                        "'muster resources delete mail'");
    }

    @Test
    void aBrokenBrokerBlocksOnlyTheStopOfBrokersThatCouldServeItsResource() {
        join(1, ALL);
        join(2, ALL);
        join(3, only("other"));
        create("orders", 2, 2, StateKind.STATE_NONE);
        decider.settle();
        NeverServed orders = NeverServed.newBuilder()
                .setResourceId(decider.partition("orders", 0).resource().id())
                .setResource("orders")
                .setStage(NeverServed.Stage.FAILED_AGAIN)
                .build();
        Evidence evidence = new Evidence() {
            @Override
            public boolean isResponding(int broker) {
                return true;
            }

            @Override
            public boolean confirmsCopy(PartitionState partition, int broker) {
                return true;
            }

            @Override
            public List<NeverServed> neverServed(int broker) {
                return broker == 1 ? List.of(orders) : List.of();
            }
        };
        decider.reports(evidence, CopyReports.ASSUMED);
        IntPredicate mayStop =
                id -> new StopCheck(decider.image(), Voters.NONE, Set.of(id), decider.context()).count() == 0;
        assertThat(IntStream.of(1, 2, 3).filter(mayStop)).containsExactly(1, 3);

        decider.run(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("orders")
                .setPaused(true)
                .build()));
        decider.settle();
        assertThat(IntStream.of(1, 2, 3).filter(mayStop)).containsExactly(1, 2, 3);
    }

    @Test
    void theRetryOfAnAvoidedBrokerWaitsForItsMoveLimit() {
        join(1, ALL);
        create("orders", 1, 1, StateKind.STATE_NONE);
        create("store", 2, 1, StateKind.STATE_DURABLE);
        decider.settle();
        join(2, ALL);
        decider.limits(100, 1);
        decider.balance();
        assertThat(decider.partitions()).filteredOn(PartitionState::isMoving).hasSize(1);
        Map<Integer, Integer> retry = Map.of(decider.partition("orders", 0).slot(), 2);
        Map<Integer, RecentFailures.Trust> avoided = Map.of(2, RecentFailures.Trust.AVOIDED);
        decider.reports(
                Evidence.assuming(
                        new RecentFailures(1, Map.of(), avoided, Map.of(), Map.of(), Set.of(), Set.of(), retry)),
                CopyReports.ASSUMED);

        decider.balance();
        assertThat(decider.partition("orders", 0).hasReplica(2)).isFalse();

        decider.settle();
        assertThat(decider.partition("orders", 0).leader()).isEqualTo(2);
    }

    /** The broker led the partition when the retry was chosen, and the partition has followed its anchor since. */
    @Test
    void aRetryDoesNotTakeAPartitionFromItsAnchor() {
        join(1, ALL);
        create("orders", 1, 1, StateKind.STATE_NONE);
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("index")
                .setPartitions(1)
                .setReplicas(1)
                .setColocateWith("orders")
                .build()));
        decider.settle();
        join(2, ALL);
        Map<Integer, Integer> retry = Map.of(decider.partition("index", 0).slot(), 2);
        decider.reports(
                Evidence.assuming(
                        new RecentFailures(1, Map.of(), Map.of(), Map.of(), Map.of(), Set.of(), Set.of(), retry)),
                CopyReports.ASSUMED);

        decider.balance();

        assertThat(decider.partition("index", 0).hasReplica(2)).isFalse();
    }

    @Test
    void aDrainEndsAlthoughTheMinimumCountsAReplicaThatCannotCatchUp() {
        join(1, ALL);
        join(2, IDLE);
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("log")
                .setPartitions(1)
                .setReplicas(2)
                .setStateKind(StateKind.STATE_DURABLE)
                .setFailures(FailurePolicy.newBuilder().setReplicated(true).setMinReady(2))
                .build()));
        decider.settle();
        InstantBrokers brokers = new InstantBrokers(decider::image, decider::run);
        assertThat(brokers.work()).as("a forecast has nothing left to do").isFalse();
        join(3, ALL);
        join(4, ALL);

        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(1)
                .build()));
        for (int round = 0; round < 10; round++) {
            decider.settle();
            brokers.work();
        }

        assertThat(brokers.work()).as("the brokers are at rest").isFalse();
        assertThat(decider.partition("log", 0).replicas()).containsExactlyInAnyOrder(3, 4);
    }

    @Test
    void aDrainKeepsItsOnlyDestinationIfTheMinimumDoesNotNeedAnotherReplica() {
        join(1, ALL);
        join(2, only("orders"));
        create("store", 1, 2, StateKind.STATE_DURABLE);
        decider.settle();
        join(3, ALL);

        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(1)
                .build()));
        decider.balance();
        decider.balance();
        decider.settle();

        assertThat(decider.partition("store", 0).replicas()).containsExactlyInAnyOrder(2, 3);
    }

    @Test
    void aMoveToABrokerThatRestartsWithoutTheResourceIsCancelled() {
        join(1, ALL);
        create("store", 2, 1, StateKind.STATE_DURABLE);
        decider.settle();
        join(2, ALL);
        decider.balance();
        PartitionState moving = decider.partitions().stream()
                .filter(PartitionState::isMoving)
                .findAny()
                .orElseThrow();
        kill(2);
        join(2, IDLE);
        decider.agentsWork(Set.of(new ReplicaId(moving.slot(), 2)));
        decider.settle();

        assertThat(decider.replicas(2)).isZero();
        assertThat(decider.leaders(1)).isEqualTo(2);
    }

    @Test
    void smallResourcesShareAPoolOnlyIfTheSameBrokersHandleThem() {
        join(1, ALL);
        for (int i = 0; i < 20; i++) {
            create("job-" + i, 1, 1, StateKind.STATE_NONE);
        }
        join(2, only("job-7", "job-8"));
        decider.settle();

        assertThat(decider.image().partitionsOn(2).map(state -> state.resource().name()))
                .isNotEmpty()
                .isSubsetOf("job-7", "job-8");
        assertThat(decider.reloaded().broker(2).orElseThrow().workload()).isEqualTo(only("job-7", "job-8"));
    }
}
