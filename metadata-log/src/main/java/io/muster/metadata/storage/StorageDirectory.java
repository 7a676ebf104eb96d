package io.muster.metadata.storage;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.NodeId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A node's storage directory, which is formatted once and locked while open. The quorum module writes a voter's files;
 * this class only knows their names, because a forced format deletes them. The directory contains
 *
 * <pre>
 * meta.properties    the identity of the directory; rewritten only before the node first joins
 * joined.properties  the metadata log with which the broker last registered
 * voter.properties   whether this voter was admitted, and the directories of the others at that time
 * voters.seen        the latest start that each other voter has announced
 * voters.heaps       the heap size that each other voter has reported
 * voters.marks       the last known log position of each other voter; not fsynced
 * brokers.stamps     the newest stamp that each broker has reported to this voter for its data directory
 * data.stamp         the newest stamp of this broker's data directory, so that an older copy of that is recognized
 * bootstrapped       empty; exists once an entry was committed here, so that a missing log is recognized as a loss
 * committed          how far the log was written here, so that a lost tail is recognized
 * starts             the number of the latest process start
 * leads.underway     the running lead calls, so that a partition that kills its owner is recognized
 * place              the inode numbers of the files at that start, so that a copy is recognized
 * lock               held by the one process that uses the directory
 * raft/              the Raft log, votes and snapshots
 * raft-removed/      where Ratis would move a log that it gives up
 * replaced/N/        the former files of a voter that has rejoined; nothing reads them
 * format.underway    exists while the directory is being formatted; empty, except during a restore
 * generation         the newest generation of the quorum that this node knows of; absent for the first
 * known-voters.properties  the listeners of the voters that this node has last known
 * generations/N/     the voter's files of generation N: those above from voter.properties to committed, and raft/
 * </pre>
 *
 * <p>A directory that is formatted again gets a new directory id, so a replaced disk cannot be mistaken for the old
 * one. Thread-safe.
 */
public final class StorageDirectory implements AutoCloseable {
    static final String LOCK = "lock";
    static final String RAFT = "raft";
    private static final String RAFT_REMOVED = "raft-removed";
    private static final String REPLACED = "replaced";
    static final String VOTER_PROPERTIES = "voter.properties";
    static final String BOOTSTRAPPED = "bootstrapped";
    private static final String COMMITTED = "committed";
    private static final String LEADS_UNDER_WAY = "leads.underway";
    private static final String VOTERS_SEEN = "voters.seen";
    private static final String VOTERS_HEAPS = "voters.heaps";
    private static final String VOTERS_MARKS = "voters.marks";
    private static final String BROKERS_STAMPS = "brokers.stamps";
    private static final String DATA_STAMP = "data.stamp";
    /** All files that Muster writes into the directory; a forced format deletes all of them. */
    static final Set<String> OWN_NAMES = Set.of(
            MetaProperties.FILE,
            JoinedLog.FILE,
            StoredVoterList.FILE,
            VOTER_PROPERTIES,
            VOTERS_SEEN,
            VOTERS_HEAPS,
            VOTERS_MARKS,
            BROKERS_STAMPS,
            DATA_STAMP,
            BOOTSTRAPPED,
            COMMITTED,
            ProcessStarts.FILE,
            Place.FILE,
            LEADS_UNDER_WAY,
            LOCK,
            RAFT,
            RAFT_REMOVED,
            REPLACED,
            Generations.FILE,
            Generations.HOME,
            DirectoryFormat.UNDERWAY);

    private final Path path;
    private final StorageIdentity identity;
    private final FileChannel lockChannel;
    private final FileLock lock;
    private volatile ProcessStarts.Counted started = new ProcessStarts.Counted(0, false);
    private volatile long newestGeneration;
    /** That of the voter's files in this process. */
    private volatile long generation;

    StorageDirectory(Path path, StorageIdentity identity, FileChannel lockChannel, FileLock lock) {
        this.path = path;
        this.identity = identity;
        this.lockChannel = lockChannel;
        this.lock = lock;
        this.newestGeneration = Generations.newest(path);
        this.generation = newestGeneration;
    }

    /** Like {@link #format(Path, StorageIdentity, boolean)}, with a random directory id and the current time. */
    public static StorageIdentity format(Path dir, String clusterId, int nodeId, boolean force) {
        var identity = new StorageIdentity(clusterId, nodeId, StorageIdentity.randomUuid(), System.currentTimeMillis());
        return format(dir, identity, force);
    }

    /**
     * Formats {@code dir} as the directory of a node.
     *
     * @param force if the directory is already formatted, delete all of Muster's files in it, including the log, and
     *     format it again; other files are left alone
     * <p>If the process is killed during this, the next format completes it.
     *
     * @throws MusterException INVALID_ARGUMENT for invalid ids; ALREADY_EXISTS if the directory is formatted;
     *     FAILED_PRECONDITION if it is not empty, in use, or cannot be read or written; the directory is unchanged
     */
    public static StorageIdentity format(Path dir, StorageIdentity identity, boolean force) {
        return DirectoryFormat.format(
                dir.toAbsolutePath(),
                checked(identity),
                force,
                DirectoryFormat.Progress.IGNORED,
                DirectoryFormat.BLANK);
    }

    /**
     * Formats an empty {@code dir} and fills it, in one step: if the process is killed in between, the directory is half formatted and no
     * node starts on it.
     *
     * @param content writes what the voter begins with
     * @throws MusterException like {@link #format(Path, StorageIdentity, boolean)}
     */
    public static StorageIdentity formatWith(
            Path dir, String clusterId, int nodeId, Consumer<StorageDirectory> content) {
        var identity = new StorageIdentity(clusterId, nodeId, StorageIdentity.randomUuid(), System.currentTimeMillis());
        return DirectoryFormat.format(
                dir.toAbsolutePath(), checked(identity), false, DirectoryFormat.Progress.IGNORED, content);
    }

    /**
     * Formats the blank directory of a starting node, see {@link #wasFormattedByNode}.
     *
     * @throws MusterException like {@link #format(Path, StorageIdentity, boolean)}
     */
    public static StorageIdentity formatByNode(Path dir, String clusterId, int nodeId) {
        var identity = new StorageIdentity(clusterId, nodeId, StorageIdentity.randomUuid(), System.currentTimeMillis());
        return DirectoryFormat.formatByNode(dir.toAbsolutePath(), checked(identity));
    }

    /** True if {@code dir} holds an identity. */
    public static boolean isFormatted(Path dir) {
        return DirectoryFormat.isFormatted(dir.toAbsolutePath());
    }

    /** True if a format of {@code dir} was interrupted; {@link #format} then completes it. */
    public static boolean isHalfFormatted(Path dir) {
        return DirectoryFormat.isHalfMade(dir.toAbsolutePath());
    }

    /** True if a starting node may format {@code dir}: it is not formatted, and holds no remains of a restore or of earlier data. */
    public static boolean awaitsFormatByNode(Path dir) {
        Path path = dir.toAbsolutePath();
        return !DirectoryFormat.isFormatted(path)
                && (!DirectoryFormat.isHalfMade(path) || DirectoryFormat.isHalfMadeAndBlank(path));
    }

    /**
     * Opens and locks a formatted directory.
     *
     * @throws MusterException FAILED_PRECONDITION if it is not formatted, belongs to another node or is in use; CORRUPT if
     *     its identity cannot be trusted
     */
    public static StorageDirectory open(Path dir, int nodeId) {
        Path path = dir.toAbsolutePath();
        StorageIdentity identity = read(path, nodeId);
        FileChannel channel = null;
        try {
            channel = openLock(path);
            FileLock lock = tryLock(channel, path);
            return new StorageDirectory(path, identity, channel, lock);
        } catch (MusterException e) {
            closeQuietly(channel);
            throw e;
        } catch (IOException e) {
            closeQuietly(channel);
            throw Unreadable.of(path.resolve(LOCK), "written", e);
        }
    }

    /**
     * Reads the identity of a directory without locking it.
     *
     * @throws MusterException FAILED_PRECONDITION if it is not formatted or cannot be read; CORRUPT if its identity cannot be
     *     trusted
     */
    public static StorageIdentity read(Path dir) {
        Path path = dir.toAbsolutePath();
        if (!DirectoryFormat.isFormatted(path)) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    DirectoryFormat.isHalfMade(path)
                            ? "Directory " + path
                                    + " is only partly formatted, because 'muster storage format' or 'muster storage restore' was interrupted. "
                                    + "Run the same command again to complete it."
                            : "Directory " + path + (Files.exists(path) ? "" : " does not exist and")
                                    + " is not formatted; set cluster.name, or run 'muster storage format' once for this node. If the "
                                    + "directory was in use before, its disk is lost or not mounted; then do "
                                    + "not format it.");
        }
        return MetaProperties.read(path.resolve(MetaProperties.FILE));
    }

    /** Like {@link #read(Path)}, and refuses the directory of another node. */
    public static StorageIdentity read(Path dir, int nodeId) {
        Path path = dir.toAbsolutePath();
        StorageIdentity identity = read(path);
        if (!NodeId.allows(nodeId, identity.nodeId())) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Directory " + path + " was formatted for node id " + NodeId.text(identity.nodeId())
                            + " but this node has node id " + NodeId.text(nodeId)
                            + "; correct node.id or log.dir in the configuration.");
        }
        return identity;
    }

    /**
     * The node id of a directory that was formatted with {@code node.id=auto}. The first call gets it from {@code assign} and stores it.
     *
     * @param assign takes the cluster id; called with the directory locked
     * @throws MusterException like {@link #open}
     */
    public static int assignedNodeId(Path dir, ToIntFunction<String> assign) {
        try (StorageDirectory storage = open(dir, NodeId.AUTO)) {
            StorageIdentity identity = read(dir, NodeId.AUTO); // again, with the lock
            if (identity.nodeId() == NodeId.AUTO) {
                // A new directory id too, because a container image may hold the formatted directory.
                identity = new StorageIdentity(
                        identity.clusterId(),
                        assign.applyAsInt(identity.clusterId()),
                        StorageIdentity.randomUuid(),
                        identity.createdMs());
                MetaProperties.write(storage.path, identity, storage.wasFormattedByNode());
            }
            return identity.nodeId();
        } catch (IOException e) {
            throw Unreadable.of(dir.resolve(MetaProperties.FILE), "written", e);
        }
    }

    public Path path() {
        return path;
    }

    public StorageIdentity identity() {
        return identity;
    }

    /** True if a starting node formatted this directory; false after an explicit format or one by a release before 0.3.0. */
    public boolean wasFormattedByNode() {
        return MetaProperties.wasFormattedByNode(path);
    }

    /** The newest generation of the quorum that this node knows of, see {@link io.muster.metadata.image.Generation}. */
    public long newestGeneration() {
        return newestGeneration;
    }

    /** The generation that the voter's files in this process belong to. */
    public long generation() {
        return generation;
    }

    /**
     * Notes for ever that there is a generation. The voter's files stay those of the one that they belong to until the next start, or
     * {@link #enterNewestGeneration}.
     *
     * @throws MusterException FAILED_PRECONDITION if it cannot be written
     */
    public synchronized void noteGeneration(long known) {
        if (known > newestGeneration) {
            try {
                Generations.write(path, known);
                newestGeneration = known;
            } catch (IOException e) {
                throw Unreadable.of(path.resolve(Generations.FILE), "written", e);
            }
        }
    }

    /**
     * From now on the voter's files are those of the newest generation, blank ones if it has none yet. Called before any of them is used.
     *
     * @throws MusterException FAILED_PRECONDITION if they cannot be written
     */
    public synchronized void enterNewestGeneration() {
        try {
            Generations.prepare(Generations.home(path, newestGeneration));
            generation = newestGeneration;
        } catch (IOException e) {
            throw Unreadable.of(path.resolve(Generations.HOME), "written", e);
        }
    }

    /** All generations that may have files here, the newest first. */
    public List<Long> generations() {
        return Generations.all(path);
    }

    /** From now on the voter's files are those of a generation that {@link #generations} names. */
    public synchronized void enterGeneration(long known) {
        generation = known;
    }

    /**
     * From now on the voter's files are those of a generation that begins here, blank ones: what an interrupted attempt left is deleted.
     * Another process sees the files of before until {@link #noteGeneration}.
     */
    public synchronized void prepareGeneration(long next) throws IOException {
        Path home = Generations.home(path, next);
        FileTree.delete(home);
        Generations.prepare(home);
        generation = next;
    }

    private Path own(String name) {
        return Generations.home(path, generation).resolve(name);
    }

    /** The directories with the {@link #raftDirectory} and the {@link #replacedDirectory} of each generation. */
    public List<Path> generationDirectories() {
        return Generations.all(path).stream()
                .map(each -> Generations.home(path, each))
                .toList();
    }

    /** Where Ratis keeps its log, votes and snapshots. */
    public Path raftDirectory() {
        return own(RAFT);
    }

    /** Where Ratis would keep them for a directory that is not open. */
    public static Path raftDirectory(Path dir) {
        Path path = dir.toAbsolutePath();
        return Generations.home(path, Generations.newest(path)).resolve(RAFT);
    }

    /** Where a voter that the quorum has replaced moves its files before it rejoins. */
    public Path replacedDirectory() {
        return own(REPLACED);
    }

    /** The file with the mark of how far the log was written here. */
    public Path committedMark() {
        return own(COMMITTED);
    }

    /** The file whose existence means that an entry was committed here. */
    public Path bootstrappedMark() {
        return own(BOOTSTRAPPED);
    }

    /** The file in which a voter records the state of its admission. */
    public Path voterProperties() {
        return own(VOTER_PROPERTIES);
    }

    /** The file in which a voter records the stamps of the brokers' data directories. */
    public Path brokersStamps() {
        return path.resolve(BROKERS_STAMPS);
    }

    /** The file in which a broker records the stamp of its own data directory. */
    public Path dataStamp() {
        return path.resolve(DATA_STAMP);
    }

    /** The file with the marks of running {@code lead} calls. */
    public Path leadMarks() {
        return path.resolve(LEADS_UNDER_WAY);
    }

    /**
     * Counts this process start on the directory and stores the number before anything else happens. Each start has
     * exactly the next number, so that other voters can recognize a directory that has lost a start.
     *
     * @throws MusterException FAILED_PRECONDITION if it cannot be written
     */
    public long countStart() {
        started = ProcessStarts.count(path);
        return started.number();
    }

    /** The number of this start; 0 before {@link #countStart}. */
    public long startNumber() {
        return started.number();
    }

    /**
     * True if the files were elsewhere at the previous start: this directory was copied, moved to another disk or
     * restored since, and nobody has confirmed that it is the newest version ({@link #confirmPlace}). This does not
     * detect a rollback below the file system.
     */
    public boolean wasMoved() {
        return started.moved();
    }

    /** Confirms that this directory is the newest version; its present place becomes the recorded one. */
    public void confirmPlace() throws IOException {
        if (started.moved()) {
            Place.note(path, false);
            started = new ProcessStarts.Counted(started.number(), false);
        }
    }

    /**
     * The file that an operator deletes to confirm that this directory is the newest version, wherever it came from.
     */
    public Path placeFile() {
        return path.resolve(Place.FILE);
    }

    /** The file that records the latest starts of the other voters. */
    public Path votersSeen() {
        return own(VOTERS_SEEN);
    }

    /** The file that records the heap sizes of the other voters. */
    public Path votersHeaps() {
        return own(VOTERS_HEAPS);
    }

    /** The file that records how far the logs of the other voters were. */
    public Path votersMarks() {
        return own(VOTERS_MARKS);
    }

    /** Releases the lock. Idempotent. */
    @Override
    public void close() {
        try {
            lock.release();
        } catch (IOException ignored) {
            // closing the channel next also releases the lock
        }
        closeQuietly(lockChannel);
    }

    private static StorageIdentity checked(StorageIdentity identity) {
        if (identity.nodeId() < NodeId.AUTO || identity.nodeId() > NodeId.MAX) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Node id " + identity.nodeId() + " is outside 0 to " + NodeId.MAX + "; correct node.id.");
        }
        return new StorageIdentity(
                ClusterId.parse(identity.clusterId()).toString(),
                identity.nodeId(),
                identity.directoryId(),
                identity.createdMs());
    }

    static FileChannel openLock(Path path) throws IOException {
        return FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    static FileLock tryLock(FileChannel channel, Path path) throws IOException {
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            lock = null;
        }
        if (lock == null) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Directory " + path
                            + " is in use by another process, and only one node can use a directory. Stop the other "
                            + "process, or correct log.dir in the configuration.");
        }
        return lock;
    }

    private static void closeQuietly(@Nullable FileChannel channel) {
        if (channel == null) {
            return;
        }
        try {
            channel.close();
        } catch (IOException ignored) {
            // nothing was written through it
        }
    }
}
