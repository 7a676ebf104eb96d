package io.muster.controller.placement.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.balance.ReportLoads;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.controller.explain.PartitionExplanation;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.LoadSteps;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.LoadReport;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.Arrays;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Partitions that applications call heavy or light. */
class LoadsTest {
    private static final int BROKERS = 5;

    private final Decider decider = Decider.cluster(BROKERS);

    private Resource create(int partitions, int replicas) {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(partitions)
                .setReplicas(replicas)
                .build()));
        return decider.image().resource("orders").orElseThrow();
    }

    private void report(IntUnaryOperator load) {
        decider.reportLoads(state -> load.applyAsInt(state.partition()));
    }

    /** The first partitions that broker 1 leads get these loads, and all others are normal. */
    private void reportOnFirst(int... loads) {
        PrimitiveIterator.OfInt next = Arrays.stream(loads).iterator();
        decider.reportLoads(state -> state.leader() == 1 && next.hasNext() ? next.nextInt() : LoadSteps.NORMAL);
    }

    private int loadOf(PartitionState state) {
        return decider.image().sets().loads().of(state.slot());
    }

    /** Of each unfenced broker, in normal partitions. */
    private double[] totals(BiPredicate<PartitionState, Integer> counts) {
        return decider.image()
                .brokerStream()
                .filter(Broker::isUnfenced)
                .mapToDouble(broker -> decider.partitions().stream()
                        .filter(state -> counts.test(state, broker.id()))
                        .mapToDouble(state -> loadOf(state) / 100.0)
                        .sum())
                .toArray();
    }

    private double[] led() {
        return totals((state, id) -> state.leader() == id);
    }

    private static double mostOverMean(double[] totals) {
        return Arrays.stream(totals).max().orElseThrow()
                / Arrays.stream(totals).average().orElseThrow();
    }

    private static LoadReport report(long resource, int partition, int load) {
        return LoadReport.newBuilder()
                .setLoad(load)
                .setPartitions(
                        PartitionRefs.newBuilder().setResourceId(resource).addPartitions(partition))
                .build();
    }

    private double mostOverMean() {
        return mostOverMean(totals(PartitionState::hasReplica));
    }

    @Test
    void aFewHeavyPartitionsAreEvenedOutWithManyLightOnes() {
        create(60, 2);
        report(p -> 1300 / (p + 1));
        assertThat(mostOverMean()).isGreaterThan(1.2);
        decider.settle();
        assertThat(mostOverMean()).isLessThan(1.1);
        assertThat(mostOverMean(led())).isLessThan(1.15);
    }

    @Test
    void heavyPartitionsOfDifferentStepsDoNotStayTogether() {
        create(60, 1);
        reportOnFirst(1600, 800, 400, 200, 1600, 800);
        assertThat(led()[0]).isEqualTo(60);
        decider.settle();
        assertThat(mostOverMean()).isLessThan(1.15);
    }

    @ParameterizedTest
    @CsvSource({"1, 6400", "2, 6400", "3, 6400", "1, 1600", "2, 1600", "3, 1600"})
    void theHottestPartitionsGetDifferentLeaders(int replicas, int hottest) {
        create(60, replicas);
        reportOnFirst(IntStream.iterate(hottest, load -> load > LoadSteps.NORMAL, load -> load / 2)
                .toArray());
        decider.settle();

        double best = Math.max(hottest / 100.0, Arrays.stream(led()).sum() / BROKERS);
        assertThat(Arrays.stream(led()).max().orElseThrow()).isLessThanOrEqualTo(best * 5 / 4);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void nothingMovesWhileTheTotalsAreWithinTheTolerance(int replicas) {
        create(60, replicas);
        reportOnFirst(200, 200, 200, 200, 200, 50, 50, 50, 50, 50, 25, 25);

        assertThat(led()).containsExactly(13, 12, 12, 12, 12);
        assertThat(decider.balance()).isZero();
        assertThat(new PartitionExplanation(decider.image(), decider.partition("orders", 0), decider.context())
                        .reply()
                        .getMovement())
                .isEqualTo("It does not move: that would not improve the balance of the reported load enough.");
    }

    @Test
    void theMostUsefulPartitionMoves() {
        create(60, 1);
        PrimitiveIterator.OfInt first = IntStream.of(200, 800).iterator();
        decider.reportLoads(
                state -> state.leader() == 1 && first.hasNext() ? first.nextInt() : state.leader() == 2 ? 25 : 100);

        assertThat(decider.balance()).isOne();
        decider.settle();
        assertThat(led()).containsExactly(12, 11, 12, 12, 12);
    }

    @Test
    void aChangeOfLeaderIsPreferredToACopyAndLasts() {
        create(60, 3);
        List<Set<Integer>> before = replicaSets();
        reportOnFirst(200, 200, 200, 200, 200, 200);
        decider.settle();

        assertThat(replicaSets()).isEqualTo(before);
        assertThat(mostOverMean(led())).isLessThan(1.15);
        assertThat(decider.partitions()).allMatch(state -> state.leader() == state.replica(0));
    }

    private List<Set<Integer>> replicaSets() {
        return decider.partitions().stream()
                .map(state -> Set.copyOf(state.replicaList()))
                .toList();
    }

    /** Any other broker would be even fuller with one of them, until it has passed on its light partitions. */
    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void twoLargePartitionsAreSeparatedAlthoughNoBrokerHasRoom(int movesMax) {
        create(100, 1);
        decider.limits(movesMax, movesMax);
        reportOnFirst(1600, 1600);
        decider.settle();

        assertThat(mostOverMean()).isLessThan(1.12);
    }

    @Test
    void aJoinedBrokerGetsItsShareOfAResourceWithoutReports() {
        create(60, 1);
        report(p -> 400);
        decider.create("jobs", 12, 1);
        decider.join(Decider.record(BROKERS + 1));
        decider.settle();

        assertThat(mostOverMean()).isLessThan(1.1);
        assertThat(decider.image()
                        .work(BROKERS + 1)
                        .replicasIn(decider.image().resource("jobs").orElseThrow()))
                .isEqualTo(2);
    }

    @Test
    void aResourceWithoutReportsStaysSpreadWhileAllBrokersAreReplaced() {
        create(100, 1);
        report(p -> p == 0 ? 200 : LoadSteps.NORMAL);
        decider.create("jobs", 10, 1);
        Resource jobs = decider.image().resource("jobs").orElseThrow();

        for (int id = 1; id <= BROKERS; id++) {
            decider.join(Decider.record(BROKERS + id));
            decider.settle();
            drain(id);

            assertThat(decider.image().brokers())
                    .allSatisfy(broker -> assertThat(
                                    decider.image().work(broker.id()).replicasIn(jobs))
                            .isLessThanOrEqualTo(3));
        }
    }

    /** The broker with one heavy partition fewer has room for all light ones. */
    @Test
    void aDrainKeepsAResourceWithoutReportsSpread() {
        create(99, 1);
        decider.create("jobs", 40, 1);
        Resource jobs = decider.image().resource("jobs").orElseThrow();
        decider.reportLoads(state -> state.resource().id() == jobs.id() ? LoadSteps.NORMAL : 800);

        drain(1);

        assertThat(IntStream.rangeClosed(2, BROKERS)
                        .map(id -> decider.image().work(id).replicasIn(jobs)))
                .containsOnly(10);
    }

    /** Twelve equal partitions cannot be even on five brokers, and each is a large one. */
    @Test
    void noiseMovesNoLargePartitionToABrokerWithOneFewer() {
        create(12, 1);
        decider.reportLoads(state -> decider.replicas(state.leader()) == 2 ? 84 : 100);

        assertThat(decider.balance()).isZero();
    }

    private void drain(int id) {
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(id)
                .build()));
        decider.settle();
    }

    @Test
    void neitherADrainNorANewResourceAddsToTheBrokerOfAHugePartition() {
        create(60, 1);
        reportOnFirst(6400);
        decider.settle();
        assertThat(decider.replicas(1)).isOne();
        decider.onApplied(
                applied -> assertThat(applied.after().work(1).replicas()).isOne());

        decider.create("jobs", 12, 1);
        drain(2);

        assertThat(decider.replicas(2)).isZero();
    }

    @Test
    void aNewOwnersAdjacentStepIsNotRecorded() {
        create(1, 1);
        List<Integer> recorded = IntStream.of(200, 218, 183, 238, 119, 109, 100)
                .mapToObj(load -> {
                    report(p -> load);
                    return decider.reloaded()
                            .sets()
                            .loads()
                            .of(decider.partition("orders", 0).slot());
                })
                .toList();

        assertThat(recorded).containsExactly(200, 200, 200, 238, 119, 119, 100);
    }

    /** {@link Decider#settle} fails if it does not end. */
    @Test
    @Tag("simulator-5")
    void balancingEndsWithAnyRacksCapacitiesAffinitiesAndLimits() {
        for (int seed = 1; seed <= 40; seed++) {
            Random random = new Random(seed);
            Decider cluster = Decider.cluster(0);
            int racks = random.nextInt(4);
            for (int id = 1; id <= 7; id++) {
                cluster.join(
                        Decider.record(id, racks == 0 ? "" : "r" + id % racks, 50 + 50 * random.nextInt(4), "i" + id));
            }
            for (int r = 0; r < 4; r++) {
                CreateResourceRequest.Builder request = CreateResourceRequest.newBuilder()
                        .setName("r" + r)
                        .setPartitions(12)
                        .setReplicas(r == 0 ? 3 : 1 + random.nextInt(3))
                        .setWeight(100 << random.nextInt(3));
                cluster.run(new CreateResource(request.setColocateWith(r == 1 ? "r0" : "")
                        .setApartFrom(r == 2 ? "r0" : "")
                        .build()));
            }
            cluster.limits(1 + random.nextInt(20), 1 + random.nextInt(4));
            for (int shift = 0; shift < 3; shift++) {
                cluster.reportLoads(state -> 3000 / (1 + random.nextInt(60)));
                assertThat(cluster.settle()).as("seed %d", seed).isLessThan(300);
                assertThat(cluster.image().sets().notPreferredCount()).isZero();
            }
        }
    }

    /** The places of a broker that died were given to others at once where it had none of the heavy partitions. */
    @Test
    void nothingMovesWhileADeadBrokerMayComeBack() {
        create(60, 2);
        report(p -> p < 2 ? 800 : LoadSteps.NORMAL);
        decider.settle();
        for (int id = 1; id <= BROKERS; id++) {
            int[] before = replicas();
            decider.fence(id, CauseKind.SESSION_TIMEOUT);
            decider.settle();
            assertThat(replicas()).isEqualTo(before);
            decider.join(Decider.record(id));
            decider.settle();
        }
    }

    private int[] replicas() {
        return IntStream.rangeClosed(1, BROKERS).map(decider::replicas).toArray();
    }

    @Test
    void whatIsNormalAgainMovesBackIntoTheNormalShares() {
        create(60, 2);
        report(p -> p < 5 ? 800 : LoadSteps.NORMAL);
        decider.settle();
        report(p -> LoadSteps.NORMAL);
        assertThat(decider.image().sets().loads().isEmpty()).isTrue();
        decider.settle();
        assertThat(mostOverMean()).isEqualTo(1);
    }

    @Test
    void onlyTheLeaderIsBelievedAndOnlySteps() {
        Resource resource = create(5, 1);
        long offset = decider.image().nextOffset();
        for (PartitionState state : decider.partitions()) {
            int other = state.leader() % BROKERS + 1;
            for (LoadReport report : List.of(
                    report(resource.id(), state.partition(), 800),
                    report(resource.id(), state.partition(), -800),
                    report(resource.id(), 5, 800),
                    report(resource.id(), -1, 800),
                    report(resource.id() + 1, 0, 800))) {
                int id = report.getLoad() == 800 ? other : state.leader();
                long epoch = decider.image().broker(id).orElseThrow().epoch();
                assertThat(decider.run(new ReportLoads(id, epoch, List.of(report))))
                        .isFalse();
            }
        }
        assertThat(decider.image().nextOffset()).isEqualTo(offset);
    }

    @Test
    void aDeletedPartitionLeavesNoLoadForTheNextInItsPlace() {
        create(10, 1);
        report(p -> 400);
        decider.release("orders");
        decider.run(new DeleteResource(
                DeleteResourceRequest.newBuilder().setName("orders").build()));
        create(10, 1);
        assertThat(decider.image().sets().loads().isEmpty()).isTrue();
    }
}
