package io.muster.quorum.durability;

import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.DurableFiles;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.files.DivergedLogs;
import io.muster.quorum.files.RaftFiles;
import io.muster.rpc.v1.VoterHalt;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.Nullable;

/** Keeps a running voter's mark up to date with the term, vote and log on its disk. Thread-safe. */
public final class OwnProgress implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(OwnProgress.class);
    private static final long FLUSH_NS_MAX = 1_000_000_000;
    private static final long FLUSH_POLL_NS = 200_000;

    private final StorageDirectory storage;
    private final CommittedMark mark;
    private final DurableTerm term;
    private final StoredConfiguration configuration;
    private final Consumer<IOException> onDiskFailure;
    private final FirstReply firstReply;
    private final Consumer<VoterHalt> onHalt;
    private final OpenFiles files;
    private final Truncations truncations = new Truncations(this::requireTakesPart);
    private final AtomicBoolean isHalted = new AtomicBoolean();
    private volatile boolean hasReplied;
    private volatile RaftServer.@Nullable Division division;
    private volatile TruncationRecord truncated;

    /** What is written before this voter answers another one for the first time. */
    public interface FirstReply {
        void prepare() throws IOException;
    }

    /**
     * @param firstReply run once in a process, before the first answer to another voter
     * @param onDiskFailure called when the mark cannot be written; the voter must then stop
     * @param onHalt called once, when this voter has ceased to answer, vote and flush
     */
    public OwnProgress(
            StorageDirectory storage,
            FirstReply firstReply,
            Consumer<IOException> onDiskFailure,
            Consumer<VoterHalt> onHalt)
            throws IOException {
        this.onHalt = onHalt;
        this.firstReply = firstReply;
        this.mark = new CommittedMark(storage.committedMark());
        this.storage = storage;
        this.files = new OpenFiles(StartChecks.current(storage), mark);
        this.truncated = TruncationRecord.read(storage);
        try {
            this.configuration = new StoredConfiguration(storage, mark);
            this.term = new DurableTerm(StartChecks.current(storage), mark, this::requireTakesPart, onDiskFailure);
        } catch (IOException e) {
            mark.close();
            throw e;
        }
        this.onDiskFailure = onDiskFailure;
    }

    /** Called before each answer to another voter. Returns false if it must not be sent. */
    boolean takesPart() {
        if (isHalted()) {
            return false;
        }
        if (!hasReplied) {
            synchronized (this) {
                hasReplied = hasReplied || writes(firstReply::prepare);
            }
        }
        return hasReplied;
    }

    /** Whether the log is open. */
    boolean hasStarted() {
        return division != null;
    }

    boolean isHalted() {
        return isHalted.get();
    }

    /** Leaves the quorum, because this voter has committed something else than its leader. */
    public void diverged(String proof) {
        if (isHalted.compareAndSet(false, true)) {
            try {
                DivergedLogs.mark(storage, proof);
            } catch (IOException e) {
                LOG.error(
                        "Cannot mark the log in {} as diverged ({}). Copy it before you restart this node.",
                        storage.path(),
                        e.toString());
            }
            onHalt.accept(Halt.diverged(storage.identity().nodeId(), proof));
        }
    }

    /** Leaves the quorum if the files are gone. Returns false if this voter has left it, for whatever reason. */
    public boolean checkFiles() {
        Optional<Path> lost = isHalted() ? Optional.empty() : files.lost();
        if (lost.isPresent() && isHalted.compareAndSet(false, true)) {
            onHalt.accept(Halt.filesLost(storage.identity().nodeId(), lost.get()));
        }
        return !isHalted();
    }

    /** Precedes each flush, term and vote. */
    private void requireTakesPart() throws IOException {
        if (!checkFiles()) {
            throw new IOException("this voter has left the quorum");
        }
    }

    /** Returns false if the write failed, which stops the voter. */
    private boolean writes(CheckedRunnable<IOException> write) {
        try {
            write.run();
            return true;
        } catch (IOException e) {
            onDiskFailure.accept(e);
            return false;
        }
    }

    /** Stops the voter, and the calling thread's work, if the write fails. */
    void write(CheckedRunnable<IOException> write) {
        if (!writes(write)) {
            throw new IllegalStateException("The voter is stopping, because its disk failed");
        }
    }

    void fail(IOException cause) {
        onDiskFailure.accept(cause);
    }

    DurableTerm term() {
        return term;
    }

    /** The state machine must give this to Ratis. */
    public Truncations truncations() {
        return truncations;
    }

    /** Follows this division from now on. */
    public void follow(RaftServer.Division running) {
        files.follow(running.getRaftLog());
        division = running;
        var _ = checkFiles();
        note();
        var unused = noteSnapshot();
    }

    /**
     * Waits until the entries up to {@code index} are on the disk; returns false after a timeout. They nearly always are. But Ratis
     * acknowledges entries that it receives a second time at once, even if their first write is still in progress.
     */
    boolean awaitFlushed(long index) {
        RaftServer.Division running = division;
        long beganNs = System.nanoTime();
        while (running != null && durableIndex(running.getRaftLog()) < index) {
            if (System.nanoTime() - beganNs > FLUSH_NS_MAX) {
                return false;
            }
            LockSupport.parkNanos(FLUSH_POLL_NS);
        }
        return true;
    }

    /**
     * Makes the reply to a heartbeat acknowledge the committed entries on this disk. Ratis never repeats a lost acknowledgement of those, so
     * on an idle log the leader would consider this voter behind forever.
     *
     * @param previousIndex the entry that precedes the heartbeat. The leader's appender fails if an acknowledgement overtakes the entries
     *     that it is about to send
     */
    AppendEntriesReplyProto acknowledgeCommitted(AppendEntriesReplyProto reply, long previousIndex) {
        RaftServer.Division running = division;
        long index = Math.min(previousIndex, Math.min(reply.getFollowerCommit(), durableIndex()));
        // 0 also stands for no previous entry. After a change of term, the entries may be those of another leader.
        boolean matchesLeader =
                index > 0 && running != null && running.getInfo().getCurrentTerm() == reply.getTerm();
        return matchesLeader
                        && reply.getIsHearbeat()
                        && reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
                ? reply.toBuilder().setMatchIndex(index).build()
                : reply;
    }

    /** The last entry that is known to be on the disk. Never waits for I/O. */
    public long durableIndex() {
        RaftServer.Division running = division;
        return running == null ? -1 : durableIndex(running.getRaftLog());
    }

    long durableIndex(RaftLog log) {
        return truncations.durableIndex(log::getFlushIndex);
    }

    /** Advances the mark to the last entry that is fsynced to the log. Cheap if nothing changed. */
    public void note() {
        RaftServer.Division running = division;
        if (running == null) {
            return;
        }
        RaftLog log = running.getRaftLog();
        try {
            TermIndex written = log.getTermIndex(durableIndex(log));
            if (written != null && written.getIndex() <= durableIndex(log)) { // it may have been replaced meanwhile
                mark.written(written.getTerm(), written.getIndex());
            }
        } catch (IOException e) {
            onDiskFailure.accept(e);
        } catch (IllegalStateException e) {
            LOG.debug("The log was closed", e);
        }
    }

    /** Entries from a leader arrived: the mark no longer covers the entries that they replace. Returns false if they must be dropped. */
    boolean beforeAppend(AppendEntriesRequestProto append) {
        RaftServer.Division running = division;
        if (running == null || append.getLeaderTerm() < mark.content().reached().term()) {
            return true;
        }
        RaftLog log = running.getRaftLog();
        try {
            for (LogEntryProto entry : append.getEntriesList()) {
                TermIndex own = entry.getIndex() < log.getNextIndex() ? log.getTermIndex(entry.getIndex()) : null;
                if (own == null) {
                    break;
                }
                if (own.getTerm() != entry.getTerm()) {
                    return writes(() -> willEndAt(log, log.getTermIndex(entry.getIndex() - 1), append.getLeaderTerm()));
                }
            }
        } catch (IllegalStateException e) {
            LOG.debug("The log was closed", e);
        }
        return true;
    }

    /** Records a truncation of the log, and moves the mark back to the last entry that is kept, if any. */
    void willEndAt(RaftLog log, @Nullable TermIndex last, long leaderTerm) throws IOException {
        VoterPosition kept = positionOf(last);
        VoterPosition lastInMemory = positionOf(log.getLastEntryTermIndex());
        synchronized (mark) {
            VoterPosition marked = mark.content().reached();
            VoterPosition end = lastInMemory.furthest(marked);
            if (!kept.logEndsBefore(end)) {
                return;
            }
            TruncationRecord next = truncated.followedBy(end, marked.logEndsBefore(kept) ? marked : kept);
            next.write(storage);
            truncated = next;
            // A repeated append may find the leader's own entries in the log already.
            mark.cutting(kept.lastTerm(), kept.lastIndex(), Math.min(end.lastTerm() + 1, leaderTerm));
        }
    }

    private static VoterPosition positionOf(@Nullable TermIndex entry) {
        return entry == null ? VoterPosition.NONE : new VoterPosition(0, entry.getTerm(), entry.getIndex());
    }

    /** Makes a snapshot that is ahead of the log durable, and advances the mark to it. Returns false if the disk failed. */
    boolean noteSnapshot() {
        return checkFiles()
                && writes(() -> {
                    for (RaftFiles.Snapshot snapshot : RaftFiles.snapshots(storage.raftDirectory())) {
                        if (mark.content()
                                .reached()
                                .logEndsBefore(new VoterPosition(0, snapshot.term(), snapshot.index()))) {
                            Path snapshots = DurableFiles.parentOf(snapshot.file());
                            DurableFiles.syncDirectory(snapshots);
                            DurableFiles.syncDirectory(DurableFiles.parentOf(snapshots));
                            mark.written(snapshot.term(), snapshot.index());
                        }
                    }
                });
    }

    /** Ratis has applied this configuration, or received it with a snapshot. Throws unless it is on the disk. */
    public void verifyConfiguration(LogEntryProto entry) {
        write(() -> configuration.verify(entry));
    }

    void storeConfiguration(LogEntryProto entry) {
        write(() -> configuration.store(entry));
    }

    /** The position of this voter. Its disk must never be behind this again, except by a recorded truncation. */
    public VoterPosition reached() {
        VoterPosition at = mark.content().reached();
        return at.lastTerm() < 0 ? new VoterPosition(at.term(), 0, -1) : truncated.excuse(at);
    }

    @Override
    public void close() {
        division = null;
        try {
            mark.close();
        } catch (IOException e) {
            // Already reported when the mark was written.
        }
    }
}
