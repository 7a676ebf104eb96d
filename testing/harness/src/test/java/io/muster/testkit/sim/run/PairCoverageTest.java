package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.rounds.Mix;
import io.muster.testkit.sim.rounds.OperatorCommand;
import io.muster.testkit.sim.rounds.PairCoverage;
import io.muster.testkit.sim.rounds.PairCoverage.Pair;
import io.muster.testkit.sim.rounds.SimPlan;
import io.muster.testkit.sim.work.SimFeature;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PairCoverageTest {
    @Test
    void aPairMeetsOnlyWithinOneRun() {
        PairCoverage pairs = PairCoverage.NONE
                .with(Set.of(SimFeature.RACKS, FaultKind.RESTORE))
                .with(Set.of(FaultKind.RESTORE, OperatorCommand.DELETE));
        assertThat(pairs.neverMet())
                .hasSize(pairs.possible() - 2)
                .contains(new Pair("feature racks", "command delete"))
                .doesNotContain(new Pair("feature racks", "fault restore"))
                .doesNotContainAnyElementsOf(pairs.impossible().keySet());
        StringWriter out = new StringWriter();
        pairs.print(new PrintWriter(out));
        assertThat(out.toString()).contains("feature durable + feature replicated", "have the same roles");
    }

    @Test
    void whatIsEnabledWithoutAnEffectDoesNotCount() {
        Mix mix = Mix.of(
                Set.of(SimFeature.RACKS, SimFeature.ORPHANS),
                Set.of(FaultKind.RESET, FaultKind.MISSING_PARTITION),
                Set.of(OperatorCommand.PAUSE_BALANCE, OperatorCommand.FINALIZE_LEVEL));
        SimPlan plan = new SimPlan(new ClusterShape(1, 3, 3, true, 0, 300_000), mix, 2000, 2000);
        assertThat(new Simulation(plan, PlantedBugs.NONE, null, null)
                        .run(Duration.ofSeconds(20), () -> true)
                        .occurred())
                .contains(SimFeature.RACKS, FaultKind.RESET, OperatorCommand.PAUSE_BALANCE)
                .doesNotContain(SimFeature.ORPHANS, FaultKind.MISSING_PARTITION, OperatorCommand.FINALIZE_LEVEL);
    }
}
