package io.muster.testkit.sim.nemesis;

import io.muster.agent.Partition;
import io.muster.net.NodeId;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.node.SimSettings;
import io.muster.testkit.sim.work.CallFaults.WorkFailure;
import io.muster.testkit.sim.work.SimFeature;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;

/** Deploys new versions of the application, one at a time. Half of the deploys wait for the {@link DeployGates}. Not thread-safe. */
final class Deploys {
    private static final long MS = 1_000_000;

    /** The first surge adds this broker and the next one. The controller assigns ids from the other end of the range. */
    private static final int FIRST_ADDED = NodeId.MAX - 1;

    private static final long POLL_NS = 500 * MS;
    /** Then the operator accepts the outage, as for the only copy of a partition, unless a broker reports a broken version. */
    private static final int OBJECTIONS_MAX = 4;

    private static final int STALLS_ONE_IN = 4;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final FaultRound round;

    /** Separate, so that the kinds of deploy do not change the rest of a known seed. */
    private final SplittableRandom kinds;

    /** Separate for the same reason. */
    private final SplittableRandom variants;

    private int deploys;
    private int objections;
    private boolean isGated;
    private boolean awaitsRolloutGate;
    private boolean isRunning;
    private String wanted = "";

    Deploys(SimCluster cluster, SplittableRandom random, FaultRound round) {
        this.cluster = cluster;
        this.random = random;
        this.round = round;
        this.kinds = new SplittableRandom(cluster.shape().seed());
        this.variants = new SplittableRandom(~cluster.shape().seed());
    }

    boolean start() {
        if (isRunning) {
            return false;
        }
        isRunning = true;
        String previous = wanted;
        wanted = nextVersion();
        isGated = kinds.nextBoolean();
        awaitsRolloutGate = variants.nextBoolean();
        objections = 0;
        if (!cluster.nodeIds().contains(FIRST_ADDED) && random.nextBoolean()) {
            surge(previous);
        } else {
            restartNext(random.nextInt(3) == 0 ? 1 : Integer.MAX_VALUE);
        }
        if (random.nextInt(3) == 0) {
            round.after(8000 * MS + random.nextLong(15_000 * MS), () -> {
                cluster.trace(() -> "the deploy of " + wanted + " is rolled back");
                wanted = previous;
                restartNext(Integer.MAX_VALUE);
            });
        }
        return true;
    }

    /** Some versions are broken until the faults end, and some lack a resource. */
    private String nextVersion() {
        String version = "v" + ++deploys;
        int kind = kinds.nextInt(3);
        if (kind == 0) {
            cluster.trace(() -> version + " is broken");
            breakVersion((id, partition) -> runs(id, version));
        }
        return kind == 1 && cluster.features().has(SimFeature.HANDLED_RESOURCES)
                ? version + SimSettings.WITHOUT_SINGLE
                : version;
    }

    private void breakVersion(BiPredicate<Integer, Partition> where) {
        switch (variants.nextInt(5)) {
            case 0 -> cluster.calls().failPrepare(where, () -> {});
            case 1 -> cluster.calls().failWork(where, WorkFailure.GIVES_UP);
            case 2 -> cluster.calls().failWork(where, WorkFailure.JOB_THROWS);
            case 3 -> cluster.calls().delayLead(where);
            default -> cluster.calls().failLead(where, () -> {});
        }
    }

    private boolean runs(int id, String version) {
        return cluster.invariants()
                .image()
                .broker(id)
                .filter(broker -> broker.version().getName().equals(version))
                .isPresent();
    }

    /** A broker with an automatic id joins, and stops once a broker of the new version has joined. That one may stay a canary. */
    private void surge(String previous) {
        add(FIRST_ADDED, previous);
        round.after(4000 * MS, () -> add(FIRST_ADDED + 1, wanted));
        round.after(7000 * MS, () -> stop(cluster.node(FIRST_ADDED)));
        if (random.nextBoolean()) {
            round.after(15_000 * MS, () -> restartNext(Integer.MAX_VALUE));
        }
    }

    private void add(int id, String version) {
        cluster.addNode(id);
        cluster.node(id).setVersion(version);
        cluster.start(id);
    }

    /** Restarts up to {@code left} brokers in turn with the wanted version. */
    private void restartNext(int left) {
        List<SimNode> outdated = outdated();
        if (left == 0 || outdated.isEmpty()) {
            return;
        }
        SimNode node = outdated.get(0);
        boolean isOverridden = objections >= OBJECTIONS_MAX && !DeployGates.isAnyBroken(cluster);
        if (isGated && !isOverridden && !DeployGates.canStop(cluster, node.id())) {
            objections++;
            round.after(POLL_NS, () -> restartNext(left));
            return;
        }
        objections = 0;
        node.setVersion(wanted);
        stop(node);
        round.after(1500 * MS + random.nextLong(3000 * MS), () -> {
            cluster.kill(node.id());
            cluster.start(node.id());
            round.within(4000, () -> whenReady(node, () -> restartNext(left - 1)));
        });
    }

    private void whenReady(SimNode node, Runnable next) {
        if (!isGated || (awaitsRolloutGate ? DeployGates.passesGate(node) : DeployGates.isReady(node))) {
            next.run();
        } else {
            round.after(POLL_NS, () -> whenReady(node, next));
        }
    }

    private static void stop(SimNode node) {
        SimBroker broker = node.broker();
        if (broker != null && !broker.isLeaving()) {
            broker.stop();
        }
    }

    private List<SimNode> outdated() {
        return cluster.nodes().stream()
                .filter(node -> !node.isCopy()
                        && cluster.shape().isBroker(node.id())
                        && !node.version().equals(wanted))
                .sorted(Comparator.comparingInt(SimNode::id).reversed())
                .toList();
    }

    /** Mostly ends the processes of other versions, which the caller then starts again. Otherwise the versions stay mixed. */
    void finish() {
        if (isRunning && random.nextInt(STALLS_ONE_IN) != 0) {
            outdated().forEach(node -> node.setVersion(wanted));
        }
        wanted = wanted.replace(SimSettings.WITHOUT_SINGLE, "");
        for (SimNode node : cluster.nodes()) {
            boolean lacksSingle = node.version().endsWith(SimSettings.WITHOUT_SINGLE);
            node.setVersion(node.version().replace(SimSettings.WITHOUT_SINGLE, ""));
            boolean isStale = cluster.invariants()
                    .image()
                    .broker(node.id())
                    .filter(broker -> !broker.version().getName().equals(node.version()))
                    .isPresent();
            if (isRunning && (isStale || lacksSingle)) {
                cluster.kill(node.id());
            }
        }
        isRunning = false;
    }
}
