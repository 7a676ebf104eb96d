package io.muster.quorum.durability;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.files.RaftFiles;
import io.muster.quorum.files.RatisLogReader;
import io.muster.quorum.files.VoterMilestones;
import io.muster.quorum.files.WayBack;
import io.muster.quorum.wire.RatisIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Checks the Raft files before Ratis opens them: they must still hold everything that this disk is known to have held.
 * Ratis itself would format an empty directory (and delete the snapshots beside it), read the term from a file without
 * a checksum, ignore an unreadable configuration, and truncate a log that ends early. A directory that is consistent
 * but old is detected by the other voters ({@code StartDecision}). Read-only. Stateless.
 *
 * <p>The file {@code raft-meta} must be readable, and must not be behind the log or the {@link CommittedMark}. The configuration must be intact,
 * no file may be missing beside a snapshot, and the log must reach the mark. {@link StartRepairs} runs only once these checks pass.
 */
public final class StartChecks {
    /** Names the voters. */
    public static final String CONFIGURATION = "raft-meta.conf";

    private StartChecks() {}

    /** The directory that holds log segments, term and vote. */
    public static Path current(StorageDirectory storage) {
        return storage.raftDirectory()
                .resolve(RatisIds.groupId(storage).getUuid().toString())
                .resolve("current");
    }

    /**
     * Returns the position to report to other voters. What {@link StartRepairs} can repair passes, and counts as repaired.
     *
     * @throws MusterException FAILED_PRECONDITION or CORRUPT, with what is wrong and how to recover
     */
    public static VoterPosition check(StorageDirectory storage) {
        try {
            return checkFiles(storage);
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The Raft log in " + storage.raftDirectory() + " cannot be read (" + e + "); check the disk.",
                    e);
        }
    }

    /** False if a release before 0.4.0 ran last on this disk, and may have truncated the log without a record. */
    public static boolean recordsTruncations(StorageDirectory storage) {
        try {
            return CommittedMark.read(storage.committedMark()).recorded();
        } catch (IOException e) {
            return false; // the check of the files says so
        }
    }

    /** The Raft term on this disk; 0 if there is none, or it cannot be read. */
    public static long term(StorageDirectory storage) {
        try {
            return meta(storage, CommittedMark.read(storage.committedMark()), 0)
                    .map(RaftMeta::term)
                    .orElse(0L);
        } catch (IOException | MusterException damaged) {
            return 0; // the check of the files says so
        }
    }

    /** The voters that the last applied configuration names; empty if there is none on this disk. */
    public static List<RaftPeer> votersOnDisk(StorageDirectory storage) {
        return lastConfiguration(storage).getConfigurationEntry().getPeersList().stream()
                .map(peer -> RatisIds.peer(peer.getId().toStringUtf8(), peer.getAddress()))
                .toList();
    }

    /** Index of that configuration in the log; -1 if there is none. */
    public static long votersSince(StorageDirectory storage) {
        LogEntryProto last = lastConfiguration(storage);
        return last.hasConfigurationEntry() ? last.getIndex() : -1;
    }

    /** The last applied configuration, which may be a joint one; an empty entry if there is none on this disk. */
    public static LogEntryProto lastConfiguration(StorageDirectory storage) {
        try {
            return StoredConfiguration.read(StoredConfiguration.readable(storage));
        } catch (IOException e) {
            throw corrupt(storage, aboutConfiguration(storage, "cannot be read (" + e + ")"));
        }
    }

    private static void checkConfiguration(StorageDirectory storage, CommittedMark.Content mark, boolean snapshots)
            throws IOException {
        Path file = StoredConfiguration.readable(storage);
        if (!Files.exists(file)) {
            if (mark.configured() || snapshots) {
                throw corrupt(storage, aboutConfiguration(storage, "is missing or empty"));
            }
        } else if (votersOnDisk(storage).isEmpty()) {
            throw corrupt(storage, aboutConfiguration(storage, "is damaged"));
        }
    }

    private static String aboutConfiguration(StorageDirectory storage, String what) {
        return "The file " + current(storage).resolve(CONFIGURATION) + ", which lists the voters of the quorum, "
                + what;
    }

    private static VoterPosition checkFiles(StorageDirectory storage) throws IOException {
        Path raft = storage.raftDirectory();
        boolean blank = RaftFiles.isBlank(raft);
        if (new VoterMilestones(storage).wasBootstrapped() && blank) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Directory " + storage.path() + " contained committed entries, but its Raft log in " + raft
                            + " is missing. " + wayBack(storage));
        }
        CommittedMark.Content mark = CommittedMark.read(storage.committedMark());
        RatisLogReader.Last last = RatisLogReader.last(raft);
        Optional<RaftMeta> meta = meta(storage, mark, last.term());
        List<RaftFiles.Snapshot> snapshots = RaftFiles.snapshots(raft);
        boolean used = !blank || !mark.equals(CommittedMark.Content.NOTHING);
        if (meta.isEmpty() && used) {
            throw corrupt(
                    storage,
                    "The Raft directory " + current(storage) + " has no file " + RaftMeta.FILE
                            + ", which stores its term and vote"
                            + (snapshots.isEmpty() ? "" : ", although a snapshot exists")
                            + ": part of the directory is lost");
        }
        checkConfiguration(storage, mark, !snapshots.isEmpty());
        var reached = new VoterPosition(meta.map(RaftMeta::term).orElse(0L), last.term(), last.index());
        checkTail(storage, mark, reached);
        checkTerm(storage, mark, meta, reached);
        if (RaftFiles.lacksStart(raft)) {
            throw corrupt(
                    storage,
                    "No snapshot in " + raft
                            + " covers the entries before its first log segment: the start of the log is lost");
        }
        return TruncationRecord.read(storage).excuse(reached);
    }

    /** The mark has every term that this voter has acted on, but not whom it voted for. */
    private static Optional<RaftMeta> meta(StorageDirectory storage, CommittedMark.Content mark, long termOfLog)
            throws IOException {
        if (mark.reached().term() > 0 && RaftMeta.isEmpty(current(storage))) {
            return Optional.of(RaftMeta.withVoteSpent(Math.max(mark.reached().term(), termOfLog)));
        }
        try {
            return RaftMeta.read(current(storage));
        } catch (MusterException e) {
            throw corrupt(storage, e.getMessage());
        }
    }

    private static void checkTail(StorageDirectory storage, CommittedMark.Content mark, VoterPosition reached)
            throws IOException {
        if (mark.equals(CommittedMark.Content.NOTHING) && RatisLogReader.endsUnfinished(storage.raftDirectory())) {
            throw corrupt(
                    storage,
                    "The last entry of the Raft log in " + storage.raftDirectory() + " is incomplete, and "
                            + storage.committedMark() + ", which shows whether it was acknowledged, cannot be read");
        }
        boolean cut = mark.hasNoTerm()
                ? reached.lastIndex() < mark.reached().lastIndex()
                : reached.logEndsBefore(mark.reached());
        if (cut) {
            throw corrupt(
                    storage,
                    "The Raft log in " + storage.raftDirectory() + " ends at index " + reached.lastIndex()
                            + ", but index " + mark.reached().lastIndex()
                            + " was written on this disk: the end of the log is lost");
        }
    }

    private static void checkTerm(
            StorageDirectory storage, CommittedMark.Content mark, Optional<RaftMeta> meta, VoterPosition reached) {
        Path file = current(storage).resolve(RaftMeta.FILE);
        if (reached.term() < reached.lastTerm()) {
            throw corrupt(
                    storage,
                    file + " records term " + reached.term() + " but the log contains an entry of term "
                            + reached.lastTerm() + ": the term and vote were reset or lost");
        }
        if (reached.term() < mark.reached().term()) {
            throw corrupt(
                    storage,
                    file + " records term " + reached.term() + " but this voter was in term "
                            + mark.reached().term() + ": the term and vote were reset or lost");
        }
        boolean voteLost = reached.term() == mark.reached().term()
                && mark.voted()
                && meta.filter(known -> !known.hasVote()).isPresent();
        if (voteLost) {
            throw corrupt(
                    storage,
                    file + " records no vote in term " + reached.term()
                            + " but this voter voted in that term: its vote is lost");
        }
    }

    private static MusterException corrupt(StorageDirectory storage, @org.jspecify.annotations.Nullable String what) {
        return new MusterException(ErrorCode.CORRUPT, what + ". " + wayBack(storage));
    }

    private static String wayBack(StorageDirectory storage) {
        return WayBack.of(storage.identity().nodeId());
    }
}
