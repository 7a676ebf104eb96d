package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Ownership;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.JobRecord;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.work.SimFeature;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gaps in the quorum lose neither a part of a periodic run nor a last save, and the oracles would notice. */
@Tag("gate")
class LostWorkSimulationTest {
    private static final long MS = 1_000_000;
    private static final int VOTER = 1;

    /** Returns how many runs were saved as cut short. */
    private static int runThroughGaps(PlantedBugs bugs) {
        SimCluster cluster = new SimCluster(
                new ClusterShape(11, 1, 2, false, 500, 300_000), Set.of(SimFeature.CHECKPOINTS), bugs, null, null);
        AtomicInteger cutShort = new AtomicInteger();
        cluster.invariants()
                .observe(applied -> applied.batch().getRecordsList().stream()
                        .flatMap(record -> record.getCheckpoints().getValuesList().stream())
                        .flatMap(value -> JobRecord.parse(value.toStringUtf8()).stream())
                        .filter(JobRecord::isCutShort)
                        .forEach(_ -> cutShort.incrementAndGet()));
        try {
            cluster.runFor(8_000 * MS);
            new Operator(cluster, new SplittableRandom(1))
                    .resources()
                    .create(new SimSetup.Work("work", 20, 1, StateKind.STATE_NONE, OwnershipMode.LEASED));
            cluster.checkpoints().saveSteadily(true);
            for (int gap = 0; gap < 12; gap++) {
                cluster.runFor((5_000 + 400 * gap) * MS);
                cluster.kill(VOTER);
                cluster.runFor(2_500 * MS);
                cluster.start(VOTER);
            }
            cluster.runFor(10_000 * MS);
        } finally {
            cluster.checkpoints().jobRuns().abortAll();
        }
        return cutShort.get();
    }

    @Test
    void nothingIsLost() {
        assertThat(runThroughGaps(new PlantedBugs() {})).isPositive();
    }

    @Test
    void findsARunThatCountsAsDoneWithoutItsItems() {
        PlantedBugs withoutPort = new PlantedBugs() {
            @Override
            public Ownership givenToJob(Ownership ownership) {
                return (Ownership) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Ownership.class}, (_, method, args) -> {
                            try {
                                return method.getName().equals("validUntilNanos") ? 0L : method.invoke(ownership, args);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        });
            }
        };

        assertThatThrownBy(() -> runThroughGaps(withoutPort)).hasMessageContaining("without all its items");
    }

    @Test
    void findsASaveThatALapseHasDiscarded() {
        PlantedBugs discarding = new PlantedBugs() {
            @Override
            public boolean losesSaveAfterLapse() {
                return true;
            }
        };

        assertThatThrownBy(() -> runThroughGaps(discarding)).hasMessageContaining("has lost save");
    }
}
