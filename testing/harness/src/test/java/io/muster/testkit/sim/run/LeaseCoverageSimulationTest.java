package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.rounds.SimulationFailed;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Invariant 24 finds a broken rule of ADR 12 with each seed's own random mix. */
@Tag("simulator-4")
class LeaseCoverageSimulationTest {
    private static final int SEEDS = 200;

    /** If positive, runs that many seeds and prints all that catch the bug. */
    private static final int SURVEY = Integer.getInteger("muster.lease.survey", 0);

    static Stream<Arguments> bugs() {
        return Stream.of(
                bug("rule 4, restart", 1, () -> LeaseBugs.RESTART_FORGETS_PROMISES),
                bug("rule 5", 1, () -> LeaseBugs.MINORITY_COUNTS),
                bug("rule 6", 1, () -> LeaseBugs.LEASE_OUTLASTS_PROMISE),
                bug("rule 7", 3, () -> LeaseBugs.IGNORES_OFFSET),
                bug("rule 8", 13, LeaseBugs::countsReportsWithoutWithdrawal),
                bug("drift margin", 1, () -> LeaseBugs.NO_DRIFT_MARGIN),
                bug("all together", 1, LeaseBugs::all));
    }

    private static Arguments bug(String name, long knownSeed, Supplier<PlantedBugs> bug) {
        return Arguments.of(name, knownSeed, bug);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("bugs")
    void aRandomSeedCatches(String name, long knownSeed, Supplier<PlantedBugs> bug) {
        LongStream seeds =
                SURVEY > 0 ? LongStream.rangeClosed(1, SURVEY) : LongStream.range(knownSeed, knownSeed + SEEDS);
        List<Long> catching = seeds.filter(seed -> catches(seed, bug.get()))
                .limit(Math.max(1, SURVEY))
                .boxed()
                .toList();
        System.out.println(name + " is caught by the seeds " + catching);

        assertThat(catching).isNotEmpty();
        assertThat(new Simulation(catching.get(0), PlantedBugs.NONE).run(1).checks())
                .containsKey(24);
    }

    private static boolean catches(long seed, PlantedBugs bug) {
        try {
            new Simulation(seed, bug).run(1);
            return false;
        } catch (SimulationFailed failure) {
            return failure.what().contains("invariant 24");
        }
    }
}
