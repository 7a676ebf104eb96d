package io.muster.quorum.durability;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.DurableFiles;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.files.DiskFailure;
import io.muster.quorum.files.InterruptedInstall;
import io.muster.quorum.files.ReplacedFiles;
import io.muster.quorum.files.SegmentRepair;
import io.muster.quorum.files.VoterMilestones;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Brings the Raft files into a state that Ratis can open, after a crash or a failed write. Each step may itself be interrupted. Stateless. */
public final class StartRepairs {
    private static final SafeLogger LOG = SafeLogger.of(StartRepairs.class);

    private StartRepairs() {}

    /**
     * Completes or reverts interrupted moves of files. Call it before anything reads them, because they would look lost.
     *
     * @throws MusterException FAILED_PRECONDITION if the disk fails
     */
    public static void finishMoves(StorageDirectory storage) {
        try {
            ReplacedFiles.finishMove(storage);
            InterruptedInstall.repair(storage.raftDirectory(), new VoterMilestones(storage).wasBootstrapped());
        } catch (IOException e) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, DiskFailure.sentence(storage.path(), e), e);
        }
    }

    /**
     * Changes nothing unless {@link StartChecks} passes.
     *
     * @throws MusterException like {@link StartChecks#check}
     */
    public static void checkAndRepair(StorageDirectory storage) throws IOException {
        VoterPosition reached = StartChecks.check(storage);
        Path current = StartChecks.current(storage);
        if (Files.notExists(current.resolve(RaftMeta.FILE))) {
            // Ratis's own format would leave an empty file on a full disk.
            DurableFiles.createDirectories(current.resolveSibling("sm"));
            DurableFiles.createDirectories(current);
            new RaftMeta(0, "").write(current);
        } else if (RaftMeta.isEmpty(current)) {
            RaftMeta.withVoteSpent(reached.term()).write(current);
            LOG.warn(
                    "Rebuilt {}, which a failed write had emptied. This voter casts no further vote in term {}",
                    current.resolve(RaftMeta.FILE),
                    reached.term());
        }
        // Ratis stores the initial voters here until it applies a configuration. It would refuse a file that is
        // empty or names other voters, and prefer it to the empty group of a voter that waits to be added.
        Files.deleteIfExists(current.resolve("raft-meta.bootstrap"));
        StoredConfiguration.repair(storage);
        SegmentRepair.repair(storage.raftDirectory());
    }
}
