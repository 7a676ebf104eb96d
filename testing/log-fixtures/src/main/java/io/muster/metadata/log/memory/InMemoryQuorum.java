package io.muster.metadata.log.memory;

import io.muster.log.v1.LogEntry;
import io.muster.log.v1.SnapshotChunk;
import io.muster.log.v1.SnapshotHeader;
import io.muster.metadata.image.ImageLoader;
import io.muster.metadata.image.ImageWriter;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.Leadership;
import io.muster.metadata.log.Replica;
import io.muster.metadata.log.ReplicationStatus;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.log.VoterView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Voters that share one replicated log, driven step by step. Not thread-safe.
 *
 * <p>The model: there is one committed log, which only grows, and the uncommitted tail of the latest elected leader. An
 * election starts a new term. It keeps the part of the tail that the winner had, as given by the caller, and the rest
 * is lost; Raft allows no other loss. A voter believes that it leads from {@link #establish} until it learns otherwise
 * ({@link #depose}, or an entry that only the next leader can have committed). So a deposed leader may continue for a
 * while, but its appends never commit. Each voter applies the committed log at its own pace ({@link #deliver}), through
 * {@link Replica}. A disk contains only a snapshot, stored as its pieces, so that every restart reads what {@link
 * ImageWriter} wrote; the rest of the log is delivered again.
 */
public final class InMemoryQuorum {
    /** Changes what voters read from their disks: for tests that plant bugs. */
    public interface Tampering {
        /** An entry that {@code voter} is about to apply. */
        default Slot read(int voter, Slot slot) {
            return slot;
        }

        /** How many of its {@code stored} entries a restarted voter applies before it has a view. */
        default int replayed(int stored) {
            return stored;
        }

        /** The view on which a voter's promises rest. */
        default VoterView viewed(VoterView view) {
            return view;
        }

        /** A piece of a snapshot that is about to be written. */
        default SnapshotChunk stored(SnapshotChunk chunk) {
            return chunk;
        }
    }

    private static final class Disk {
        private @Nullable SnapshotHeader header;
        private List<SnapshotChunk> chunks = List.of();
        private int applied;
        /** The number of committed entries in its log. A process has no view until it has applied that many. */
        private int stored;

        private MetadataImage load(MetadataImage first) {
            if (header == null) {
                return first;
            }
            ImageLoader loader = new ImageLoader(header);
            chunks.forEach(loader::add);
            return loader.finish();
        }
    }

    private final QuorumDriver driver;
    private final TreeMap<Integer, Disk> disks = new TreeMap<>();
    private final TreeMap<Integer, InMemoryMetadataLog> processes = new TreeMap<>();
    private final List<Slot> committed = new ArrayList<>();
    private final List<Slot> tail = new ArrayList<>();
    private final List<Slot> held = new ArrayList<>();
    private final Tampering tampering;
    private final VoterSets voterSets;
    /** What an empty disk starts from. */
    private MetadataImage first = MetadataImage.EMPTY;

    private int holding = -1;
    private long term;
    private int leader = -1;
    private boolean established;
    /** Length of the committed log at the latest election. A stale leader cannot know later entries. */
    private int committedAtElection;

    public InMemoryQuorum(SortedSet<Integer> voters, QuorumDriver driver) {
        this(voters, driver, new Tampering() {});
    }

    public InMemoryQuorum(SortedSet<Integer> voters, QuorumDriver driver, Tampering tampering) {
        this.tampering = tampering;
        this.driver = driver;
        this.voterSets = new VoterSets(voters);
        voters.forEach(v -> disks.put(v, new Disk()));
    }

    /** One voter with id 1 whose appends commit when {@link #settle} is called. Open it, start it, then {@link #lead}. */
    public static InMemoryQuorum single() {
        return new InMemoryQuorum(new TreeSet<>(List.of(1)), QuorumDriver.MANUAL);
    }

    /** One voter with id 1 that commits and applies inside {@code append}. The listener must allow calls from there. */
    public static InMemoryQuorum autoCommit() {
        AutoCommit auto = new AutoCommit();
        InMemoryQuorum quorum = new InMemoryQuorum(new TreeSet<>(List.of(1)), auto);
        auto.quorum = quorum;
        return quorum;
    }

    private static final class AutoCommit implements QuorumDriver {
        private @Nullable InMemoryQuorum quorum;
        private boolean settling;

        @Override
        public void onAppended(int voter) {
            if (quorum != null && !settling) {
                settling = true;
                try {
                    quorum.settle();
                } finally {
                    settling = false;
                }
            }
        }
    }

    // ---- processes

    /** Starts a process of the voter from what its disk holds. Any earlier process of it must be closed or crashed. */
    public InMemoryMetadataLog open(int voter) {
        if (processes.containsKey(voter)) {
            throw new IllegalStateException("voter " + voter + " runs already");
        }
        Disk disk = disk(voter);
        InMemoryMetadataLog log =
                new InMemoryMetadataLog(this, voter, disk.load(first), disk.applied, tampering.replayed(disk.stored));
        processes.put(voter, log);
        return log;
    }

    /** Kills a process: its callers get no more replies. */
    public void crash(int voter) {
        InMemoryMetadataLog log = processes.get(voter);
        if (log != null) {
            log.close();
        }
    }

    /** Empties the disk of a stopped voter, as if the disk was replaced; the leader fills it again. */
    public void wipe(int voter) {
        if (processes.containsKey(voter)) {
            throw new IllegalStateException("voter " + voter + " runs");
        }
        disk(voter);
        disks.put(voter, new Disk());
        // It keeps its Raft id here, so it must not promise from an older image than before.
        store(voter);
    }

    /** Replaces the log of all voters, which must be stopped, by an empty one that follows {@code image}, as a restore does. */
    public void beginWith(MetadataImage image) {
        List.copyOf(disks.keySet()).forEach(this::wipe);
        first = image;
        lose(0);
        tail.clear();
        held.clear();
        committedAtElection = 0;
    }

    void closed(InMemoryMetadataLog log) {
        processes.remove(log.voter());
        if (leader == log.voter()) {
            established = false;
        }
    }

    public Optional<InMemoryMetadataLog> process(int voter) {
        return Optional.ofNullable(processes.get(voter));
    }

    // ---- elections

    /** The ordinary case: elects and establishes {@code voter}, keeps the whole tail, and informs all voters. */
    public void lead(int voter) {
        elect(voter, tail.size());
        establish();
        tellEverybody();
    }

    /**
     * Elects {@code voter} in a new term. It does not lead until {@link #establish}.
     *
     * @param kept how many entries of the uncommitted tail the winner has; the rest is lost
     */
    public void elect(int voter, int kept) {
        InMemoryMetadataLog winner = running(voter);
        tail.subList(kept, tail.size()).clear();
        term++;
        leader = voter;
        established = false;
        committedAtElection = committed.size();
        if (winner.leadingTerm() != 0) {
            winner.stepDown("it was elected again, in term " + term);
        }
    }

    /** The elected voter commits the part of the old tail that it kept, as the first entry of its term would. */
    public void commitKept() {
        if (established) {
            throw new IllegalStateException("voter " + leader + " leads already");
        }
        committed.addAll(tail);
        tail.clear();
    }

    /** The elected voter commits what it kept, applies the whole log, and leads. */
    public void establish() {
        InMemoryMetadataLog winner = running(leader);
        commitKept();
        while (winner.applied() < committed.size()) {
            apply(winner);
        }
        established = true;
        winner.knows(new Leadership(term, leader, true));
        winner.leads(term);
    }

    /**
     * A voter learns that it no longer leads. The outcome of its appended but unapplied entries is now unknown to it.
     */
    public void depose(int voter, String why) {
        InMemoryMetadataLog log = processes.get(voter);
        if (log != null && log.leadingTerm() != 0) {
            if (voter == leader && log.leadingTerm() == term) {
                established = false;
            }
            log.knows(new Leadership(term, -1, false));
            log.stepDown(why);
        }
    }

    /** A voter learns who leads; a stale leader steps down. */
    public void tell(int voter) {
        InMemoryMetadataLog log = processes.get(voter);
        if (log == null || !established) {
            return;
        }
        if (voter != leader && log.leadingTerm() != 0) {
            depose(voter, "voter " + leader + " leads in term " + term);
        }
        log.knows(new Leadership(term, leader, voter == leader));
    }

    public void tellEverybody() {
        List.copyOf(processes.keySet()).forEach(this::tell);
    }

    /** The latest elected voter, or -1. */
    public int leader() {
        return leader;
    }

    /** True if the latest elected voter runs and leads. */
    public boolean isEstablished() {
        return established;
    }

    public long term() {
        return term;
    }

    // ---- the log

    void accept(InMemoryMetadataLog log, Slot slot) {
        if (holding == log.voter()) {
            held.add(slot);
        } else {
            land(log, slot);
        }
        driver.onAppended(log.voter());
    }

    private void land(InMemoryMetadataLog log, Slot slot) {
        if (established && log.voter() == leader && log.leadingTerm() == term) {
            tail.add(slot);
        }
        // The entries of a stale leader are never committed.
    }

    /** From now on, the appends of {@code voter} are delayed until {@link #releaseHeld}. */
    public void hold(int voter) {
        holding = voter;
    }

    /**
     * The delayed appends reach the log of the present leader, in the present term, whatever their original term was.
     * Entries that were written for this term are valid; the others must not change anything on any voter.
     */
    public int releaseHeld() {
        holding = -1;
        int landed = 0;
        if (established) {
            for (Slot slot : held) {
                tail.add(slot.term() == term ? slot : new Slot(term, slot.entry()));
                landed++;
            }
        }
        held.clear();
        if (landed > 0) {
            driver.onAppended(leader);
        }
        return landed;
    }

    /** Commits up to {@code count} entries of the leader's tail; only an established leader commits. */
    public int commit(int count) {
        if (!established) {
            return 0;
        }
        int n = Math.min(count, tail.size());
        committed.addAll(tail.subList(0, n));
        tail.subList(0, n).clear();
        return n;
    }

    /** The voter's log now contains all committed entries, whether or not it has applied them. */
    public void store(int voter) {
        disk(voter).stored = committed.size();
    }

    /**
     * Commits an entry that changes the voters, ahead of the tail. As in Raft, a majority of the old and of the new voters must {@link #store}
     * it; the caller does that before anything else happens.
     *
     * @param seats each on a node that was given to the constructor
     */
    public void changeVoters(List<VoterSeat> seats) {
        committed.add(
                new Slot(term, LogEntry.newBuilder().setControllerEpoch(term).build()));
        voterSets.add(committed.size(), seats);
    }

    /** The {@link VoterView#votersVersion} of the committed log. */
    public long votersVersion() {
        return voterSets.version(committed.size());
    }

    /** Drops committed entries, which Raft never does. For tests that plant bugs. */
    public void lose(int kept) {
        committed.subList(kept, committed.size()).clear();
        voterSets.cut(kept);
        disks.values().forEach(disk -> disk.stored = Math.min(disk.stored, kept));
    }

    /** Entries not committed yet. */
    public int tailLength() {
        return tail.size();
    }

    /** The committed log, oldest first; a view. */
    public List<Slot> committed() {
        return Collections.unmodifiableList(committed);
    }

    /**
     * Applies up to {@code count} committed entries on a voter. A deposed leader that does not know it yet gets the
     * entries that were committed before the next leader was elected, and learns from the first later entry that it is
     * deposed.
     */
    public int deliver(int voter, int count) {
        InMemoryMetadataLog log = processes.get(voter);
        if (log == null || !log.isStarted()) {
            return 0;
        }
        int done = 0;
        while (done < count && log.applied() < committed.size() && !log.isClosed()) {
            if (log.leadingTerm() != 0 && log.leadingTerm() != term && log.applied() >= committedAtElection) {
                depose(voter, "an entry of a later leader arrived");
            }
            apply(log);
            done++;
        }
        return done;
    }

    private void apply(InMemoryMetadataLog log) {
        Slot slot = committed.get(log.applied());
        Disk disk = disk(log.voter());
        disk.stored = Math.max(disk.stored, log.applied() + 1);
        log.apply(slot, tampering.read(log.voter(), slot));
    }

    /** Commits and delivers all entries. */
    public void settle() {
        boolean busy = true;
        while (busy) {
            busy = commit(Integer.MAX_VALUE) > 0;
            for (int voter : List.copyOf(processes.keySet())) {
                busy |= deliver(voter, Integer.MAX_VALUE) > 0;
            }
        }
    }

    // ---- snapshots

    /** Writes the voter's image to its disk; returns its next offset. */
    public long takeSnapshot(int voter) {
        InMemoryMetadataLog log = running(voter);
        MetadataImage image = log.image();
        List<SnapshotChunk> chunks = new ArrayList<>();
        ImageWriter.write(image, chunk -> chunks.add(tampering.stored(chunk)));
        Disk disk = disk(voter);
        disk.header = ImageWriter.header(image);
        disk.chunks = chunks;
        disk.applied = log.applied();
        return image.nextOffset();
    }

    /**
     * A voter that is behind gets the snapshot from another voter's disk instead of the missing entries; false if the
     * snapshot is not newer.
     */
    public boolean installSnapshot(int from, int to) {
        InMemoryMetadataLog log = running(to);
        Disk source = disk(from);
        if (source.header == null || source.applied <= log.applied() || log.leadingTerm() != 0) {
            return false;
        }
        Disk target = disk(to);
        target.header = source.header;
        target.chunks = source.chunks;
        target.applied = source.applied;
        target.stored = Math.max(target.stored, source.applied);
        log.replace(source.load(first), source.applied);
        return true;
    }

    // ---- calls from the processes

    MetadataImage first() {
        return first;
    }

    VoterView view(InMemoryMetadataLog log, int installedSnapshots) {
        int voter = log.voter();
        long version = voterSets.version(log.applied());
        return tampering.viewed(new VoterView(
                voter,
                voterSets.raftId(voter),
                log.image(),
                voterSets.between(log.applied(), disk(voter).stored),
                version,
                version + installedSnapshots,
                true));
    }

    List<VoterSeat> seats(int applied) {
        List<String> raftIds = voterSets.between(applied, applied).get(0);
        return disks.keySet().stream()
                .map(id -> new VoterSeat(voterSets.raftId(id), id, "memory:" + id))
                .filter(seat -> raftIds.contains(seat.raftId()))
                .toList();
    }

    QuorumDriver driver() {
        return driver;
    }

    ReplicationStatus replication(InMemoryMetadataLog asker) {
        List<ReplicationStatus.VoterStatus> voters = new ArrayList<>();
        for (int id : disks.keySet()) {
            InMemoryMetadataLog log = processes.get(id);
            voters.add(new ReplicationStatus.VoterStatus(
                    id,
                    "",
                    "memory:" + id,
                    log == null ? -1 : log.applied(),
                    id == asker.voter() ? 0 : log == null ? -1 : 1));
        }
        return new ReplicationStatus(
                asker.leadership(), committed.size() + tail.size(), committed.size(), asker.applied(), voters);
    }

    private InMemoryMetadataLog running(int voter) {
        InMemoryMetadataLog log = processes.get(voter);
        if (log == null) {
            throw new IllegalStateException("voter " + voter + " does not run");
        }
        return log;
    }

    private Disk disk(int voter) {
        Disk disk = disks.get(voter);
        if (disk == null) {
            throw new IllegalArgumentException("no voter has the id " + voter);
        }
        return disk;
    }
}
