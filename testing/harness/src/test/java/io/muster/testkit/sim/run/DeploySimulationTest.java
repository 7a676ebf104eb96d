package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.placement.election.Dormancy;
import io.muster.controller.placement.rules.Rollout;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.rounds.Mix;
import io.muster.testkit.sim.rounds.OperatorCommand;
import io.muster.testkit.sim.rounds.SimPlan;
import io.muster.testkit.sim.work.SimFeature;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A deploy in every round, beside crashes and drains. The full mix has one in few runs. */
@Tag("simulator-4")
class DeploySimulationTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
    void deploysKeepEveryInvariant(long seed) {
        Mix mix = Mix.of(
                Set.of(SimFeature.DURABLE, SimFeature.REPLICATED, SimFeature.RACKS),
                Set.of(FaultKind.DEPLOY, seed % 2 == 0 ? FaultKind.KILL : FaultKind.PREPARE_FAILS),
                Set.of(OperatorCommand.DRAIN, OperatorCommand.MOVE));
        SimPlan plan = new SimPlan(new ClusterShape(seed, 3, 5, false, 500, 300_000), mix, 6000, 10_000);
        Simulation simulation = new Simulation(plan, PlantedBugs.NONE, null, null);
        AtomicBoolean rolledOut = new AtomicBoolean();
        simulation.observe(applied ->
                rolledOut.compareAndSet(false, Rollout.of(applied.after()).isActive()));

        simulation.run(3);

        assertThat(rolledOut).isTrue();
    }

    @Test
    void deploysThatRemoveAJobKeepEveryInvariant() {
        AtomicBoolean wasDormant = new AtomicBoolean();
        for (long seed = 1; seed <= 8; seed++) {
            Mix mix = Mix.of(
                    Set.of(SimFeature.OPTIONAL_SINGLETONS, SimFeature.CHECKPOINTS),
                    Set.of(FaultKind.DEPLOY, FaultKind.KILL),
                    Set.of(OperatorCommand.DRAIN, OperatorCommand.MOVE));
            SimPlan plan = new SimPlan(new ClusterShape(seed, 3, 3, true, 500, 10_000), mix, 6000, 5000);
            Simulation simulation = new Simulation(plan, PlantedBugs.NONE, null, null);
            simulation.observe(applied -> wasDormant.compareAndSet(
                    false, !Dormancy.partitions(applied.after()).isEmpty()));

            simulation.run(3);
        }

        assertThat(wasDormant).isTrue();
    }
}
