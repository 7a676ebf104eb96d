package io.muster.testkit.sim.nemesis;

import io.muster.metadata.image.broker.Broker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.world.SimDisk;
import java.util.Set;
import java.util.SplittableRandom;

/** Copies the data directory of a running broker, and later restarts the broker on that copy. Not thread-safe. */
final class OlderCopyFault {
    private static final long MS = 1_000_000;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final Victims victims;
    private final FaultRound round;

    OlderCopyFault(SimCluster cluster, SplittableRandom random, Victims victims, FaultRound round) {
        this.cluster = cluster;
        this.random = random;
        this.victims = victims;
        this.round = round;
    }

    /** @param onRestore runs if the copy is restored */
    void strike(Runnable onRestore) {
        int id = victims.anyBroker();
        long stamp = disk(id).dataStamp();
        if (stamp == 0
                || cluster.data().stored(id).isEmpty()
                || cluster.data().files().isHiding(id)) {
            return;
        }
        String dataId = cluster.data().dataId(id);
        Runnable restoreFiles = cluster.data().copyDirectory(id);
        cluster.trace(() -> "the data directory of broker " + id + " is copied");
        round.after(1500 * MS + random.nextLong(6000 * MS), () -> {
            if (disk(id).dataStamp() > stamp
                    && dataId.equals(cluster.data().dataId(id))
                    && !cluster.data().files().isHiding(id)
                    && !cluster.isReformatted()) {
                restore(id, stamp, restoreFiles);
                onRestore.run();
            }
        });
    }

    private void restore(int id, long stamp, Runnable restoreFiles) {
        // If the other brokers stop first, this one may have the last ready replicas.
        for (int other : random.nextInt(3) == 0 ? cluster.liveBrokers() : Set.<Integer>of()) {
            if (!cluster.shape().isVoter(other)) {
                restart(other);
            }
        }
        restart(id);
        boolean withLogDir = !cluster.shape().isVoter(id) && doAllVotersKnowLater(id, stamp) && random.nextInt(4) > 0;
        cluster.trace(
                () -> "the data directory of broker " + id + " is restored" + (withLogDir ? " with its log.dir" : ""));
        restoreFiles.run();
        if (withLogDir) {
            cluster.data().awaitRegistration(id);
            if (random.nextBoolean()) {
                disk(id).countUncleanStop(); // a buffered store
            }
        } else {
            disk(id).changeDataId();
        }
    }

    /** Nothing else reveals a copy that comes with its {@code log.dir}. */
    private boolean doAllVotersKnowLater(int id, long stamp) {
        Broker known = cluster.invariants().image().broker(id).orElse(null);
        return known != null
                && known.startNumber() == disk(id).starts()
                && cluster.voterIds().stream().allMatch(voterId -> {
                    SimVoter voter = cluster.node(voterId).voter();
                    return voter != null && voter.dataStamp(known) > stamp;
                });
    }

    private SimDisk disk(int id) {
        return cluster.node(id).machine().disk();
    }

    private void restart(int id) {
        cluster.killWithCopies(id);
        round.within(5000, () -> cluster.start(id));
    }
}
