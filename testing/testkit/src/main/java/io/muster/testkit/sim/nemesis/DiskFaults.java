package io.muster.testkit.sim.nemesis;

import io.muster.agent.Partition;
import io.muster.quorum.admission.VoterClaim;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.work.SimFeature;
import io.muster.testkit.sim.world.DiskState;
import io.muster.testkit.sim.world.SimDisk;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Damages disks, but never those of more than a minority of the voters, because Raft does not tolerate more. Not thread-safe.
 */
final class DiskFaults {
    private static final long MS = 1_000_000;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final Victims victims;
    private final FaultRound round;

    DiskFaults(SimCluster cluster, SplittableRandom random, Victims victims, FaultRound round) {
        this.cluster = cluster;
        this.random = random;
        this.victims = victims;
        this.round = round;
    }

    private SimDisk disk(int id) {
        return cluster.node(id).machine().disk();
    }

    private boolean mayDamage(int id) {
        return cluster.node(id).runs()
                && cluster.quorum().isComplete()
                && cluster.voterIds().stream().allMatch(v -> v == id || disk(v).state() == DiskState.WHOLE);
    }

    /** Kills a voter, which restarts with an empty directory. Sometimes its volume was only not mounted, and returns later. */
    boolean wipe() {
        int id = victims.anyVoter();
        boolean wiped = mayDamage(id);
        if (wiped) {
            if (disk(id).state() == DiskState.WHOLE && cluster.queue().nowNs() % 2 == 0) {
                VoterClaim earlier =
                        cluster.quorum().admission().claim(cluster.node(id).machine());
                round.within(20_000, () -> remount(earlier));
            }
            cluster.kill(id);
            cluster.quorum().blankDisk(id);
        }
        round.within(5000, () -> cluster.start(id));
        return wiped;
    }

    private void remount(VoterClaim earlier) {
        int id = earlier.nodeId();
        if (mayDamage(id)
                && disk(id).state() == DiskState.WHOLE
                && cluster.quorum().admission().wasReplaced(earlier)) {
            cluster.kill(id);
            cluster.quorum().blankDisk(id);
            cluster.quorum().admission().remount(earlier);
            cluster.start(id);
        }
    }

    /** Kills a broker, which restarts without its data. */
    boolean loseData() {
        int id = victims.anyNode();
        boolean lost = !cluster.isRehearsal()
                && cluster.shape().isBroker(id)
                && (!cluster.shape().isVoter(id) || mayDamage(id));
        if (lost) {
            cluster.replaceDisk(id);
            round.within(10_000, () -> cluster.start(id));
        }
        return lost;
    }

    /** Only if the application declares its partitions; nothing else reveals this loss. */
    boolean loseFile() {
        int id = victims.anyBroker();
        List<Partition> stored = cluster.data().stored(id);
        if (!cluster.features().has(SimFeature.STORED_PARTITIONS) || stored.isEmpty()) {
            return false;
        }
        Partition lost = victims.any(stored);
        // If all brokers restart, the damaged one may be the first to return.
        for (int stopped : random.nextInt(3) == 0 ? cluster.liveBrokers() : Set.<Integer>of()) {
            restart(stopped);
        }
        restart(id);
        cluster.trace(() -> "broker " + id + " loses the file of " + lost);
        cluster.data().loseFile(id, lost);
        return true;
    }

    /** Sometimes the brokers restart once more before the files return. */
    boolean hideFiles() {
        List<Integer> ids = random.nextBoolean() ? List.of(victims.anyBroker()) : List.copyOf(cluster.liveBrokers());
        if (cluster.isRehearsal()
                || ids.stream()
                        .allMatch(id -> cluster.data().files().hideable(id).isEmpty())) {
            return false;
        }
        // If all brokers restart, those without files may have the last ready replicas.
        for (int stopped : random.nextBoolean() ? cluster.liveBrokers() : Set.<Integer>of()) {
            restart(stopped);
        }
        for (int id : ids) {
            restart(id);
            cluster.trace(() -> "broker " + id + " does not see its files");
            cluster.data().files().hide(id);
            if (random.nextInt(3) == 0) {
                round.within(15_000, () -> restart(id));
            }
            round.within(30_000, () -> {
                cluster.returnFiles(id);
                cluster.start(id);
            });
        }
        return true;
    }

    /** Only if the log has the broker's data id; nothing else reveals this loss. */
    boolean loseUnflushedWrites() {
        int id = victims.anyBroker();
        if (cluster.invariants()
                        .image()
                        .broker(id)
                        .filter(broker -> !broker.dataId().isEmpty())
                        .isEmpty()
                || cluster.data().stored(id).isEmpty()) {
            return false;
        }
        restart(id);
        cluster.trace(() -> "broker " + id + " loses its last writes");
        cluster.data().loseTails(id, 1 + random.nextInt(5));
        return true;
    }

    private void restart(int id) {
        cluster.killWithCopies(id);
        round.within(5000, () -> cluster.start(id));
    }

    /** The controller removes a voter, or two of five. Each may keep running for a while, and comes back with an empty directory. */
    boolean replaceVoter() {
        int id = victims.anyVoter();
        boolean removed = mayDamage(id) && remove(id);
        if (removed && cluster.shape().voters() > 3 && random.nextBoolean()) {
            remove(victims.anyVoter());
        }
        return removed;
    }

    private boolean remove(int id) {
        boolean removed = cluster.quorum().removeVoter(id);
        if (removed) {
            round.within(random.nextBoolean() ? 1 : 10_000, () -> {
                formatRemoved(id);
                round.within(15_000, () -> cluster.start(id));
            });
        }
        return removed;
    }

    private void formatRemoved(int id) {
        if (cluster.quorum().isRemoved(id)) {
            cluster.kill(id);
            cluster.quorum().blankDisk(id);
        }
    }

    /** Kills a voter and truncates its log or gives it a foreign one, so that it is refused until its directory is replaced. */
    boolean cutLog() {
        int id = victims.anyVoter();
        boolean cut = mayDamage(id);
        if (cut) {
            cluster.kill(id);
            if (cluster.queue().nowNs() % 2 == 0) {
                disk(id).cut();
            } else {
                disk(id).mountForeign();
            }
            cluster.start(id);
        }
        round.within(8000, () -> replaceCut(id));
        return cut;
    }

    private void replaceCut(int id) {
        if (disk(id).state() == DiskState.CUT || disk(id).state() == DiskState.FOREIGN) {
            cluster.kill(id);
            cluster.quorum().blankDisk(id);
            cluster.start(id);
        }
    }

    /**
     * As many voters as possible are away while a majority continues. Then one voter of that majority returns with an
     * older directory, together with those that were away, and the rest is down. If the guards fail, they form a
     * majority that has lost entries.
     */
    boolean putBack() {
        int id = victims.anyVoter();
        List<Integer> others =
                cluster.voterIds().stream().filter(other -> other != id).toList();
        List<Integer> away = others.subList(0, cluster.shape().voters() / 2);
        if (others.isEmpty()
                || others.stream().anyMatch(other -> !cluster.node(other).runs())
                || !cluster.node(id).runs()) {
            return false;
        }
        away.forEach(cluster::kill);
        round.after(1000 * MS + random.nextLong(4000 * MS), () -> {
            if (putBack(id)) {
                others.stream().filter(other -> !away.contains(other)).forEach(cluster::kill);
            }
            away.forEach(cluster::start);
            round.within(8000, () -> others.forEach(cluster::start));
            round.within(12_000, () -> bringBack(id));
        });
        return true;
    }

    /**
     * Kills a voter, restores its directory to the state before its latest start, and starts it; false if that is not
     * allowed now.
     */
    private boolean putBack(int id) {
        // A voter that is being replaced does not take part: it has nothing to lose, and the directory that is restored
        // later must be complete.
        if (!mayDamage(id) || disk(id).state() != DiskState.WHOLE) {
            return false;
        }
        cluster.kill(id);
        int held = disk(id).held();
        disk(id).putBack();
        int before = disk(id).held();
        cluster.trace(() -> "voter " + id + " held " + held + " and is restored to " + before);
        cluster.quorum().memory().wipe(id);
        cluster.start(id);
        return true;
    }

    /** Restores the newest directory of a voter. */
    private void bringBack(int id) {
        if (disk(id).state() == DiskState.OLD) {
            cluster.kill(id);
            int held = disk(id).bringBack();
            cluster.trace(() -> "the newest directory of voter " + id + " is brought back: it held " + held);
            cluster.start(id);
        }
    }

    /** Gives every voter its newest directory, or an empty one if its directory was damaged. */
    void heal(int id) {
        formatRemoved(id);
        replaceCut(id);
        bringBack(id);
    }
}
