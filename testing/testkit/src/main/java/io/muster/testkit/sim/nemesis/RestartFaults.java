package io.muster.testkit.sim.nemesis;

import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.node.SimVoter;
import java.util.List;
import java.util.SplittableRandom;

/** Stops processes, cleanly or not, and starts new ones. Not thread-safe. */
final class RestartFaults {
    private static final long MS = 1_000_000;
    /** How long to wait for the next controller. */
    private static final int CHASE_LOOKS = 40;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final Victims victims;
    private final FaultRound round;

    RestartFaults(SimCluster cluster, SplittableRandom random, Victims victims, FaultRound round) {
        this.cluster = cluster;
        this.random = random;
        this.victims = victims;
        this.round = round;
    }

    /** @param dark whether its host fails too */
    boolean kill(boolean dark, long downMaxMs) {
        int id = victims.preferred();
        SimNode node = cluster.node(id);
        if (!node.runs()) {
            return false;
        }
        node.machine().setDark(dark);
        cluster.kill(id);
        round.within(downMaxMs, () -> cluster.start(id));
        return true;
    }

    /** A voter restarts with other timeouts than the others. */
    boolean differ() {
        int id = victims.anyVoter();
        if (!cluster.node(id).runs()) {
            return false;
        }
        cluster.differ(id, random.nextInt(3) == 0 ? null : cluster.settings().differing(random.nextBoolean()));
        killAndStart(id);
        return true;
    }

    /** Some limits are below what the broker already holds. */
    boolean shrinkHeaps() {
        List<Integer> ids = random.nextBoolean() ? List.of(victims.anyBroker()) : cluster.nodeIds();
        List<SimNode> nodes = ids.stream()
                .map(cluster::node)
                .filter(node -> node.broker() != null && !node.isCopy() && node.replicaLimit() == 0)
                .toList();
        for (SimNode node : nodes) {
            int held = cluster.invariants().image().work(node.id()).replicas();
            node.setReplicaLimit(Math.max(1, held + random.nextInt(-2, 8)));
            killAndStart(node.id());
        }
        return !nodes.isEmpty();
    }

    private void killAndStart(int id) {
        cluster.kill(id);
        round.within(1500, () -> cluster.start(id));
    }

    /** Kills the controller and then each new controller as soon as it leads. Each restarts a moment later. */
    boolean chase() {
        int times = 2 + random.nextInt(4);
        int leader = cluster.quorum().leader();
        if (leader < 0) {
            return false;
        }
        killAndStart(leader);
        chaseNext(times - 1, CHASE_LOOKS);
        return true;
    }

    private void chaseNext(int times, int looks) {
        round.after(100 * MS, () -> {
            if (looks == 0) {
                return;
            }
            SimVoter controller = cluster.controller();
            if (controller == null) {
                chaseNext(times, looks - 1);
                return;
            }
            killAndStart(controller.id());
            if (times > 1) {
                chaseNext(times - 1, looks);
            }
        });
    }

    /** Every node in turn is stopped cleanly and started again. */
    boolean rollingRestart() {
        restartFrom(0);
        return true;
    }

    private void restartFrom(int index) {
        if (index >= cluster.nodeIds().size()) {
            return;
        }
        int id = cluster.nodeIds().get(index);
        SimBroker broker = cluster.node(id).broker();
        if (broker != null) {
            broker.stop();
        } else {
            cluster.kill(id);
        }
        round.after(1500 * MS + random.nextLong(3000 * MS), () -> {
            cluster.kill(id);
            cluster.start(id);
            round.within(2000, () -> restartFrom(index + 1));
        });
    }

    boolean gracefulStop() {
        SimNode node = cluster.node(victims.anyNode());
        SimBroker broker = node.broker();
        if (broker == null) {
            return false;
        }
        broker.stop();
        round.within(20_000, () -> {
            if (node.hasLeft()) {
                cluster.start(node.id());
            }
        });
        return true;
    }
}
