package io.muster.testkit.sim.nemesis;

import io.muster.metadata.log.memory.InMemoryQuorum;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.quorum.SimQuorum;
import io.muster.testkit.sim.world.EventQueue;
import io.muster.testkit.sim.world.SimMachine;
import io.muster.testkit.sim.world.SimProcess;
import java.util.SplittableRandom;

/**
 * Unpleasant but legal behaviour of the Raft log: elections, late appends, lagging voters and slow disks. Not
 * thread-safe.
 */
final class QuorumFaults {
    private static final long MS = 1_000_000;
    /** A disk that would be slower than this hangs completely. */
    private static final long HUNG_FROM_MS = 1100;

    private final SimCluster cluster;
    private final SimQuorum quorum;
    private final EventQueue queue;
    private final SplittableRandom random;
    private final Victims victims;
    private final FaultRound round;

    QuorumFaults(SimCluster cluster, SplittableRandom random, Victims victims, FaultRound round) {
        this.cluster = cluster;
        this.quorum = cluster.quorum();
        this.queue = cluster.queue();
        this.random = random;
        this.victims = victims;
        this.round = round;
    }

    boolean elect() {
        int kept = random.nextInt(quorum.memory().tailLength() + 1);
        quorum.elect(victims.anyVoter(), kept);
        return true;
    }

    /** An entry is uncommitted for only a few milliseconds, so this waits for one, and then elects a voter that lacks it. */
    void loseNextTail() {
        int tail = quorum.memory().tailLength();
        if (tail == 0) {
            round.after(2 * MS, this::loseNextTail);
        } else {
            quorum.elect(victims.anyVoter(), random.nextInt(tail));
        }
    }

    boolean holdAppends() {
        int leader = quorum.leader();
        if (leader < 0) {
            return false;
        }
        InMemoryQuorum memory = quorum.memory();
        memory.hold(leader);
        // Sometimes long enough for other voters to lead in between; the delayed appends still arrive.
        if (random.nextBoolean()) {
            round.within(300, () -> quorum.elect(victims.anyVoter(), 0));
        }
        queue.after(100 * MS + random.nextLong(1500 * MS), memory::releaseHeld);
        return true;
    }

    boolean lag() {
        quorum.lag(victims.anyVoter());
        round.within(10_000, () -> quorum.lag(-1));
        return true;
    }

    boolean installSnapshot() {
        int leader = quorum.leader();
        int to = victims.anyVoter();
        SimMachine machine = cluster.node(to).machine();
        if (leader < 0 || leader == to || cluster.node(to).voter() == null || !machine.isAwake()) {
            return false;
        }
        quorum.memory().takeSnapshot(leader);
        return quorum.memory().installSnapshot(leader, to);
    }

    boolean slowDisk() {
        int voter = victims.anyVoter();
        long maxMs = 20 + random.nextLong(1500);
        if (maxMs > HUNG_FROM_MS) {
            quorum.hangDisk(voter, true);
        } else {
            quorum.slowDisk(voter, maxMs);
        }
        round.within(10_000, this::mendDisk);
        return true;
    }

    boolean stallDisks() {
        quorum.stallDisks(true);
        round.within(random.nextBoolean() ? 3000 : 20_000, () -> quorum.stallDisks(false));
        return true;
    }

    boolean gap() {
        boolean restarts = random.nextBoolean();
        long gapNs = (2000 + random.nextLong(4000)) * MS;
        for (int id : cluster.voterIds()) {
            SimProcess process = cluster.node(id).machine().process();
            if (restarts) {
                cluster.kill(id);
                round.after(gapNs, () -> cluster.start(id));
            } else if (process != null && cluster.node(id).machine().isAwake()) {
                process.pause();
                round.after(gapNs, process::resume);
            }
        }
        return true;
    }

    private void mendDisk() {
        quorum.slowDisk(-1, 1);
        quorum.hangDisk(-1, false);
    }

    void heal() {
        quorum.stallDisks(false);
        quorum.lag(-1);
        mendDisk();
    }
}
