package io.muster.testkit.sim.node;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.agent.Ownership;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.sim.work.SimView;
import io.muster.testkit.sim.world.EventQueue;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** The cluster as seen by checks. Not thread-safe. */
final class ClusterView implements SimView {
    private final EventQueue queue;
    private final Invariants invariants;
    private final SimNodes nodes;

    ClusterView(EventQueue queue, Invariants invariants, SimNodes nodes) {
        this.queue = queue;
        this.invariants = invariants;
        this.nodes = nodes;
    }

    @Override
    public Duration time() {
        return Duration.ofNanos(queue.nowNs());
    }

    @Override
    public OptionalInt leaderOf(String resource, int partition) {
        MetadataImage image = invariants.image();
        int leader = image.resource(resource)
                .flatMap(found -> image.partition(found.id(), partition))
                .map(PartitionState::leader)
                .orElse(NONE);
        return leader == NONE ? OptionalInt.empty() : OptionalInt.of(leader);
    }

    @Override
    public Set<Integer> ownersOf(String resource, int partition) {
        Set<Integer> owners = new TreeSet<>();
        for (SimNode node : nodes.all()) {
            SimBroker broker = node.broker;
            if (broker == null) {
                continue;
            }
            for (Ownership ownership : broker.core().ownerships()) {
                if (ownership.partition().number() == partition
                        && ownership.partition().resource().equals(resource)
                        && ownership.isValid()) {
                    owners.add(node.id());
                }
            }
        }
        return owners;
    }

    @Override
    public Set<Integer> liveBrokers() {
        return nodes.liveBrokers();
    }
}
