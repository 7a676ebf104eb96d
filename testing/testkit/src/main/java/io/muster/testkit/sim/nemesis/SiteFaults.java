package io.muster.testkit.sim.nemesis;

import io.muster.metadata.image.broker.Broker;
import io.muster.testkit.sim.node.SimCluster;
import java.util.List;
import java.util.SplittableRandom;

/** Many hosts fail at the same moment. Not thread-safe. */
final class SiteFaults {
    private final SimCluster cluster;
    private final SplittableRandom random;
    private final Victims victims;
    private final FaultRound round;

    SiteFaults(SimCluster cluster, SplittableRandom random, Victims victims, FaultRound round) {
        this.cluster = cluster;
        this.random = random;
        this.victims = victims;
        this.round = round;
    }

    boolean loseBrokers() {
        List<Integer> lost = victims.rackOrMost();
        lost.forEach(this::switchOff);
        round.repairWithin(30_000, () -> lost.forEach(cluster::start));
        return !lost.isEmpty();
    }

    /** In three of four cases the application buffers its writes. Only a data id in the log reveals their loss. */
    boolean cutPower() {
        boolean isBuffered = random.nextInt(4) > 0;
        restartAll();
        for (Broker broker : cluster.invariants().image().brokers()) {
            if (isBuffered && !broker.dataId().isEmpty()) {
                cluster.data().loseTails(broker.id(), random.nextInt(4));
            }
        }
        return true;
    }

    boolean emptyDisks() {
        List<Integer> emptied = cluster.liveBrokers().stream()
                .filter(id -> !cluster.shape().isVoter(id))
                .toList();
        if (emptied.isEmpty()) {
            return false;
        }
        restartAll();
        emptied.forEach(cluster::replaceDisk);
        return true;
    }

    private void restartAll() {
        for (int id : cluster.nodeIds()) {
            if (cluster.node(id).runs()) {
                round.within(5000, () -> cluster.start(id));
            }
            switchOff(id);
        }
    }

    private void switchOff(int id) {
        cluster.node(id).machine().setDark(true);
        cluster.killWithCopies(id);
    }
}
