package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.run.GroundTruth.SECOND;

import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.PartitionSets;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Operator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** In a converged cluster with a slow, healthy application, one broker restarts or is emptied, and the {@link HarmOracle} watches. */
record HarmTrial(SimCluster cluster, Operator operator, SplittableRandom random) {
    /** Jobs have begun on all brokers after this time. */
    private static final long WARM_UP_NS = 5 * SECOND;

    enum Event {
        RESTART,
        DRAIN,
        MAINTENANCE,
        LEAVE
    }

    void run() {
        List<Integer> brokers = List.copyOf(cluster.liveBrokers());
        int subject = brokers.get(random.nextInt(brokers.size()));
        Event event = Event.values()[random.nextInt(Event.values().length)];
        boolean mayLeave = !cluster.shape().isVoter(subject);
        run(subject, event == Event.LEAVE && !mayLeave ? Event.DRAIN : event);
    }

    void run(int subject, Event event) {
        HarmOracle oracle = new HarmOracle(cluster);
        cluster.trace(() -> "slow work, during a " + event + " of broker " + subject);
        cluster.slowCalls().turn(true);
        cluster.runFor(WARM_UP_NS);
        oracle.drains(subject);
        StartOperationRequest.Builder request =
                StartOperationRequest.newBuilder().addBrokers(subject);
        switch (event) {
            case RESTART -> restart(subject, oracle);
            case DRAIN -> operate(request.setKind(OperationKind.DRAIN), this::isDrained);
            case MAINTENANCE ->
                operate(
                        request.setKind(OperationKind.MAINTENANCE).setDurationMs(random.nextLong(5_000, 30_000)),
                        this::isDrained);
            case LEAVE -> {
                operator.leaving().ignore(subject);

                request.setAsFarAsPossible(true)
                        .setOptions(ChangeOptions.newBuilder().setByBroker(true));
                operate(
                        request.setKind(OperationKind.DECOMMISSION),
                        () -> cluster.invariants().image().hasNothing(subject));
                restart(subject, oracle);
            }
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

    private void operate(StartOperationRequest.Builder request, BooleanSupplier isDone) {
        var unused = Objects.requireNonNull(cluster.controller()).unit().submit(new StartOperation(request.build()));
        await(isDone);
    }

    private void restart(int subject, HarmOracle oracle) {
        long timeoutNs = random.nextLong(4, 30) * SECOND;
        boolean isConfigured = timeoutNs / SECOND % 2 == 0;
        long limitNs = isConfigured ? timeoutNs : BrokerKeys.stopLimitMs(Settings.DEFAULTS) * 1_000_000;
        oracle.stops(subject, limitNs);
        Objects.requireNonNull(cluster.node(subject).broker()).stop(timeoutNs, limitNs);
        await(() -> !cluster.node(subject).runs(), limitNs + 30 * SECOND);
        cluster.start(subject);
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
        await(isDone, cluster.settings().common().get(BrokerKeys.PREPARE_TIMEOUT_MS) * 1_500_000);
    }

    private void await(BooleanSupplier isDone, long limitNs) {
        long endNs = cluster.queue().nowNs() + limitNs;
        do {
            cluster.runFor(SECOND / 2);
        } while (!isDone.getAsBoolean() && cluster.queue().nowNs() < endNs);
    }
}
