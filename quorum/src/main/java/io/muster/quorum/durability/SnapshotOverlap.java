package io.muster.quorum.durability;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Applies Raft's rule for a snapshot that ends inside the receiver's log. Ratis 3.3 assumes that the log ends before it. It would keep
 * conflicting entries beneath the snapshot, and send them to others as a leader. After matching entries, its next write would fail.
 *
 * <p>Used by one thread at a time, while no entry can arrive. Both steps wait for the disk.
 */
final class SnapshotOverlap {
    private static final long POLL_NS = 1_000_000;

    private final RatisInternals ratis;
    private final RaftServer.Division division;
    private final OwnProgress own;
    private @Nullable TermIndex arriving;
    private boolean isInstalling;

    SnapshotOverlap(RatisInternals ratis, OwnProgress own) {
        this.ratis = ratis;
        this.division = ratis.division();
        this.own = own;
    }

    /** A snapshot covers only committed entries. So a log that has its last entry is committed up to there, and Ratis installs nothing. */
    void beforeChunk(TermIndex last) {
        arriving = last;
        RaftLog log = division.getRaftLog();
        long index = last.getIndex();
        if (last.equals(log.getTermIndex(index))) {
            await(() -> ratis.commit(Math.min(index, own.durableIndex(log))) >= index);
        }
    }

    /**
     * The log conflicts with the snapshot, or is shorter. Entries from the snapshot's last index on can never be committed. Earlier ones
     * may be, so they stay until Ratis has installed the snapshot.
     *
     * @param configuration that of the snapshot. Ratis stores it only afterwards, so a crash could leave the snapshot with an older one
     */
    void beforeInstallation(Optional<LogEntryProto> configuration) {
        TermIndex last = requireNonNull(arriving);
        RaftLog log = division.getRaftLog();
        long term = division.getInfo().getCurrentTerm();
        // Ratis discards the queued writes at an installation, and their appends would never end.
        TermIndex end = log.getLastEntryTermIndex();
        await(() -> end == null || own.durableIndex(log) >= end.getIndex());
        isInstalling = true;
        own.write(() -> own.willEndAt(log, last, term)); // the log may end in a later term
        if (log.getTermIndex(last.getIndex()) != null) {
            own.write(() -> own.willEndAt(log, log.getTermIndex(last.getIndex() - 1), term));
            CompletableFuture<Long> truncation = log.truncate(last.getIndex());
            await(truncation::isDone);
            var unused = truncation.join();
            own.write(own.truncations()::checkExecuted);
        }
        configuration.ifPresent(own::storeConfiguration);
    }

    /** After an installation that failed halfway, Ratis accepts neither entries nor another snapshot. A restart repairs the files. */
    void afterMessage() {
        if (isInstalling
                && division.getRaftLog().getSnapshotIndex()
                        < requireNonNull(arriving).getIndex()) {
            own.fail(new IOException("a snapshot from the leader could not be installed"));
        }
        isInstalling = false;
    }

    private void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (!division.getInfo().isAlive() || own.isHalted()) {
                throw new IllegalStateException("The voter stopped while it received a snapshot");
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }
}
