package io.muster.testkit.sim.nemesis;

import io.muster.testkit.sim.node.SimCluster;
import java.util.List;
import java.util.SplittableRandom;

/** Chooses the node that a fault hits. */
final class Victims {
    private final SimCluster cluster;
    private final SplittableRandom random;

    Victims(SimCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
    }

    int anyNode() {
        return any(cluster.nodeIds());
    }

    int anyBroker() {
        return any(cluster.nodeIds().stream().filter(cluster.shape()::isBroker).toList());
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    int anyVoter() {
        return 1 + random.nextInt(cluster.shape().voters());
    }

    /** Any node but this one, if there is another. */
    int otherNode(int id) {
        int other = anyNode();
        return other == id ? other % cluster.shape().nodes() + 1 : other;
    }

    /** Any node, with a preference for the leading voter. */
    int preferred() {
        int leader = cluster.quorum().leader();
        return leader > 0 && random.nextInt(3) == 0 ? leader : anyNode();
    }
}
