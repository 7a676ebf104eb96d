package io.muster.testkit.sim.nemesis;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.testkit.sim.node.SimCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;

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

    /** A rack, or three fifths of the brokers. A majority of the voters is spared. */
    List<Integer> rackOrMost() {
        List<Integer> brokers = new ArrayList<>(cluster.liveBrokers());
        int most = (3 * brokers.size() + 4) / 5;
        brokers.removeIf(id -> id <= cluster.shape().voters() / 2 + 1);
        int rack = cluster.settings().rackOf(anyBroker());
        if (random.nextInt(3) == 0) {
            brokers.removeIf(id -> cluster.settings().rackOf(id) != rack);
        }
        while (brokers.size() > most) {
            brokers.remove(random.nextInt(brokers.size()));
        }
        return brokers;
    }

    /** A partition with a leader, of one of these resources. */
    Optional<PartitionState> anyLed(Predicate<Resource> matches) {
        MetadataImage image = cluster.invariants().image();
        List<PartitionState> led = IntStream.range(0, image.tableSize())
                .filter(image::isUsed)
                .mapToObj(image::partitionAt)
                .filter(state -> state.leader() != PartitionState.NONE && matches.test(state.resource()))
                .toList();
        return led.isEmpty() ? Optional.empty() : Optional.of(any(led));
    }
}
