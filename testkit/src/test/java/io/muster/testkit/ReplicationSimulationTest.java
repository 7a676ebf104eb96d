package io.muster.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.run.SimSetup;
import io.muster.testkit.sim.run.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Invariant 20 under random faults, with lost tails and empty disks. {@code -Dmuster.replication.seeds} sets the last seed of the suite {@code compute}. */
class ReplicationSimulationTest {
    private static final int GATE_SEEDS = 6;

    @Test
    @Tag("gate")
    void noAcknowledgedWriteIsLost() {
        simulate(1, GATE_SEEDS);
    }

    @Test
    @Tag("compute")
    void noAcknowledgedWriteIsLostForMoreSeeds() {
        List<SimulatedLogs> runs = simulate(GATE_SEEDS + 1, Integer.getInteger("muster.replication.seeds", 60));

        assertThat(runs).anyMatch(run -> run.orphansDropped > 0).anyMatch(run -> run.grantsToEligible > 0);
    }

    private static List<SimulatedLogs> simulate(int firstSeed, int lastSeed) {
        List<SimulatedLogs> runs = new ArrayList<>();
        for (int seed = firstSeed; seed <= lastSeed; seed++) {
            boolean withoutQuorum = seed % 3 == 0;
            SimSetup.Work work = new SimSetup.Work(
                    "log",
                    4,
                    3,
                    StateKind.STATE_DURABLE,
                    withoutQuorum ? OwnershipMode.TOKEN_FENCED : OwnershipMode.LEASED,
                    FailurePolicy.newBuilder()
                            .setReplicated(true)
                            .setServeWithoutQuorum(withoutQuorum)
                            .build());
            SimulatedLogs logs = new SimulatedLogs(true, true);
            new Simulation(seed, PlantedBugs.NONE, new SimSetup(() -> logs, 3 + seed % 4, List.of(work), true), null)
                    .run(10);
            assertThat(logs.acknowledgements).isGreaterThan(1000);
            runs.add(logs);
        }
        System.out.printf(
                Locale.ROOT,
                "%d acknowledgements, %d lost disks or tails, %d grants to eligible replicas, %d unclean elections, %d orphans dropped%n",
                runs.stream().mapToLong(run -> run.acknowledgements).sum(),
                runs.stream().mapToInt(run -> run.losses).sum(),
                runs.stream().mapToInt(run -> run.grantsToEligible).sum(),
                runs.stream().mapToInt(run -> run.uncleanElections).sum(),
                runs.stream().mapToInt(run -> run.orphansDropped).sum());
        assertThat(runs).anyMatch(run -> run.losses > 0);
        return runs;
    }

    @Test
    @Tag("gate")
    void aRehearsalCarriesAReplicatedWorkload() {
        long[] acknowledgements = {0};

        Rehearsal.of(() -> new SimulatedLogs(true, false), (broker, logs) -> logs.start(broker))
                .brokers(4)
                .partitions(3)
                .replicas(3)
                .replicated(2)
                .servedWithoutQuorum()
                .seeds(1, 2)
                .duration(Duration.ofMinutes(5))
                .checkWhenWhole((cluster, logs) -> acknowledgements[0] = logs.acknowledgements)
                .run();

        assertThat(acknowledgements[0]).isGreaterThan(100);
    }
}
