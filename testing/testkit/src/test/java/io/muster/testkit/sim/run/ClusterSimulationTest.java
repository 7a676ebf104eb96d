package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.work.DataEvent;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixed seeds, so every machine runs the same clusters. {@code -Dmuster.simulation.seeds} sets the last seed of the suite {@code simulator}. */
class ClusterSimulationTest {
    private static final int DEFAULT_TIER_SEEDS = 1;
    private static final int LAST_GATE_SEED = 31;
    private static final int LAST_SEED = Integer.getInteger("muster.simulation.seeds", 300);
    private static final Duration EACH = Duration.ofMinutes(6);
    private static final int THREADS = 2;

    @Test
    void everyInvariantHoldsForTheFirstSeed() {
        simulate(1, DEFAULT_TIER_SEEDS);
    }

    @Test
    @Tag("gate")
    void everyInvariantHoldsUnderManyFaults() {
        assertCoversEverything(simulate(DEFAULT_TIER_SEEDS + 1, LAST_GATE_SEED - DEFAULT_TIER_SEEDS));
    }

    @Test
    @Tag("simulator")
    void everyInvariantHoldsForMoreSeeds() {
        SimulationSummary summary = simulate(LAST_GATE_SEED + 1, LAST_SEED - LAST_GATE_SEED);
        assertCoversEverything(summary);
        assertThat(summary.pairs().neverMet()).isEmpty();
    }

    private static SimulationSummary simulate(int firstSeed, int seeds) {
        SimulationSummary summary =
                new Simulate(firstSeed, seeds, EACH, THREADS).run(() -> true, () -> true, Simulate.Progress.NONE, null);
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        summary.print(out);
        out.flush();

        assertThat(summary.failures()).isEmpty();
        assertThat(summary.seeds()).isEqualTo(seeds);
        assertThat(summary.simulatedHours()).isGreaterThanOrEqualTo(seeds * 0.1);
        return summary;
    }

    private static void assertCoversEverything(SimulationSummary summary) {
        assertThat(summary.faultCount()).isGreaterThanOrEqualTo(summary.seeds() * 48L);
        assertThat(summary.faults().keySet())
                .as("every kind of fault was tried")
                .contains(FaultKind.values());
        assertThat(summary.checks().keySet())
                .as("every invariant was checked")
                .containsExactly(
                        1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 26, 27);
        assertThat(summary.data().keySet()).as("the runs had data to lose").contains(DataEvent.values());
    }

    @ParameterizedTest
    @ValueSource(longs = {7, 8, 9, 10})
    @Tag("simulator")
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
    @Tag("simulator")
    void theSameSeedIsTheSameRunInAnotherProcess(long seed) throws Exception {
        long here = HashOfSeed.hash(seed, 8);

        assertThat(HashOfSeed.hashElsewhere(seed, 8)).isEqualTo(here);
        assertThat(HashOfSeed.hashElsewhere(seed, 8)).isEqualTo(here);
    }
}
