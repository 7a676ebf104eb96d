package io.muster.controller.decide.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CreateResourceRequest;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** {@code can-stop} is checked against the stop itself. */
class StopCheckTest {
    /** Work whose replicas are all gone waits so long for one of them. */
    private static final long ADOPTED_AFTER_MS = 60_000;

    @Test
    void whatMayStopLeavesNothingWithoutALeader() {
        int yes = 0;
        int no = 0;
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            Decider decider = randomCluster(random);
            TreeSet<Integer> stopping = new TreeSet<>();
            for (int i = random.nextInt(2); i >= 0; i--) {
                stopping.add(1 + random.nextInt(5));
            }
            if (new StopCheck(decider.image(), Voters.NONE, stopping, decider.context()).count() > 0) {
                no++;
                continue;
            }
            yes++;
            long led =
                    decider.partitions().stream().filter(StopCheckTest::isLed).count();
            stopping.forEach(id -> decider.fence(id, CauseKind.SESSION_TIMEOUT));
            decider.advance(ADOPTED_AFTER_MS);
            decider.settle();
            assertThat(decider.partitions().stream()
                            .filter(StopCheckTest::isLed)
                            .count())
                    .as("led partitions after %s have stopped, seed %d", stopping, seed)
                    .isGreaterThanOrEqualTo(led);
        }
        assertThat(yes).isGreaterThan(50);
        assertThat(no).isGreaterThan(50);
    }

    private static boolean isLed(PartitionState state) {
        return state.leader() != PartitionState.NONE;
    }

    private static Decider randomCluster(Random random) {
        Decider decider = new Decider();
        decider.run(new Bootstrap("cluster-a"));
        for (int id = 1; id <= 5; id++) {
            decider.join(Decider.record(id, random.nextBoolean() ? "a" : "b", 100, "incarnation-" + id));
        }
        for (int r = random.nextInt(3); r >= 0; r--) {
            decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                    .setName("r" + r)
                    .setPartitions(1 + random.nextInt(12))
                    .setReplicas(1 + random.nextInt(3))
                    .setStateKind(random.nextInt(3) == 0 ? StateKind.STATE_DURABLE : StateKind.STATE_NONE)
                    .build()));
        }
        if (random.nextBoolean()) {
            decider.fence(1 + random.nextInt(5), CauseKind.SESSION_TIMEOUT);
        }
        if (random.nextBoolean()) {
            decider.agentsWork();
        }
        return decider;
    }
}
