package io.muster.testkit.sim.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.world.SimMachine;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * On a machine without a boot clock, a wall clock step can hide a suspend. No lease can detect that (docs/ownership.md), so the
 * simulator must not combine the two faults.
 */
class GrayFaultsTest {
    private final SimCluster cluster = new SimCluster(new ClusterShape(1, 1, 1, true, 500, 300_000), PlantedBugs.NONE);
    private final SplittableRandom random = new SplittableRandom(1);
    private final GrayFaults faults =
            new GrayFaults(cluster, random, new Victims(cluster, random), new FaultRound(cluster.queue(), random));
    private final SimMachine machine = cluster.node(1).machine();

    @BeforeEach
    void startTheOnlyMachine() {
        cluster.runFor(5_000_000_000L);
        assertThat(cluster.nodes()).hasSize(1);
        assertThat(machine.tellsBootTime()).isFalse();
    }

    @Test
    void machineWithASteppedClockIsNotSuspended() {
        assertThat(faults.stepWallClock()).isTrue();
        assertThat(faults.suspend()).isFalse();
        assertThat(machine.clock().isAsleep()).isFalse();
    }

    @Test
    void clockOfASuspendedMachineIsNotStepped() {
        assertThat(faults.suspend()).isTrue();
        assertThat(faults.stepWallClock()).isFalse();
        assertThat(machine.wallOffMs()).isZero();
    }
}
