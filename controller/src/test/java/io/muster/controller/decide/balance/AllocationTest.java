package io.muster.controller.decide.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.Settings;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.decide.operation.OperationProgress;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.operation.SetTraits;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.explain.PartitionExplanation;
import io.muster.controller.forecast.Forecast;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.MovePriority;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.FinalReplicas;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.PauseBalanceRequest;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetBrokerTraitsRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules that hold for every kind of move, and the reasons of waits. */
class AllocationTest {
    private final Decider decider = Decider.cluster(0);

    /** Brokers from 1 on, each with its rack as the tag {@code zone}. */
    private void join(String... racks) {
        for (String rack : racks) {
            int id = decider.image().brokerCount() + 1;
            decider.join(Decider.record(id, rack, 100, "i" + id).toBuilder()
                    .putTags("zone", rack)
                    .build());
        }
    }

    private void create(String name, int partitions, int replicas, String anchor) {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .setStateKind(StateKind.STATE_DURABLE)
                .setColocateWith(anchor)
                .build()));
        decider.settle();
    }

    private void alter(String name, UnaryOperator<AlterResourceRequest.Builder> change) {
        decider.run(AlterResource.of(
                change.apply(AlterResourceRequest.newBuilder().setName(name)).build()));
    }

    private void cordon(int id, boolean isCordoned) {
        decider.run(new SetCordon(SetBrokerCordonRequest.newBuilder()
                .setId(id)
                .setCordoned(isCordoned)
                .build()));
    }

    private void pauseBalance() {
        decider.run(new PauseBalance(
                PauseBalanceRequest.newBuilder().setDurationMs(3_600_000).build()));
    }

    private String movement(PartitionState state) {
        return new PartitionExplanation(decider.image(), decider.image().partitionAt(state.slot()), decider.context())
                .reply()
                .getMovement();
    }

    private void assertTwoRacks(String resource) {
        assertThat(decider.partitions())
                .filteredOn(state -> state.resource().name().equals(resource))
                .isNotEmpty()
                .allSatisfy(state -> assertThat(Arrays.stream(state.replicas())
                                .mapToObj(id -> decider.broker(id).rack()))
                        .containsExactlyInAnyOrder("a", "b"));
    }

    private long mostCopiesToOneBroker() {
        return IntStream.rangeClosed(1, decider.image().brokerCount())
                .mapToLong(id -> decider.image()
                        .partitionsOn(id)
                        .filter(state -> state.isAdding(id))
                        .count())
                .max()
                .orElseThrow();
    }

    @Test
    void aColocatedPartitionStaysInTwoRacksBesideACordonedBroker() {
        join("a", "a", "b", "b");
        create("orders", 48, 2, "");
        cordon(4, true);
        create("index", 48, 2, "orders");
        assertTwoRacks("index");

        decider.kill(3);
        join("b");
        decider.advance(Decider.DELAY_MS);
        decider.settle();
        assertTwoRacks("index");
    }

    @Test
    void aColocatedPartitionWithFewerReplicasTakesBrokersOfDifferentRacks() {
        join("a", "a", "b");
        create("orders", 24, 3, "");
        create("index", 24, 2, "orders");

        assertTwoRacks("index");
        IntStream.range(0, 24)
                .forEach(p -> assertThat(decider.partition("index", p).leader())
                        .isEqualTo(decider.partition("orders", p).leader()));
    }

    @Test
    void aColocatedPartitionDoesNotFollowIntoARackThatItsAnchorIsAboutToLeave() {
        join("a", "a");
        create("orders", 12, 2, "");
        pauseBalance();
        join("b", "b");
        create("index", 12, 2, "");
        assertTwoRacks("index");
        decider.advance(3_600_000);

        alter("index", request -> request.setColocateWith("orders"));
        decider.balance();

        assertThat(decider.partitions())
                .allSatisfy(state -> assertThat(Arrays.stream(FinalReplicas.of(state))
                                .mapToObj(id -> decider.broker(id).rack()))
                        .as("%s", state)
                        .containsExactlyInAnyOrder("a", "b"));
    }

    @Test
    void aReplicaThatLeavesACrowdedRackGoesToAnotherRack() {
        join("a", "a");
        create("orders", 12, 2, "");
        pauseBalance();
        join("a", "b");
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(1)
                .build()));
        decider.settle();

        assertThat(decider.replicas(1)).isZero();
        assertTwoRacks("orders");
    }

    @Test
    void aColocatedPartitionGrowsIntoAnotherRackWhileItsAnchorMoves() {
        join("a");
        create("index", 1, 1, "");
        join("a", "b", "b");
        create("orders", 1, 2, "");
        ReassignPartitionRequest.Builder anchor =
                ReassignPartitionRequest.newBuilder().setResource("orders");
        decider.run(new ReassignPartition(
                anchor.clone().addReplicas(2).addReplicas(3).build()));
        decider.settle();
        decider.run(new ReassignPartition(anchor.addReplicas(2).addReplicas(4).build()));
        cordon(4, true);

        alter("index", request -> request.setColocateWith("orders").setReplicas(2));
        decider.balance();

        assertThat(FinalReplicas.of(decider.partition("index", 0))).containsExactlyInAnyOrder(2, 3);
    }

    @Test
    void aReplacementObeysTheLimitForEachBroker() {
        join("a", "a");
        create("orders", 40, 1, "");
        join("a");
        decider.limits(100, 2);
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.REPLACE)
                .addBrokers(1)
                .setReplacement(3)
                .build()));
        decider.run(new AdvanceOperations());
        assertThat(mostCopiesToOneBroker()).isEqualTo(2);

        decider.settle();
        assertThat(List.of(decider.replicas(1), decider.replicas(3))).containsExactly(0, 20);
    }

    @Test
    void colocationObeysTheLimitForEachBroker() {
        join("a", "a", "a");
        create("orders", 60, 1, "");
        create("index", 60, 1, "");
        decider.limits(100, 2);
        pauseBalance();
        alter("index", request -> request.setColocateWith("orders"));
        decider.balance();
        assertThat(mostCopiesToOneBroker()).isBetween(1L, 2L);

        decider.settle();
        IntStream.range(0, 60)
                .forEach(p -> assertThat(decider.partition("index", p).replicas())
                        .isEqualTo(decider.partition("orders", p).replicas()));
    }

    @Test
    void colocatedPartitionsAreRepairedInStepWithTheirAnchors() {
        join("a", "a", "a", "a");
        create("orders", 40, 2, "");
        create("index", 40, 2, "orders");
        decider.limits(100, 2);
        decider.kill(1);
        decider.advance(Decider.DELAY_MS);
        for (int round = 0; round < 6; round++) {
            decider.balance();
            decider.agentsWork();
        }

        Map<String, Long> left = decider.image()
                .partitionsOn(1)
                .collect(Collectors.groupingBy(state -> state.resource().name(), Collectors.counting()));
        assertThat(left.getOrDefault("index", 0L) - left.getOrDefault("orders", 0L))
                .isBetween(0L, 2L);
    }

    @Test
    void policiesApplyWhileBalancingIsPausedAndEvennessDoesNot() {
        join("a", "b");
        create("orders", 12, 1, "");
        create("backup", 12, 1, "");
        pauseBalance();
        alter("backup", request -> request.setApartFrom("orders"));
        alter(
                "orders",
                request -> request.setRequiredTags(
                        AlterResourceRequest.Tags.newBuilder().putTags("zone", "a")));
        decider.settle();
        assertThat(decider.partitions())
                .allMatch(state -> state.hasReplica(state.resource().name().equals("orders") ? 1 : 2));

        join("a");
        decider.settle();
        assertThat(decider.replicas(3)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aMoveToCordonedBrokersEnds(int replicas) {
        join("a", "a", "a", "a", "a", "a");
        create("orders", 1, replicas, "");
        PartitionState before = decider.partition("orders", 0);
        List<Integer> others = IntStream.rangeClosed(1, 6)
                .filter(id -> !before.hasReplica(id))
                .limit(replicas)
                .boxed()
                .toList();
        decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource("orders")
                .addAllReplicas(others)
                .build()));
        others.forEach(id -> cordon(id, true));
        decider.settle();

        assertThat(decider.partition("orders", 0).replicas())
                .containsExactly(others.stream().mapToInt(id -> id).toArray());
        assertThat(decider.partition("orders", 0).leader()).isIn(others);
    }

    @Test
    void aRepairThatOnlyAnAvoidedBrokerCanTakeNamesTheLimitOfThatBroker() {
        join("a", "a", "a");
        create("orders", 12, 2, "");
        decider.limits(100, 1);
        PartitionState state = decider.partitions().stream()
                .filter(each -> !each.hasReplica(3))
                .findFirst()
                .orElseThrow();
        PartitionState other = decider.partitions().stream()
                .filter(each -> !each.hasReplica(3) && each.slot() != state.slot())
                .findFirst()
                .orElseThrow();
        decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource("orders")
                .setPartition(other.partition())
                .addAllReplicas(List.of(2, 3))
                .build()));
        RecentFailures failures = new RecentFailures(
                1,
                Map.of(new ReplicaId(other.slot(), 3), RecentFailures.Stall.WAIT),
                Map.of(3, RecentFailures.Trust.AVOIDED),
                Map.of(),
                Map.of(),
                Set.of(),
                Set.of(),
                Map.of());
        decider.reports(Evidence.assuming(failures), CopyReports.ASSUMED);
        decider.kill(1);
        decider.advance(Decider.DELAY_MS);

        assertThat(movement(state)).contains("moves.per.broker.max");
    }

    @Test
    void aMoveOffACordonedBrokerCountsAgainstTheLimitOfDrains() {
        join("a", "a", "a");
        create("orders", 6, 1, "");
        decider.limits(100, 1);
        cordon(1, true);
        List<PartitionState> held = decider.image().partitionsOn(1).toList();
        MoveBudget budget = new MoveBudget(
                decider.image(),
                decider.context().brokers(decider.image()),
                decider.context().limits());
        budget.planFor(MovePriority.BALANCE);
        assertThat(budget.take(held.get(0), new int[] {1}, new int[] {2})).isTrue();

        budget.planFor(MovePriority.DRAIN);

        assertThat(budget.take(held.get(1), new int[] {1}, new int[] {3})).isFalse();
    }

    @Test
    void aFollowerThatOftenLagsMakesNoMoveARepairWhileItIsReady() {
        join("a", "a", "a");
        create("orders", 1, 2, "");
        PartitionState state = decider.partition("orders", 0);
        int follower = state.replica(1);
        Map<ReplicaId, RecentFailures.Stall> stalls =
                Map.of(new ReplicaId(state.slot(), follower), RecentFailures.Stall.REPLACE);
        decider.reports(
                Evidence.assuming(
                        new RecentFailures(1, stalls, Map.of(), Map.of(), Map.of(), Set.of(), Set.of(), Map.of())),
                CopyReports.ASSUMED);
        BrokerIndex brokers = decider.context().brokers(decider.image());

        assertThat(MovePriority.of(state, brokers)).isEqualTo(MovePriority.BALANCE);
        assertThat(MovePriority.of(state.edit().removing(follower, true).build(), brokers))
                .isEqualTo(MovePriority.REPAIR);
    }

    @Test
    void aLostReplicaNamesWhatItsReplacementWaitsFor() {
        join("a", "a", "a");
        create("orders", 12, 2, "");
        PartitionState state = decider.partition("orders", 0);
        int lost = state.replica(1);
        decider.kill(lost);
        assertThat(movement(state))
                .startsWith("Its replica on broker " + lost + " needs to be replaced")
                .contains("replacement delay of 300 s");

        decider.advance(Decider.DELAY_MS);
        assertThat(movement(state)).endsWith("its move is queued.");
        decider.limits(2, Integer.MAX_VALUE);
        assertThat(movement(state)).as("before the next round").contains("moves.in.flight.max");
        decider.hold(new FencingHold("3 of 5 brokers", Set.of(), Set.of(), true));
        assertThat(movement(state)).contains("fencing hold", "3 of 5 brokers");
    }

    @Test
    void aDrainNamesTheHold() {
        join("a", "a", "a");
        create("orders", 12, 2, "");
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(1)
                .build()));
        decider.hold(new FencingHold("3 of 5 brokers", Set.of(), Set.of(), true));
        decider.settle();

        OperationRecord drain = decider.image().operations().openOn(1).orElseThrow();
        assertThat(OperationProgress.of(decider.image(), drain, decider.context())
                        .getWaitsFor())
                .contains("fencing hold");
    }

    @Test
    void theLostReplicaThatHasADestinationIsReplaced() {
        join("a", "a", "b", "b");
        create("orders", 24, 3, "");
        decider.kill(2);
        decider.kill(4);
        decider.advance(Decider.DELAY_MS);
        decider.settle();

        assertThat(decider.partitions()).allMatch(state -> state.isReady(1) && state.isReady(3));
    }

    @Test
    void theFirstElectionOfAPartitionIsNotUnclean() {
        join("a", "a");
        decider.pieceBytes(40);
        Command<?> rest = decider.runOnePiece(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(60)
                .setReplicas(1)
                .setStateKind(StateKind.STATE_DURABLE)
                .setFailures(FailurePolicy.newBuilder().setUncleanElection(true))
                .build()));
        decider.kill(1);
        decider.run(Objects.requireNonNull(rest));
        List<Integer> neverLed = decider.partitions().stream()
                .filter(state -> state.leaderEpoch() == 0)
                .map(PartitionState::slot)
                .toList();
        decider.advance(Decider.DELAY_MS);
        decider.balance();
        decider.balance();

        assertThat(neverLed)
                .isNotEmpty()
                .allMatch(slot -> decider.image().partitionAt(slot).leader() == 2);
        assertThat(decider.since(0).stream()
                        .flatMap(batch -> batch.getRecordsList().stream())
                        .flatMap(record -> record.getUncleanElection().getSlotsList().stream())
                        .toList())
                .doesNotContainAnyElementsOf(neverLed);
    }

    @Test
    void aPartitionThatWasAddedLaterIsRepairedToo() {
        join("a", "a", "a");
        decider.pieceBytes(40);
        create("orders", 12, 2, "");
        alter("orders", request -> request.setPartitions(30).setAcceptRemap(true));
        decider.settle();
        decider.kill(1);
        decider.advance(Decider.DELAY_MS);
        decider.settle();

        assertThat(decider.replicas(1)).isZero();
    }

    @Test
    void aForecastGivesAnAvoidedBrokerNoOptionalWork() {
        join("a", "a");
        create("orders", 12, 1, "");
        join("a");
        RecentFailures avoided = new RecentFailures(
                1, Map.of(), Map.of(3, RecentFailures.Trust.AVOIDED), Map.of(), Map.of(), Set.of(), Set.of(), Map.of());
        decider.reports(Evidence.assuming(avoided), CopyReports.ASSUMED);

        assertThat(Forecast.of(
                                decider.image(),
                                Voters.NONE,
                                decider.context(),
                                Settings.DEFAULTS,
                                ForecastRequest.getDefaultInstance(),
                                () -> false)
                        .getMoveCount())
                .isZero();
    }

    @Test
    void aMoveThatWaitsForTheLimitOfABrokerCountsForNoPreferredLeader() {
        Decider cluster = Decider.cluster(3);
        cluster.create("r", 5, 2);
        cluster.settle();
        assertThat(cluster.partitions()).map(state -> state.replica(0)).containsExactly(1, 3, 2, 1, 3);
        cluster.run(new SetTraits(SetBrokerTraitsRequest.newBuilder()
                .setTraits(BrokerTraitsRecord.newBuilder().setBrokerId(3).setCapacity(300))
                .build()));
        cluster.limits(100, 1);

        cluster.balance();
        cluster.balance();

        assertThat(cluster.partitions()).filteredOn(PartitionState::isMoving).hasSize(1);
        assertThat(cluster.partitions())
                .map(state -> state.replica(0))
                .as("the largest broker gives no leadership away")
                .containsExactly(1, 3, 2, 1, 3);
    }
}
