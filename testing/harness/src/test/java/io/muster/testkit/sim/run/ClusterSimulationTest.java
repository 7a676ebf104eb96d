package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.rounds.PairCoverage;
import io.muster.testkit.sim.rounds.SimPlan;
import io.muster.testkit.sim.rounds.Simulate;
import io.muster.testkit.sim.rounds.SimulationResult;
import io.muster.testkit.sim.rounds.SimulationSummary;
import io.muster.testkit.sim.work.DataEvent;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Fixed seeds, so every machine runs the same clusters. The soak selects new ones with {@code -Dmuster.simulation.first} and {@code
 * -Dmuster.simulation.seeds}.
 */
class ClusterSimulationTest {
    private static final int LAST_GATE_SEED = 12;
    private static final int LAST_FURTHER_SEED = 150;
    private static final int LAST_SEED = 300;
    private static final long FIRST_FURTHER_SEED = Long.getLong("muster.simulation.first", LAST_GATE_SEED + 1);
    private static final int FURTHER_SEEDS =
            Integer.getInteger("muster.simulation.seeds", LAST_FURTHER_SEED - LAST_GATE_SEED);
    private static final Duration EACH = Duration.ofMinutes(6);
    private static final int THREADS = 2;
    private static final int MOST_EXTRA_RUNS = 100;

    @Test
    void everyInvariantHoldsInAShortRun() {
        assertThat(new Simulation(1, PlantedBugs.NONE).run(2).faults()).isNotEmpty();
    }

    @Test
    @Tag("gate")
    void everyInvariantHoldsUnderManyFaults() {
        SimulationSummary summary = simulate(1, LAST_GATE_SEED);
        assertThat(summary.failures()).isEmpty();
        assertEveryInvariantWasTested(summary);
    }

    @Test
    @Tag("simulator-1")
    void furtherSeedsPass() {
        coverPairsExcept(assertReleasable(FIRST_FURTHER_SEED, FURTHER_SEEDS).pairs());
    }

    @Test
    @Tag("simulator-2")
    void theLastSeedsPass() {
        assertReleasable(LAST_FURTHER_SEED + 1, LAST_SEED - LAST_FURTHER_SEED);
    }

    @Test
    @Tag("simulator-3")
    void everyKindOfFaultTakesEffectWhenItIsRequired() {
        coverFaultsExcept(Set.of());
    }

    private static SimulationSummary assertReleasable(long firstSeed, int seeds) {
        SimulationSummary summary = simulate(firstSeed, seeds);
        assertThat(summary.failures()).isEmpty();
        assertEveryInvariantWasTested(summary);
        coverFaultsExcept(summary.faults().keySet());
        return summary;
    }

    private static SimulationSummary simulate(long firstSeed, int seeds) {
        SimulationSummary summary = new Simulate(firstSeed, seeds, EACH, THREADS, Simulation::of)
                .run(() -> true, () -> true, Simulate.Progress.NONE, null);
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        summary.print(out);
        out.flush();

        assertThat(summary.seeds()).isEqualTo(seeds);
        assertThat(summary.simulatedHours())
                .isGreaterThanOrEqualTo((seeds - summary.failures().size()) * 0.1);
        return summary;
    }

    /** Enables the missing kinds in further runs until each has taken effect, so that coverage does not depend on what the seeds draw. */
    private static void coverFaultsExcept(Set<FaultKind> covered) {
        Set<FaultKind> missing = EnumSet.allOf(FaultKind.class);
        missing.removeAll(covered);
        for (long seed = 1; seed <= MOST_EXTRA_RUNS && !missing.isEmpty(); seed++) {
            missing.removeAll(runWith(seed, missing).faults().keySet());
        }
        assertThat(missing).as("faults that never take effect").isEmpty();
    }

    /** The same for pairs, of which a rare one can miss all seeds by chance. */
    private static void coverPairsExcept(PairCoverage covered) {
        PairCoverage pairs = covered;
        for (long seed = 1; seed <= MOST_EXTRA_RUNS && !pairs.neverMet().isEmpty(); seed++) {
            PairCoverage.Pair pair = pairs.neverMet().get(0);
            Set<FaultKind> faults = EnumSet.allOf(FaultKind.class);
            faults.removeIf(kind -> !List.of(pair.first(), pair.second()).contains(PairCoverage.label(kind)));
            pairs = pairs.with(runWith(seed, faults).occurred());
        }
        assertThat(pairs.neverMet()).as("pairs that never meet").isEmpty();
    }

    private static SimulationResult runWith(long seed, Set<FaultKind> faults) {
        System.out.println("seed " + seed + " with " + faults);
        return new Simulation(SimPlan.withFaults(seed, faults), PlantedBugs.NONE, null, null).run(EACH, () -> true);
    }

    private static void assertEveryInvariantWasTested(SimulationSummary summary) {
        assertThat(summary.faultCount()).isGreaterThanOrEqualTo(summary.seeds() * 48L);
        assertThat(summary.checks().keySet())
                .as("every invariant was checked")
                .containsExactly(
                        1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 26, 27,
                        28, 29);
        assertThat(summary.data().keySet()).as("the runs had data to lose").contains(DataEvent.values());
    }

    @ParameterizedTest
    @ValueSource(longs = {7, 8, 9, 10})
    @Tag("simulator-3")
    void theSameSeedIsTheSameRunEventForEvent(long seed) {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        SimulationResult once = new Simulation(seed, PlantedBugs.NONE, first::add).run(4);
        SimulationResult again = new Simulation(seed, PlantedBugs.NONE, second::add).run(4);

        assertThat(again).isEqualTo(once);
        assertThat(again.hash()).isEqualTo(once.hash());
        assertThat(second.hashCode()).isEqualTo(first.hashCode());
        assertThat(new Simulation(seed + 1, PlantedBugs.NONE).run(4).hash()).isNotEqualTo(once.hash());
    }

    /** Or a replay command would replay something else: immutable sets iterate in another order in each process. */
    @ParameterizedTest
    @ValueSource(longs = {266, 12})
    @Tag("simulator-3")
    void theSameSeedIsTheSameRunInAnotherProcess(long seed) throws Exception {
        long here = HashOfSeed.hash(seed, 8);

        assertThat(HashOfSeed.hashElsewhere(seed, 8)).isEqualTo(here);
        assertThat(HashOfSeed.hashElsewhere(seed, 8)).isEqualTo(here);
    }
}
