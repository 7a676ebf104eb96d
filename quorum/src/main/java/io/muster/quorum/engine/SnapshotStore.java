package io.muster.quorum.engine;

import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.metadata.storage.DurableFiles;
import io.muster.quorum.files.RaftFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/**
 * Stores snapshot files where Ratis looks for them. A snapshot is valid once its file, its digest and both names are on
 * disk. Only one thread at a time may call {@link #write}; any thread may call the other methods.
 */
final class SnapshotStore extends SimpleStateMachineStorage {
    private static final SafeLogger LOG = SafeLogger.of(SnapshotStore.class);

    private final int kept;
    private final Runnable beforePurge;
    private @Nullable Path directory;
    private @Nullable Path temporaryRoot;
    private @Nullable Path logDirectory;
    private volatile @Nullable SingleFileSnapshotInfo latest;

    /**
     * @param kept number of snapshots to keep
     * @param beforePurge run when a new snapshot is on disk, before the files that it replaces can be deleted
     */
    SnapshotStore(int kept, Runnable beforePurge) {
        this.beforePurge = beforePurge;
        this.kept = kept;
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        directory = storage.getStorageDir().getStateMachineDir().toPath();
        temporaryRoot = storage.getStorageDir().getTmpDir().toPath();
        logDirectory = storage.getStorageDir().getCurrentDir().toPath();
        deleteUnfinished();
        super.init(storage);
        loadLatestSnapshot();
    }

    /** From memory. Until there is a snapshot, Ratis would list the directory for each append, and could find one that is not durable yet. */
    @Override
    public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
        return latest;
    }

    /** @param found null if a search found none, which Ratis's own method does not survive once there is one */
    @Override
    public synchronized @Nullable SingleFileSnapshotInfo updateLatestSnapshot(@Nullable SingleFileSnapshotInfo found) {
        if (found != null) {
            latest = super.updateLatestSnapshot(found);
        }
        return latest;
    }

    /** Writes a snapshot and waits for the disk. */
    SingleFileSnapshotInfo write(TermIndex position, MetadataImage image) throws IOException {
        File file = getSnapshotFile(position.getTerm(), position.getIndex());
        Path temporary =
                getTmpSnapshotFile(position.getTerm(), position.getIndex()).toPath();
        SnapshotFile.writeUnpublished(image, temporary);
        MD5Hash digest = MD5FileUtil.computeMd5ForFile(temporary.toFile());
        MD5FileUtil.saveMD5File(file, digest);
        syncConfiguration();
        DurableFiles.publish(temporary, file.toPath());
        beforePurge.run();
        var info = new SingleFileSnapshotInfo(
                new FileInfo(file.toPath(), digest), position.getTerm(), position.getIndex());
        updateLatestSnapshot(info);
        deleteOld();
        return info;
    }

    /** Makes a snapshot from a leader durable before Ratis moves it into place; Ratis does not do this itself. */
    void syncReceived() throws IOException {
        syncConfiguration();
        Path root = temporaryRoot;
        if (root == null || !Files.isDirectory(root)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path path : tree.toList()) {
                DurableFiles.syncDirectory(path);
            }
        }
    }

    /** A snapshot does not contain the voters, so the stored configuration must never be older. Ratis does not fsync its name. */
    private void syncConfiguration() throws IOException {
        if (logDirectory != null) {
            DurableFiles.syncDirectory(logDirectory);
        }
    }

    /** Makes Ratis's swap of directories durable. */
    void syncNames() throws IOException {
        Path own = directory;
        if (own != null) {
            DurableFiles.syncDirectory(own);
            DurableFiles.syncDirectory(DurableFiles.parentOf(own));
        }
    }

    /**
     * Does nothing, because Ratis could delete the digest of a snapshot that is being written. {@link #write} deletes
     * old snapshots.
     */
    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {}

    private void deleteOld() throws IOException {
        Path own = directory;
        if (own == null) {
            return;
        }
        List<RaftFiles.Snapshot> all = RaftFiles.snapshotsIn(own);
        for (RaftFiles.Snapshot old : all.subList(0, Math.max(0, all.size() - kept))) {
            Files.deleteIfExists(old.file());
            Files.deleteIfExists(old.file().resolveSibling(old.file().getFileName() + MD5FileUtil.MD5_SUFFIX));
        }
    }

    /** Deletes the remains of a crash: unfinished snapshots and digests without a snapshot. */
    private void deleteUnfinished() throws IOException {
        Path own = directory;
        if (own == null || !Files.isDirectory(own)) {
            return;
        }
        try (Stream<Path> files = Files.list(own)) {
            for (Path file : files.toList()) {
                String name = String.valueOf(file.getFileName());
                boolean orphan = name.endsWith(MD5FileUtil.MD5_SUFFIX)
                        && !Files.exists(file.resolveSibling(
                                name.substring(0, name.length() - MD5FileUtil.MD5_SUFFIX.length())));
                if (name.endsWith(".tmp") || orphan) {
                    LOG.info("Deleting {}, left behind by a crash", file);
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
