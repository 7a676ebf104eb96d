package io.muster.controller.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.balance.ReportLoads;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.LoadSteps;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.LoadReport;
import io.muster.rpc.v1.PartitionRefs;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    /** The leader of each partition says how heavy it is. */
    private void report(IntUnaryOperator load) {
        Resource resource = decider.image().resource("orders").orElseThrow();
        for (int p = 0; p < resource.partitions(); p++) {
            int leader = decider.image().partitionAt(resource.slotOf(p)).leader();
            long epoch = decider.image().broker(leader).orElseThrow().epoch();
            decider.run(new ReportLoads(leader, epoch, List.of(report(resource.id(), p, load.applyAsInt(p)))));
        }
    }

    private static LoadReport report(long resource, int partition, int load) {
        return LoadReport.newBuilder()
                .setLoad(load)
                .setPartitions(
                        PartitionRefs.newBuilder().setResourceId(resource).addPartitions(partition))
                .build();
    }

    private double[] loads() {
        MetadataImage image = decider.image();
        double[] loads = new double[BROKERS];
        for (PartitionGroup group : PartitionGroup.of(image)) {
            for (int i = 0; i < group.size(); i++) {
                PartitionState state = image.partitionAt(group.slot(i));
                for (int r = 0; r < state.replicaCount(); r++) {
                    loads[state.replica(r) - 1] += group.load(1);
                }
            }
        }
        return loads;
    }

    private double mostOverMean() {
        double[] loads = loads();
        return Arrays.stream(loads).max().orElseThrow()
                / Arrays.stream(loads).average().orElseThrow();
    }

    @Test
    void aFewHeavyPartitionsAreEvenedOutWithManyLightOnes() {
        create(60, 2);
        report(p -> LoadSteps.next(LoadSteps.NORMAL, 1300.0 / (p + 1)));
        assertThat(mostOverMean()).isGreaterThan(1.2);
        decider.settle();
        assertThat(mostOverMean()).isLessThan(1.03);
    }

    @Test
    void heavyPartitionsOfDifferentStepsDoNotStayTogether() {
        Resource resource = create(60, 1);
        int[] heavy = {1600, 800, 400, 200, 1600, 800};
        int[] loads = new int[60];
        int next = 0;
        for (int p = 0; p < loads.length; p++) {
            boolean isOnFirst = decider.image().partitionAt(resource.slotOf(p)).leader() == 1;
            loads[p] = isOnFirst && next < heavy.length ? heavy[next++] : LoadSteps.NORMAL;
        }
        report(p -> loads[p]);
        assertThat(loads()[0]).isEqualTo(60);
        decider.settle();
        assertThat(mostOverMean()).isLessThan(1.15);
    }

    @ParameterizedTest
    @CsvSource({"1, 6400", "2, 6400", "3, 6400", "1, 1600", "2, 1600", "3, 1600"})
    void theHottestPartitionsGetDifferentLeaders(int replicas, int hottest) {
        Resource resource = create(60, replicas);
        int[] loads = new int[60];
        int next = hottest;
        for (int p = 0; p < loads.length; p++) {
            boolean isHot = decider.image().partitionAt(resource.slotOf(p)).leader() == 1 && next > LoadSteps.NORMAL;
            loads[p] = isHot ? next : LoadSteps.NORMAL;
            next /= isHot ? 2 : 1;
        }
        report(p -> loads[p]);
        decider.settle();

        int[] led = new int[BROKERS];
        decider.partitions().forEach(state -> led[state.leader() - 1] += loads[state.partition()]);
        int best = Math.max(hottest, Arrays.stream(led).sum() / BROKERS);
        assertThat(Arrays.stream(led).max().orElseThrow()).isLessThanOrEqualTo(best * 5 / 4);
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
        decider.run(new DeleteResource(
                DeleteResourceRequest.newBuilder().setName("orders").build()));
        create(10, 1);
        assertThat(decider.image().sets().loads().isEmpty()).isTrue();
    }
}
