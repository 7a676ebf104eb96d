package io.muster.testkit.sim.nemesis;

import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.world.SimNetwork;
import java.util.List;
import java.util.SplittableRandom;

/** Links between nodes fail, are slow, or deliver twice. Not thread-safe. */
final class LinkFaults {
    private static final long MS = 1_000_000;

    private final SimNetwork network;
    private final SimCluster cluster;
    private final SplittableRandom random;
    private final Victims victims;
    private final FaultRound round;

    LinkFaults(SimCluster cluster, SplittableRandom random, Victims victims, FaultRound round) {
        this.network = cluster.world().network();
        this.cluster = cluster;
        this.random = random;
        this.victims = victims;
        this.round = round;
    }

    /** Cuts a node off from all others. */
    boolean isolate() {
        round.within(15_000, cutOff(List.of(victims.preferred())));
        return true;
    }

    /** Cuts many brokers off from all other nodes. */
    boolean isolateMany() {
        List<Integer> brokers = victims.rackOrMost();
        if (brokers.size() < 2) {
            return false;
        }
        round.after(random.nextLong(10_000, 40_000) * MS, cutOff(brokers));
        return true;
    }

    /** Cuts a broker off until its lease has expired, and in half of the cases until it is fenced. */
    void expireLease(int id) {
        round.after((random.nextBoolean() ? 2300 : 5000) * MS, cutOff(List.of(id)));
    }

    boolean flap() {
        flap(victims.anyBroker(), 4 + random.nextInt(6));
        return true;
    }

    private void flap(int id, int times) {
        Runnable repair = cutOff(List.of(id));
        round.after(random.nextLong(1500, 2400) * MS, () -> {
            repair.run();
            if (times > 1) {
                round.after(random.nextLong(1000, 5000) * MS, () -> flap(id, times - 1));
            }
        });
    }

    /** Returns the repair. */
    private Runnable cutOff(List<Integer> group) {
        return network.separate(
                group,
                cluster.nodeIds().stream().filter(id -> !group.contains(id)).toList());
    }

    /** In half of the cases the voter is the controller. */
    boolean cutBrokerFromVoter() {
        int voter = random.nextBoolean() ? cluster.quorum().leader() : victims.anyVoter();
        return cutFromVoter(voter, List.of(victims.anyBroker()));
    }

    boolean cutControllerFromBrokers() {
        return cutFromVoter(cluster.quorum().leader(), cluster.nodeIds());
    }

    /** The links between voters stay up. */
    private boolean cutFromVoter(int voter, List<Integer> nodes) {
        List<Integer> brokers =
                nodes.stream().filter(id -> !cluster.shape().isVoter(id)).toList();
        if (voter < 0 || brokers.isEmpty()) {
            return false;
        }
        round.within(30_000, network.separate(List.of(voter), brokers));
        return true;
    }

    boolean cut(boolean bothWays) {
        int from = victims.preferred();
        int to = victims.otherNode(from);
        if (from == to) {
            return false;
        }
        network.cut(from, to);
        if (bothWays) {
            network.cut(to, from);
        }
        round.within(15_000, () -> {
            network.heal(from, to);
            network.heal(to, from);
        });
        return true;
    }

    boolean slow() {
        network.slow(50 + random.nextInt(400), 100 + random.nextLong(1500));
        round.within(8000, () -> network.slow(5, 200));
        return true;
    }

    boolean duplicate() {
        network.duplicate(50 + random.nextInt(400));
        round.within(10_000, () -> network.duplicate(0));
        return true;
    }
}
