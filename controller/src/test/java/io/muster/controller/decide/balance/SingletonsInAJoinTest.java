package io.muster.controller.decide.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.Owners;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CreateResourceRequest;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** Each change of its leader restarts a singleton, so a join must not use it to fill a gap that other moves are about to fill. */
class SingletonsInAJoinTest {
    private static final int SEEDS = 100;

    /** What the other resources are like. */
    enum Others {
        IDLE,
        BUSY,
        SLOW_TO_MOVE,
        HEAVIER,
        WITH_STANDBYS
    }

    @ParameterizedTest
    @EnumSource(names = "HEAVIER", mode = Mode.EXCLUDE)
    @Tag("simulator-5")
    void besideResourcesOfItsWeightASingletonMovesAtMostOnce(Others others) {
        for (int seed = 0; seed < SEEDS; seed++) {
            Join join = join(others, new Random(seed));

            assertThat(join.leaders().values())
                    .as("seed %d", seed)
                    .allSatisfy(leaders -> assertThat(leaders).hasSizeLessThanOrEqualTo(2));
            assertThat(join.replicas().getMax() - join.replicas().getMin())
                    .as("seed %d", seed)
                    .isLessThanOrEqualTo(1);
        }
    }

    @Test
    void aSingletonDoesNotTakeTheRoomOfHeavierPartitionsThatHaveYetToArrive() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Join join = join(Others.HEAVIER, new Random(seed));

            assertThat(join.leaders().values())
                    .as("seed %d", seed)
                    .allSatisfy(leaders ->
                            assertThat(leaders.subList(0, leaders.size() - 1)).doesNotContain(join.newBroker()));
        }
    }

    @Test
    void idleSingletonsMoveRatherThanBusyOnes() {
        Decider decider = Decider.cluster(3);
        create(decider, "work", 12, 1, 100);
        IntStream.range(0, 3).forEach(i -> create(decider, "busy-" + i, 1, 1, 100));
        IntStream.range(0, 9).forEach(i -> create(decider, "idle-" + i, 1, 1, 100));
        decider.settle();
        decider.reports(
                busyButWilling(decider, state -> !state.resource().name().startsWith("idle")), CopyReports.ASSUMED);

        decider.join(Decider.record(4));
        decider.settle();

        assertThat(decider.image().partitionsOn(4).filter(SingletonsInAJoinTest::isSingleton))
                .hasSize(3)
                .allMatch(state -> state.resource().name().startsWith("idle"));
    }

    @Test
    void aLighterResourceDoesNotWaitForHeavyCopiesThatHang() {
        Decider decider = Decider.cluster(3);
        create(decider, "heavy", 60, 1, 200);
        create(decider, "light", 60, 1, 100);
        decider.settle();
        decider.limits(20, 2);
        decider.join(Decider.record(4));
        decider.join(Decider.record(5));

        boolean hasChanged = true;
        while (hasChanged) {
            hasChanged = decider.balance() > 0;
            hasChanged |= decider.agentsWork(decider.partitions().stream()
                    .filter(state -> state.resource().name().equals("heavy") && state.leader() == 1)
                    .flatMap(state -> Stream.of(new ReplicaId(state.slot(), 4), new ReplicaId(state.slot(), 5)))
                    .collect(Collectors.toSet()));
        }

        assertThat(decider.image().partitionsOn(5))
                .anyMatch(state -> state.resource().name().equals("light"));
    }

    /**
     * @param leaders the successive ones of each singleton
     * @param replicas of the brokers, in the end
     */
    private record Join(int newBroker, Map<String, List<Integer>> leaders, IntSummaryStatistics replicas) {}

    private static Join join(Others others, Random random) {
        int brokers = 3 + random.nextInt(4);
        Decider decider = Decider.cluster(brokers);
        for (int i = 1 + random.nextInt(6); i > 0; i--) {
            int replicas = others == Others.WITH_STANDBYS ? 2 : 1;
            create(decider, "work-" + i, 4 + random.nextInt(20), replicas, others == Others.HEAVIER ? 200 : 100);
        }
        for (int i = 1 + random.nextInt(8); i > 0; i--) {
            create(decider, "singleton-" + i, 1, 1, 100);
        }
        decider.settle();
        if (others == Others.BUSY) {
            decider.reports(busyButWilling(decider, state -> !isSingleton(state)), CopyReports.ASSUMED);
        } else if (others == Others.SLOW_TO_MOVE) {
            decider.limits(1 + random.nextInt(8), 1 + random.nextInt(3));
        }

        Map<String, List<Integer>> leaders = new TreeMap<>();
        record(decider, leaders);
        decider.onApplied(applied -> record(decider, leaders));
        decider.join(Decider.record(brokers + 1));
        decider.settle();

        return new Join(
                brokers + 1,
                leaders,
                IntStream.rangeClosed(1, brokers + 1).map(decider::replicas).summaryStatistics());
    }

    /** These partitions have long actions, and their owners agree to a hand-over. */
    private static Evidence busyButWilling(Decider decider, Predicate<PartitionState> isBusy) {
        Set<Integer> busy = decider.partitions().stream()
                .filter(isBusy)
                .map(PartitionState::slot)
                .collect(Collectors.toSet());
        return new Evidence() {
            @Override
            public boolean isResponding(int broker) {
                return true;
            }

            @Override
            public boolean confirmsCopy(PartitionState partition, int broker) {
                return true;
            }

            @Override
            public RecentFailures recentFailures() {
                return new RecentFailures(1, Map.of(), Map.of(), Map.of(), Map.of(), busy, Set.of(), Map.of());
            }

            @Override
            public Owners owners() {
                return new Owners() {
                    @Override
                    public Consent consent(PartitionState state) {
                        return Consent.GIVEN;
                    }
                };
            }
        };
    }

    private static void record(Decider decider, Map<String, List<Integer>> leaders) {
        for (PartitionState state : decider.partitions()) {
            if (isSingleton(state) && state.leader() != PartitionState.NONE) {
                List<Integer> seen = leaders.computeIfAbsent(state.resource().name(), name -> new ArrayList<>());
                if (seen.isEmpty() || seen.get(seen.size() - 1) != state.leader()) {
                    seen.add(state.leader());
                }
            }
        }
    }

    private static boolean isSingleton(PartitionState state) {
        return state.resource().partitions() == 1;
    }

    private static void create(Decider decider, String name, int partitions, int replicas, int weight) {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .setWeight(weight)
                .build()));
    }
}
