package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.sim.world.SimWorld;
import java.util.HashMap;
import java.util.Map;

/**
 * A storage outside the cluster that all owners share. It accepts an effect only if its token is not lower than the
 * highest one that it has seen for the partition. Not thread-safe.
 */
public final class SimStore {
    /** Its number in the network, besides those of the nodes. */
    private static final int NODE = -1;

    private final SimWorld world;
    private final Invariants invariants;
    private final WorkBugs bugs;
    private final Map<Partition, Long> highest = new HashMap<>();

    public SimStore(SimWorld world, Invariants invariants, WorkBugs bugs) {
        this.world = world;
        this.invariants = invariants;
        this.bugs = bugs;
    }

    /** An owner sends an effect. It arrives a moment later, whatever happens to the owner in the meantime. */
    void send(int broker, Ownership ownership) {
        long token = bugs.token(ownership);
        long delayNs = world.network().delayNs(broker, NODE);
        world.queue().after(delayNs, () -> arrived(broker, ownership.partition(), token));
    }

    private void arrived(int broker, Partition partition, long epoch) {
        long newest = highest.merge(partition, epoch, Math::max);
        if (epoch >= newest || !bugs.storageChecksTokens()) {
            invariants.effectAccepted(broker, partition, epoch);
        }
    }
}
