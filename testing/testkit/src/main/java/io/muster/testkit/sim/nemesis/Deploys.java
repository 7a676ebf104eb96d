package io.muster.testkit.sim.nemesis;

import io.muster.metadata.record.Feature;
import io.muster.metadata.storage.NodeId;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/** Deploys new versions of the application, one at a time. Not thread-safe. */
final class Deploys {
    private static final long MS = 1_000_000;

    /** The first surge adds this broker and the next one. The controller assigns ids from the other end of the range. */
    private static final int FIRST_ADDED = NodeId.MAX - 1;

    private static final int STALLS_ONE_IN = 4;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final FaultRound round;

    private int deploys;
    private boolean isRunning;
    private String wanted = "";

    Deploys(SimCluster cluster, SplittableRandom random, FaultRound round) {
        this.cluster = cluster;
        this.random = random;
        this.round = round;
    }

    boolean start() {
        if (isRunning
                || !Feature.APPLICATION_VERSIONS.isIn(
                        cluster.invariants().image().formatLevel())) {
            return false;
        }
        isRunning = true;
        String previous = wanted;
        wanted = "v" + ++deploys;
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
        node.setVersion(wanted);
        stop(node);
        round.after(1500 * MS + random.nextLong(3000 * MS), () -> {
            cluster.kill(node.id());
            cluster.start(node.id());
            round.within(4000, () -> restartNext(left - 1));
        });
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
        for (SimNode node : cluster.nodes()) {
            boolean isStale = cluster.invariants()
                    .image()
                    .broker(node.id())
                    .filter(broker -> !broker.version().getName().equals(node.version()))
                    .isPresent();
            if (isRunning && isStale) {
                cluster.kill(node.id());
            }
        }
        isRunning = false;
    }
}
