package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Operator;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster that is large enough for brokers to spread their reconnects. {@code -Dmuster.sim.brokers} sets its size. */
@Tag("simulator-4")
class LargeClusterSimulationTest {
    private static final long MS = 1_000_000;
    private static final int BROKERS = Integer.getInteger("muster.sim.brokers", 100);
    private static final int PARTITIONS = 2 * BROKERS;

    private final SimCluster cluster =
            new SimCluster(new ClusterShape(1, 3, BROKERS, false, 500, 300_000), PlantedBugs.NONE);

    @Test
    void faultsCostOnlyTheBrokersThatDied() {
        await("all brokers have joined", 20_000, () -> unfenced() == BROKERS);
        new Operator(cluster, new SplittableRandom(1)).resources().create("work", PARTITIONS, 3, false);
        await("a new resource has leaders", 10_000, () -> image().partitionCount() == PARTITIONS && isServed());

        cluster.runFor(1_000 * MS);

        // Proof of death needs a verified address, and those are checked in order of arrival.
        List<Integer> earliest = StreamSupport.stream(image().brokers().spliterator(), false)
                .sorted(Comparator.comparingLong(Broker::epoch))
                .map(Broker::id)
                .toList();
        cluster.kill(earliest.get(0));
        await(
                "a broker is killed, until it is fenced",
                1_000,
                () -> image().work(earliest.get(0)).leaders() == 0);
        await("from then until its lease is over", 2_200, this::isServed);
        cluster.node(earliest.get(1)).machine().setDark(true);
        cluster.kill(earliest.get(1));
        await("a broker dies silently", 4_000, this::isServed);

        cluster.kill(cluster.quorum().leader());
        await("the controller is killed, until the next one is active", 3_000, () -> cluster.controller() != null);
        cluster.runFor(4_000 * MS);
        assertThat(isServed()).isTrue();
        assertThat(unfenced()).isEqualTo(BROKERS - 2);
        cluster.invariants().checkAll();
    }

    private MetadataImage image() {
        return cluster.invariants().image();
    }

    private long unfenced() {
        return cluster.liveBrokers().stream()
                .filter(id -> image().broker(id).filter(Broker::isUnfenced).isPresent())
                .count();
    }

    private boolean isServed() {
        return cluster.invariants().notLed(cluster.liveBrokers()).isEmpty();
    }

    /** Times are simulated. */
    private void await(String what, long limitMs, BooleanSupplier condition) {
        long ms = 0;
        while (!condition.getAsBoolean()) {
            assertThat(ms).as(what).isLessThan(limitMs);
            cluster.runFor(20 * MS);
            ms += 20;
        }
        System.out.println(BROKERS + " brokers: " + what + ": " + ms + " ms");
    }
}
