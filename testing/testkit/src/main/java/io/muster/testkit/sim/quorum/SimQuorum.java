package io.muster.testkit.sim.quorum;

import io.muster.log.v1.Batch;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.Leadership;
import io.muster.metadata.log.memory.InMemoryMetadataLog;
import io.muster.metadata.log.memory.InMemoryQuorum;
import io.muster.metadata.log.memory.QuorumDriver;
import io.muster.metadata.log.memory.Slot;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.leadership.DiskWatch;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.world.DiskState;
import io.muster.testkit.sim.world.EventQueue;
import io.muster.testkit.sim.world.SimDisk;
import io.muster.testkit.sim.world.SimNetwork;
import io.muster.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Drives the voters' log as Raft would: it commits entries when a majority is reachable, elects a new leader when the
 * old one is lost, informs deposed leaders late, and delivers entries to each voter at its own pace. Not thread-safe.
 */
public final class SimQuorum implements QuorumDriver {
    private static final long MS = 1_000_000;
    private static final long ELECTION_TIMEOUT_NS = 500 * MS;
    /** A voter takes a snapshot once in this many checks, on average. */
    private static final int SNAPSHOT_ODDS = 600;

    private static final long LOOK_EVERY_NS = 100 * MS;
    private static final long DISK_LOOK_NS = 25 * MS;
    /** A voter that is further behind than this gets a snapshot, because the missing entries are purged. */
    private static final int PURGED_AFTER = 1000;

    private final SimWorld world;
    private final EventQueue queue;
    private final SimNetwork network;
    private final SplittableRandom random;
    private final List<Integer> ids;
    private final InMemoryQuorum quorum;
    private final SimMembers members;
    private final QuorumBugs bugs;
    private final VoterReach reach;
    private final SimAdmission admission;
    private final QuorumListener listener;
    private int read;
    private boolean committing;
    /** When an election is due because no leader reaches a majority; -1 while one does. */
    private long electAtNs = -1;

    private int lagging = -1;
    private int slowDisk = -1;
    private long slowDiskMaxNs = 1;
    private int hungDisk = -1;
    private boolean areDisksStalled;
    private final DiskWatch diskWatch;
    private long lostTails;
    private long snapshotInstalls;

    /**
     * @param ids the nodes that may vote; all do at first
     * @param leaseMs the length of a lease; a leader whose disk is slower than a certain share of it transfers
     *     leadership
     */
    public SimQuorum(
            SimWorld world,
            String clusterId,
            List<Integer> ids,
            VoterRules rules,
            long leaseMs,
            QuorumBugs bugs,
            QuorumListener listener,
            SplittableRandom random) {
        this.world = world;
        this.queue = world.queue();
        this.network = world.network();
        this.listener = listener;
        this.ids = ids;
        this.random = random;
        this.quorum = new InMemoryQuorum(new TreeSet<>(ids), this, bugs.tampering());
        this.members = new SimMembers(clusterId, ids, rules);
        this.bugs = bugs;
        this.reach = new VoterReach(world, quorum, ids, members);
        this.admission = new SimAdmission(
                world, clusterId, members, id -> leader() >= 0 && network.connected(leader(), id), bugs);
        this.diskWatch = new DiskWatch(QuorumSettings.slowDiskMs(leaseMs) * MS, 2 * LOOK_EVERY_NS);
        queue.after(0, this::look);
    }

    public List<Integer> voters() {
        return ids;
    }

    public InMemoryQuorum memory() {
        return quorum;
    }

    public SimAdmission admission() {
        return admission;
    }

    /** The voter that leads and can reach a majority, or -1. */
    public int leader() {
        return quorum.isEstablished() && reach.reachesMajority(quorum.leader()) ? quorum.leader() : -1;
    }

    /** Elections that lost some of the uncommitted tail. */
    public long lostTails() {
        return lostTails;
    }

    /** Snapshots that voters got because the entries that they lacked were purged. */
    public long snapshotInstalls() {
        return snapshotInstalls;
    }

    /** From now on, {@code voter} applies the log late; -1 for none. */
    public void lag(int voter) {
        lagging = voter;
    }

    /** From now on, each append of {@code voter} takes up to {@code maxMs} longer; -1 for none. */
    public void slowDisk(int voter, long maxMs) {
        slowDisk = voter;
        slowDiskMaxNs = maxMs * MS;
    }

    /**
     * From now on, {@code voter} finishes no write; -1 for none.
     *
     * @param handsOver whether it monitors its disk and transfers leadership, as a real voter does
     */
    public void hangDisk(int voter, boolean handsOver) {
        hungDisk = voter;
        diskWatch.forget();
        if (voter >= 0 && handsOver) {
            lookAtDisk();
        }
    }

    /** While the disks of all voters stall, nothing is committed and nobody is elected. */
    public void stallDisks(boolean stalled) {
        areDisksStalled = stalled;
    }

    private boolean canCommit(int leader) {
        return !areDisksStalled && leader != hungDisk && reach.reachesMajority(leader);
    }

    private void lookAtDisk() {
        if (hungDisk < 0) {
            return;
        }
        queue.after(DISK_LOOK_NS, this::lookAtDisk);
        int leader = quorum.leader();
        if (leader != hungDisk || !quorum.isEstablished() || !reach.runs(leader)) {
            diskWatch.forget();
            return;
        }
        List<Integer> others = ids.stream()
                .filter(id -> id != leader && reach.votes(id) && network.connected(leader, id))
                .toList();
        long flushed = quorum.committed().size();
        long last = flushed + quorum.tailLength();
        boolean enough = 2 * others.size() > members.size();
        if (diskWatch.isBehind(flushed, last, enough ? last : -1, queue.nowNs())) {
            onResigning(leader);
        }
    }

    /** Whether every node that may vote does. */
    public boolean isComplete() {
        return members.size() == ids.size();
    }

    /**
     * The controller lets a node vote no longer; false if it refuses. The node votes again once it has caught up with an empty directory, as
     * with controller.quorum.auto.join.enable.
     */
    public boolean removeVoter(int voter) {
        int leader = leader();
        if (leader < 0 || leader == voter || !members.has(voter) || !canCommit(leader)) {
            return false;
        }
        List<Integer> reached = reach.reached(leader);
        if (!members.remove(voter, bugs.trustsSilentVoters() ? ids : reached)) {
            return false;
        }
        commitVoters(reached);
        if (!reach.reachesMajority(leader)) {
            throw new InvariantBroken(12, "voter " + voter + " was removed, and the others can decide nothing");
        }
        world.trace(() -> "voter " + voter + " is removed");
        return true;
    }

    /** True for a former voter that still has its directory. It gets no entries, but may answer brokers. */
    public boolean isRemoved(int id) {
        return !members.has(id) && ids.contains(id) && disk(id).state() != DiskState.BLANK;
    }

    private void commitVoters(List<Integer> storing) {
        quorum.changeVoters(members.seats());
        storing.forEach(this::store);
        readCommitted();
        deliverSoon();
    }

    /** A replaced voter that has all acknowledged entries again counts towards a majority. */
    private void rejoin(int id, int leader) {
        List<Integer> reached = reach.reached(leader);
        if (!canCommit(leader) || !members.add(id, reached)) {
            return;
        }
        world.trace(() -> "voter " + id + " is added");
        commitVoters(reached);
        quorum.store(id);
        disk(id).caughtUp(quorum.committed().size());
    }

    /** Empties the directory of a stopped voter, which does not take part until it has caught up. */
    public void blankDisk(int voter) {
        quorum.wipe(voter);
        admission.format(voter);
        disk(voter).blank();
    }

    /** All voters, which must be stopped, get the log of a new generation that begins with {@code first}. */
    public void beginGeneration(MetadataImage first) {
        quorum.beginWith(first);
        read = 0;
        admission.found();
        ids.forEach(id -> disk(id).beginGeneration());
    }

    /**
     * A majority of running voters with intact, fast disks that all reach each other; empty if none is found. They need not
     * have been admitted yet.
     */
    public List<Integer> healthyMajority() {
        if (slowDisk >= 0 || hungDisk >= 0 || areDisksStalled) {
            return List.of();
        }
        List<Integer> healthy = ids.stream()
                .filter(id -> members.has(id) && world.machine(id).isAwake() && disk(id).state() == DiskState.WHOLE)
                .toList();
        for (int first : healthy) {
            List<Integer> connected = new ArrayList<>(List.of(first));
            for (int id : healthy) {
                if (id != first && connected.stream().allMatch(other -> network.connected(id, other))) {
                    connected.add(id);
                }
            }
            if (2 * connected.size() > members.size()) {
                return connected;
            }
        }
        return List.of();
    }

    private SimDisk disk(int id) {
        return world.machine(id).disk();
    }

    /** All reachable voters store all committed entries on their disks. */
    private void hold(int leader) {
        reach.reached(leader).forEach(this::store);
    }

    private void store(int id) {
        disk(id).hold(quorum.committed().size());
        quorum.store(id);
    }

    /** Entries that the electing majority has lost are lost for good. Only a planted bug can lead to this. */
    private void loseForgotten(int winner) {
        int most = reach.reached(winner).stream()
                .mapToInt(id -> disk(id).held())
                .max()
                .orElse(0);
        if (most < quorum.committed().size()) {
            world.trace(() -> "committed entries from " + most + " on are forgotten");
            quorum.lose(most);
            read = Math.min(read, most);
        }
    }

    // ---- appending and committing

    @Override
    public void onAppended(int voter) {
        if (!committing) {
            committing = true;
            queue.after(appendNs(), this::commit);
        }
    }

    private long appendNs() {
        long slow = quorum.leader() == slowDisk ? random.nextLong(slowDiskMaxNs) : 0;
        return 300_000 + random.nextLong(3 * MS) + slow;
    }

    private void commit() {
        committing = false;
        if (!quorum.isEstablished() || quorum.tailLength() == 0) {
            return;
        }
        int leader = quorum.leader();
        if (canCommit(leader)) {
            // The latest appends may still be in transit.
            quorum.commit(1 + random.nextInt(quorum.tailLength()));
            hold(leader);
            readCommitted();
            deliverSoon();
        }
        if (quorum.tailLength() > 0) {
            committing = true;
            queue.after(canCommit(leader) ? appendNs() : 20 * MS, this::commit);
        }
    }

    private void readCommitted() {
        List<Slot> log = quorum.committed();
        while (read < log.size()) {
            Slot slot = log.get(read++);
            queue.mix(slot.term());
            for (Batch b : slot.entry().getBatchesList()) {
                queue.mix(b.getBaseOffset() ^ b.getTimestampMs() << 20 ^ b.getRecordsCount());
                world.trace(() -> "committed " + b.getBaseOffset() + " in term " + slot.term() + ": "
                        + b.getCause().getKind() + ", " + b.getCause().getSentence());
            }
            listener.onCommitted(slot);
        }
    }

    private void deliverSoon() {
        for (int id : ids) {
            InMemoryMetadataLog log = quorum.process(id).orElse(null);
            if (log == null || isRemoved(id)) {
                continue;
            }
            if (id == quorum.leader()) {
                reach.process(log).after(50_000 + random.nextLong(500_000), () -> deliver(log, Integer.MAX_VALUE));
            } else if (id != lagging && network.connected(quorum.leader(), id)) {
                long delay = network.delayNs(quorum.leader(), id) * 2;
                reach.process(log).after(delay, () -> deliver(log, 1 + random.nextInt(20)));
            }
        }
    }

    private void deliver(InMemoryMetadataLog log, int count) {
        if (reach.isOpen(log) && !isRemoved(log.voter())) {
            quorum.deliver(log.voter(), count);
            listener.onStep();
        }
    }

    // ---- leadership

    /** A periodic check that finds what the timers of a Raft server would. */
    private void look() {
        queue.after(LOOK_EVERY_NS, this::look);
        int leader = leader();
        if (leader >= 0) {
            electAtNs = -1;
            keepUp(leader);
        } else if (electAtNs < 0) {
            electAtNs = queue.nowNs() + ELECTION_TIMEOUT_NS + random.nextLong(ELECTION_TIMEOUT_NS);
        } else if (queue.nowNs() >= electAtNs) {
            electSomebody();
        }
        for (int id : ids) {
            stepDownIfAlone(id);
            if (random.nextInt(SNAPSHOT_ODDS) == 0 && reach.runs(id)) {
                quorum.takeSnapshot(id);
            }
        }
    }

    /** Followers that are behind catch up and learn who leads. */
    private void keepUp(int leader) {
        for (int id : ids) {
            InMemoryMetadataLog log = quorum.process(id).orElse(null);
            if (log == null || !network.connected(leader, id) || isRemoved(id)) {
                continue;
            }
            Leadership known = log.leadership();
            if (known.leaderId() != leader || known.epoch() != quorum.term()) {
                reach.process(log).run(() -> {
                    if (reach.isOpen(log)) {
                        quorum.tell(id);
                    }
                });
            }
            int behind = quorum.committed().size() - log.applied();
            if (behind > 0 && id != lagging) {
                reach.process(log).run(() -> catchUp(log, leader));
            } else if (behind == 0 && disk(id).state() == DiskState.BLANK) {
                rejoin(id, leader);
            }
            if (reach.votes(id)) {
                disk(id).hold(Math.max(disk(id).held(), log.applied()));
                admission.show(world.machine(id));
            }
        }
        if (quorum.tailLength() > 0) {
            onAppended(leader);
        }
    }

    private void catchUp(InMemoryMetadataLog log, int leader) {
        if (!reach.isOpen(log)) {
            return;
        }
        if (quorum.committed().size() - log.applied() > PURGED_AFTER
                && quorum.process(leader).isPresent()) {
            quorum.takeSnapshot(leader);
            snapshotInstalls += quorum.installSnapshot(leader, log.voter()) ? 1 : 0;
        }
        deliver(log, 200);
    }

    /** A leader that has lost its majority notices this within two election timeouts. */
    private void stepDownIfAlone(int id) {
        InMemoryMetadataLog log = quorum.process(id).orElse(null);
        if (log == null || log.leadingTerm() == 0 || !world.machine(id).isAwake()) {
            return;
        }
        if (!reach.reachesMajority(id) && random.nextInt(12) == 0) {
            quorum.depose(id, "no majority answers");
        }
    }

    private void electSomebody() {
        List<Integer> able = ids.stream()
                .filter(id -> id != hungDisk && reach.reachesMajority(id))
                .toList();
        electAtNs = -1;
        if (!able.isEmpty()) {
            int kept = random.nextInt(quorum.tailLength() + 1);
            elect(able.get(random.nextInt(able.size())), random.nextBoolean() ? quorum.tailLength() : kept);
        }
    }

    /** Elects a voter that can reach a majority. It leads a moment later, unless something happens in between. */
    public void elect(int id, int kept) {
        if (areDisksStalled || !reach.reachesMajority(id)) {
            return;
        }
        if (kept < quorum.tailLength()) {
            lostTails++;
        }
        loseForgotten(id);
        quorum.elect(id, kept);
        long term = quorum.term();
        world.trace(() -> "voter " + id + " is elected in term " + term);
        queue.after(appendNs() * 2, () -> {
            if (quorum.term() == term && !quorum.isEstablished() && reach.reachesMajority(id)) {
                quorum.process(id).ifPresent(log -> reach.process(log).run(this::establish));
            }
        });
    }

    private void establish() {
        // A starved process gets here late, and may have lost its majority since the election.
        if (quorum.process(quorum.leader()).isEmpty()
                || quorum.isEstablished()
                || !reach.reachesMajority(quorum.leader())) {
            return;
        }
        quorum.commitKept();
        hold(quorum.leader());
        readCommitted();
        quorum.establish();
        listener.onStep();
    }

    @Override
    public void onResigning(int voter) {
        handOver(voter, ids);
    }

    @Override
    public void onTransferring(int voter, int successor) {
        handOver(voter, List.of(successor));
    }

    private void handOver(int voter, List<Integer> candidates) {
        List<Integer> others =
                candidates.stream().filter(id -> id != voter && canCommit(id)).toList();
        queue.after(appendNs(), () -> {
            if (quorum.leader() == voter && !others.isEmpty()) {
                elect(others.get(random.nextInt(others.size())), quorum.tailLength());
            } else {
                quorum.process(voter).ifPresent(InMemoryMetadataLog::resignationFailed);
            }
        });
    }

    @Override
    public void onLeaderIsGone(int voter, int deadLeader) {
        if (quorum.leader() == deadLeader
                && leader() < 0
                && quorum.process(deadLeader).isEmpty()) {
            electAtNs = queue.nowNs();
        }
    }
}
