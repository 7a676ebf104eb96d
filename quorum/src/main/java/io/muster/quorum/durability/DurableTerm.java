package io.muster.quorum.durability;

import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.util.function.CheckedRunnable;

/**
 * Stores a voter's term and vote in place of Ratis, and records them in its mark. Ratis calls it before it acts on either.
 *
 * <p>Ratis 3.3 renames its temporary file even if the write failed, which leaves an empty file on a full disk. It also does not fsync the
 * directory, so after a power cut the voter could vote twice in one term. Thread-safe.
 */
final class DurableTerm implements RaftStorageMetadataFile {
    private static final SafeLogger LOG = SafeLogger.of(DurableTerm.class);

    private final Path current;
    private final CommittedMark mark;
    private final CheckedRunnable<IOException> beforeWrite;
    private final Consumer<IOException> onDiskFailure;
    private RaftMeta stored;
    private boolean isFailing;

    /**
     * @param current the directory of Ratis's term and vote, which must exist
     * @param beforeWrite throws if this voter must not vote
     * @param onDiskFailure called if the mark cannot be written
     */
    DurableTerm(
            Path current,
            CommittedMark mark,
            CheckedRunnable<IOException> beforeWrite,
            Consumer<IOException> onDiskFailure)
            throws IOException {
        this.beforeWrite = beforeWrite;
        this.current = current;
        this.mark = mark;
        this.onDiskFailure = onDiskFailure;
        this.stored = RaftMeta.read(current).orElseThrow();
        DurableFiles.syncDirectory(current); // the previous process may have ended just after its rename
        mark.synced(stored.term(), stored.hasVote());
    }

    /** The last term and vote whose write succeeded. */
    @Override
    public synchronized RaftStorageMetadata getMetadata() {
        return RaftStorageMetadata.valueOf(stored.term(), RaftPeerId.valueOf(stored.votedFor()));
    }

    @Override
    public synchronized void persist(RaftStorageMetadata metadata) throws IOException {
        var next = new RaftMeta(metadata.getTerm(), metadata.getVotedFor().toString());
        if (next.equals(stored)) {
            return;
        }
        beforeWrite.run();
        write(next);
        try {
            mark.synced(next.term(), next.hasVote());
        } catch (IOException e) {
            onDiskFailure.accept(e);
            throw e;
        }
        stored = next;
    }

    /** A failure does not stop the voter: it still renews leases, and the next message of a candidate or leader repeats the write. */
    private void write(RaftMeta next) throws IOException {
        try {
            next.write(current);
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn(
                        "Cannot store Raft term {} in {} ({}). This voter neither votes nor follows a new leader until the write"
                                + " succeeds. Free space on the disk, or check it for errors.",
                        next.term(),
                        current,
                        e.toString());
            }
            isFailing = true;
            throw e;
        }
        if (isFailing) {
            LOG.info("Stored Raft term {}; this voter takes part in elections again", next.term());
        }
        isFailing = false;
    }
}
