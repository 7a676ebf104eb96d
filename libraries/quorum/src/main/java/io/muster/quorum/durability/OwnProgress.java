package io.muster.quorum.durability;

import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.DurableFiles;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.VoterPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** Keeps a running voter's mark up to date with the term, vote and log on its disk. Thread-safe. */
public final class OwnProgress implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(OwnProgress.class);
    private static final long FLUSH_NS_MAX = 1_000_000_000;
    private static final long FLUSH_POLL_NS = 200_000;

    private final CommittedMark mark;
    private final DurableTerm term;
    private final Path configuration;
    private final Consumer<IOException> onDiskFailure;
    private final FirstReply firstReply;
    private final Truncations truncations = new Truncations();
    private volatile boolean hasReplied;
    private volatile RaftServer.@Nullable Division division;
    private volatile @Nullable Runnable uncover;

    /** What is written before this voter answers another one for the first time. */
    public interface FirstReply {
        void prepare() throws IOException;
    }

    /**
     * @param firstReply run once in a process, before the first answer to another voter
     * @param onDiskFailure called when the mark cannot be written; the voter must then stop
     */
    public OwnProgress(StorageDirectory storage, FirstReply firstReply, Consumer<IOException> onDiskFailure)
            throws IOException {
        this.firstReply = firstReply;
        this.mark = new CommittedMark(storage.committedMark());
        this.term = new DurableTerm(StartChecks.current(storage), mark);
        this.configuration = StartChecks.configuration(storage);
        this.onDiskFailure = onDiskFailure;
    }

    /** Called before each answer to another voter. */
    void takesPart() {
        if (!hasReplied) {
            synchronized (this) {
                try {
                    if (!hasReplied) {
                        firstReply.prepare();
                        hasReplied = true;
                    }
                } catch (IOException e) {
                    onDiskFailure.accept(e);
                    throw new UncheckedIOException("cannot record this voter's participation", e);
                }
            }
        }
    }

    DurableTerm term() {
        return term;
    }

    /** The state machine must give this to Ratis. */
    public Truncations truncations() {
        return truncations;
    }

    /** Until this is closed, the voter's own vote is made durable before it asks others for theirs. */
    public void coverVotes(ByteString groupId, ByteString peerId) {
        VoteDurability.cover(groupId, peerId, term);
        uncover = () -> VoteDurability.forget(groupId, peerId);
    }

    /** Follows this division from now on. */
    public void follow(RaftServer.Division running) {
        division = running;
        term.sync();
        note();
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
        // Ratis commits index 0 without comparing logs. After a change of term, the entries may be those of another
        // leader.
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

    /** Entries from a leader arrived: the mark no longer covers the entries that they replace. */
    void beforeAppend(AppendEntriesRequestProto append) {
        term.heard(append.getLeaderTerm());
        RaftServer.Division running = division;
        if (running == null || append.getLeaderTerm() < mark.content().reached().term()) {
            return;
        }
        RaftLog log = running.getRaftLog();
        try {
            for (LogEntryProto entry : append.getEntriesList()) {
                TermIndex own = entry.getIndex() < log.getNextIndex() ? log.getTermIndex(entry.getIndex()) : null;
                if (own == null) {
                    return;
                }
                if (own.getTerm() != entry.getTerm()) {
                    willEndAt(log.getTermIndex(entry.getIndex() - 1), entry.getTerm());
                    return;
                }
            }
        } catch (IllegalStateException e) {
            LOG.debug("The log was closed", e);
        }
    }

    /** Moves the mark back to the last entry that is kept, if any. It advances again with the first entry of {@code nextTerm} or a later term. */
    void willEndAt(@Nullable TermIndex kept, long nextTerm) {
        try {
            mark.cutting(kept == null ? 0 : kept.getTerm(), kept == null ? -1 : kept.getIndex(), nextTerm);
        } catch (IOException e) {
            onDiskFailure.accept(e);
        }
    }

    /** Makes the file that lists the voters durable and records that it exists. Ratis does not fsync its name. */
    public void noteConfiguration() {
        try {
            if (!mark.content().configured() && Files.exists(configuration)) {
                DurableFiles.syncDirectory(DurableFiles.parentOf(configuration));
                mark.configured();
            }
        } catch (IOException e) {
            onDiskFailure.accept(e);
        }
    }

    /** The position of this voter. Its disk must never be behind this again. */
    public VoterPosition reached() {
        VoterPosition at = mark.content().reached();
        return at.lastTerm() < 0 ? new VoterPosition(at.term(), 0, -1) : at;
    }

    @Override
    public void close() {
        division = null;
        Runnable covered = uncover;
        if (covered != null) {
            covered.run();
        }
        try {
            mark.close();
        } catch (IOException e) {
            // Already reported when the mark was written.
        }
    }
}
