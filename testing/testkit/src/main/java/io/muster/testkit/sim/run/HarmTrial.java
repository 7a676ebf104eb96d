package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.run.GroundTruth.SECOND;

import io.muster.config.BrokerKeys;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.PartitionSets;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.testkit.sim.node.SimCluster;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** In a converged cluster with a slow, healthy application, one broker restarts or is drained, and the {@link HarmOracle} watches. */
record HarmTrial(SimCluster cluster, Operator operator, SplittableRandom random) {
    /** Jobs have begun on all brokers after this time. */
    private static final long WARM_UP_NS = 5 * SECOND;

    void run() {
        List<Integer> brokers = List.copyOf(cluster.liveBrokers());
        int subject = brokers.get(random.nextInt(brokers.size()));
        run(subject, random.nextBoolean());
    }

    void run(int subject, boolean restarts) {
        HarmOracle oracle = new HarmOracle(cluster);
        cluster.trace(() -> "slow work, while broker " + subject + (restarts ? " restarts" : " is drained"));
        cluster.slowCalls().turn(true);
        cluster.runFor(WARM_UP_NS);
        if (restarts) {
            long timeoutNs = random.nextLong(4, 30) * SECOND;
            oracle.stops(subject, timeoutNs);
            Objects.requireNonNull(cluster.node(subject).broker()).stop(timeoutNs);
            await(() -> !cluster.node(subject).runs());
            cluster.start(subject);
        } else {
            oracle.drains(subject);
            var unused = Objects.requireNonNull(cluster.controller())
                    .unit()
                    .submit(new StartOperation(StartOperationRequest.newBuilder()
                            .setKind(OperationKind.DRAIN)
                            .addBrokers(subject)
                            .build()));
            await(this::isDrained);
        }
        if (isDrained()) {
            operator.uncordonAll();
            cluster.runFor(WARM_UP_NS);
            oracle.isBack();
            await(this::isAtRest);
        }
        oracle.end();
        cluster.slowCalls().turn(false);
    }

    private boolean isAtRest() {
        PartitionSets sets = cluster.invariants().image().sets();
        return sets.unsettledCount() + sets.notReadyCount() + sets.notPreferredCount() == 0;
    }

    private boolean isDrained() {
        return cluster.invariants().image().operations().open().isEmpty();
    }

    /** Waits for one and a half timeouts of {@code prepare} at most: the cluster converges later, with quick calls. */
    private void await(BooleanSupplier isDone) {
        long endNs =
                cluster.queue().nowNs() + cluster.settings().common().get(BrokerKeys.PREPARE_TIMEOUT_MS) * 1_500_000;
        do {
            cluster.runFor(SECOND / 2);
        } while (!isDone.getAsBoolean() && cluster.queue().nowNs() < endNs);
    }
}
