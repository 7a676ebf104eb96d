package io.muster;

import io.muster.agent.Partition;
import io.muster.agent.core.base.CreatedFiles;
import io.muster.agent.core.base.LocalData;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.DataIds;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.storage.DurableFiles;
import io.muster.node.DataCheck;
import io.muster.node.DataFlush;
import io.muster.task.Waits;
import io.muster.text.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The directory in which an application keeps the data of its partitions, for {@link Muster.Builder#data}. Muster keeps the file
 * {@code muster-data.properties} in it, with an id that changes whenever the data may have lost writes. A broker that returns with a different
 * id leaves all ready sets, and is not elected until it has caught up. Use one instance per start of a member. Thread-safe.
 *
 * <p>The file also names the metadata log that the data belongs to. The broker cannot join voters that were formatted again.
 *
 * <p>The file {@code muster-data.stamp} changes every second while the member runs. It reveals an older copy of the directory, such as a
 * restored backup, which counts as a lost disk. Back up, restore and move the directory as a whole, and move it only while the member is stopped.
 *
 * <p>The stamp stays valid through a crash, a full disk, a restore of the metadata, a rollback to an earlier release, and a move to
 * another path or disk. A broker can restart on a full disk, unless the directory is buffered and its file system is copy-on-write. Every
 * two seconds, a running member checks that the directory is still its own; if not, it is unhealthy and confirms no copy.
 * docs/replication.md lists the restores that Muster cannot detect.
 */
public final class DataDirectory {
    private static final SafeLogger LOG = SafeLogger.of(DataDirectory.class);
    private static final String FILE = "muster-data.properties";
    private static final String CREATED_FILE = "muster-partitions.txt";
    private static final int FILE_BYTES_MAX = 1 << 16;
    private static final int SECTOR_BYTES = 512;
    private static final Pattern VALID_ID = Pattern.compile("[\\w-]{1,100}");

    private static final String ID = "id";
    private static final String CLEAN = "clean";

    /** The {@code log.dir} whose metadata describes the stored partitions. */
    private static final String OWNER = "log.dir.id";
    /** The metadata log that the data belongs to. */
    private static final String LOG_ID = "log.id";
    /** Present if the last process has kept {@link #CREATED_FILE} up to date. Earlier releases drop the key. */
    private static final String TRACKED = "partitions.tracked";

    private final Path dir;
    private final boolean isForced;
    private final @Nullable AutoCloseable flush;

    /** Opens when the application has called {@link #markClean}. */
    private final CountDownLatch marked = new CountDownLatch(1);

    private List<Partition> stored = List.of();
    private boolean isDeclared;
    private volatile @Nullable CreatedFilesRecord createdFiles;
    private volatile @Nullable DataStampFile stamp;

    /** Empty before the member has started, and after a loss. */
    private String id = "";

    private DataDirectory(Path dir, boolean isForced, @Nullable AutoCloseable flush) {
        this.flush = flush;
        this.dir = dir;
        this.isForced = isForced;
    }

    /** For an application that forces each write to disk before it reports or acknowledges it. A crash loses nothing. */
    public static DataDirectory forced(Path dir) {
        return new DataDirectory(dir, true, null);
    }

    /**
     * For an application that relies on replication instead of forcing writes. On every orderly stop, SIGTERM included, Muster closes
     * {@code flush} and then marks the directory clean. Any other stop counts as a loss of the last writes.
     *
     * @param flush must stop all writing, including replication from other brokers, and then force the data to disk. Called once, after the
     *     member has released its partitions. The stop is unclean if it throws, or exceeds its timeout: {@code shutdown.timeout.ms}, but at least ten seconds
     * @since 0.2.0
     */
    public static DataDirectory buffered(Path dir, AutoCloseable flush) {
        return new DataDirectory(dir, false, Objects.requireNonNull(flush, "the flush"));
    }

    /**
     * Like {@link #buffered(Path, AutoCloseable)}, for an application that flushes by itself and then calls {@link #markClean}. Muster's
     * shutdown hook delays the exit of the JVM until that call, for at most {@code shutdown.timeout.ms}.
     */
    public static DataDirectory buffered(Path dir) {
        return new DataDirectory(dir, false, null);
    }

    /**
     * Declares all partitions that are stored in the directory. A broker needs this list to hold replicas of durable or replicated resources,
     * unless they allow unclean elections.
     *
     * <p>The list must include every partition of every durable or replicated resource whose {@link io.muster.agent.Workload#prepare} has
     * succeeded here and that was not dropped, even if it is empty. So {@code prepare} must create a file or directory for the partition,
     * and sync it, before it returns. Muster records those partitions in the file {@code muster-partitions.txt}.
     *
     * <p>A ready replica that is not in the list catches up with another complete replica. If the last complete replicas of a partition have
     * had files and none lists them, the partition does not start empty. It waits until the files return, or for an unclean election.
     *
     * <p>Muster calls {@link io.muster.agent.Workload#drop} for the orphans in the list, which were moved or deleted while this broker was
     * down. It only logs those that the metadata may not know about: after a restore, or if the directory was used with another
     * {@code log.dir}. It also keeps those of a resource that has a partition without a leader.
     *
     * <p>A broker that keeps running through a restore protects the listed copies and those whose {@code prepare} has succeeded. It reports up to
     * 200,000 copies that the restored metadata does not know, of up to 2,000 resources. Further ones are not dropped, but {@code prepare} may
     * overwrite them.
     *
     * <p>Unclean elections cannot be switched off while a broker without a list has a replica of the resource. Plain nodes, development
     * clusters and the testkit need no list.
     *
     * @throws IllegalArgumentException if a partition has a number that no resource can have
     * @since 0.4.0
     */
    public synchronized DataDirectory storedExactly(Collection<Partition> partitions) {
        for (Partition partition : partitions) {
            Objects.requireNonNull(partition.resource(), "the resource name of a stored partition");
            if (partition.number() < 0 || partition.number() >= Resource.PARTITIONS_MAX) {
                throw new IllegalArgumentException("The stored partition " + partition + " has a number outside 0 to "
                        + (Resource.PARTITIONS_MAX - 1) + "; list only partitions that Muster has prepared.");
            }
        }
        stored = List.copyOf(partitions);
        isDeclared = true;
        return this;
    }

    synchronized boolean isDeclared() {
        return isDeclared;
    }

    /**
     * Records that the application has found its data damaged or incomplete. Call it before repairing anything and before joining. If the
     * member is already running, it becomes unhealthy within two seconds and stays fenced until it restarts, so close the member.
     *
     * @throws MusterException FAILED_PRECONDITION if the file cannot be written
     */
    public synchronized void reportLoss() {
        id = "";
        write(read(), "", false);
    }

    /**
     * Records a clean shutdown. Call it after the member is closed and all data is on disk. Does nothing if the member never started.
     *
     * @throws MusterException FAILED_PRECONDITION if the file cannot be written
     */
    public synchronized void markClean() {
        // A directory that was emptied or unmounted meanwhile must not get its id back.
        if (!id.isEmpty() && Files.exists(dir.resolve(FILE))) {
            write(read(), id, true);
        }
        marked.countDown();
    }

    /** Null if Muster has nothing to flush. */
    @Nullable
    DataFlush flush() {
        return flush == null ? null : new DataFlush(dir, flush, this::markClean);
    }

    /** Keeps the JVM running while an application that flushes by itself does so. For the shutdown hook. */
    void awaitMarkClean(Duration timeout) {
        if (!isForced && flush == null && !Waits.uninterruptibly(marked, Waits.deadlineNs(timeout))) {
            LOG.warn(
                    "The application has not called markClean, so this stop of {} is unclean. Pass its flush to DataDirectory.buffered",
                    dir);
        }
    }

    /**
     * Called when a member starts. A new id is persisted before it is sent to the controller, so a process that exits before it registers
     * cannot hide a loss.
     *
     * @param logDirId the id of the member's {@code log.dir}
     * @param lastStamp the file in that {@code log.dir} which repeats the stamp of this directory
     */
    synchronized LocalData begin(String logDirId, Path lastStamp) {
        Properties found = read();
        String lastId = found.getProperty(ID, "");
        boolean isOlderCopy = DataStampFile.isOlderCopy(dir, lastStamp, lastId);
        boolean hasId = VALID_ID.matcher(lastId).matches() && !isOlderCopy;
        boolean isIntact = hasId && Boolean.parseBoolean(found.getProperty(CLEAN));
        String unique = UUID.randomUUID().toString();
        String next = isIntact ? lastId : hasId ? DataIds.afterUncleanStop(lastId, unique) : unique;
        if (isOlderCopy) {
            LOG.warn(
                    "{} is an older copy of this broker's data directory, or its {} was deleted, so it counts as a lost disk. Its replicas must"
                            + " catch up before they lead; 'muster health' names the partitions that have no other copy",
                    dir,
                    DataStampFile.FILE);
        } else if (!isIntact && !found.isEmpty()) {
            LOG.warn("The data in {} may have lost writes, so its replicas must catch up before they lead", dir);
        }
        String lastOwner = found.getProperty(OWNER, "");
        String owner = lastOwner.isEmpty() || stored.isEmpty() ? logDirId : lastOwner;
        found.setProperty(OWNER, owner);
        if (isDeclared && stored.isEmpty()) {
            found.remove(LOG_ID);
        }
        OptionalLong logId = logId(found);
        CreatedFiles created = trackCreatedFiles(found);
        DataStampFile nextStamp = new DataStampFile(dir, lastStamp, next);
        write(found, next, isForced);
        id = next;
        stamp = nextStamp;
        if (!owner.equals(logDirId)) {
            LOG.warn(
                    "The data in {} was written with another log.dir, so orphaned partitions are not dropped. If the cluster needs none of them, delete the line {} from {}",
                    dir,
                    OWNER,
                    FILE);
        }
        return new LocalData(
                id,
                stored,
                isDeclared ? LocalData.Listing.COMPLETE : LocalData.Listing.MISSING,
                owner.equals(logDirId),
                logId,
                this::storeLogId,
                created,
                isIntact ? this::markClean : () -> {},
                nextStamp);
    }

    /** Sets or removes {@link #TRACKED} in {@code found}. A record that the last process has not kept lacks the partitions created since. */
    private CreatedFiles trackCreatedFiles(Properties found) {
        boolean wasTracked = found.remove(TRACKED) != null;
        if (!isDeclared) {
            return CreatedFiles.UNTRACKED;
        }
        Path file = dir.resolve(CREATED_FILE);
        try {
            if (!wasTracked && Files.deleteIfExists(file)) {
                DurableFiles.syncDirectory(dir);
            }
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Cannot delete the outdated " + file + " (" + e + "). Delete it, and start again.",
                    e);
        }
        found.setProperty(TRACKED, "true");
        CreatedFilesRecord record = new CreatedFilesRecord(file);
        createdFiles = record;
        return record;
    }

    private OptionalLong logId(Properties found) {
        String text = found.getProperty(LOG_ID);
        try {
            return text == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    LOG_ID + " in " + dir.resolve(FILE)
                            + " is not a number. Copy the line from another broker, or delete it if the data belongs to this cluster.",
                    e);
        }
    }

    private synchronized void storeLogId(long logId) {
        Properties found = read();
        found.setProperty(LOG_ID, Long.toString(logId));
        write(found, id, Boolean.parseBoolean(found.getProperty(CLEAN)));
    }

    DataCheck check() {
        return new DataCheck(dir, this::problem, this::finishWrites);
    }

    private void finishWrites() {
        DataStampFile current = stamp;
        if (current != null) {
            current.close();
        }
        CreatedFilesRecord record = createdFiles;
        if (record != null) {
            record.close();
        }
    }

    private String problem() {
        if (Files.notExists(dir.resolve(FILE))) {
            return FILE + " has disappeared from the data directory; check its disk, then restart the broker";
        }
        DataStampFile current = stamp;
        if (current != null && current.isReplaced()) {
            return DataStampFile.FILE
                    + " in the data directory was deleted or replaced by an older copy; restart the broker";
        }
        synchronized (this) {
            return id.isEmpty() ? "the application has reported a loss of data; restart the broker" : "";
        }
    }

    private Properties read() {
        if (!Files.isDirectory(dir)) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The data directory " + dir + " does not exist. Mount its disk, or create it for a new broker.");
        }
        try (InputStream in = Files.newInputStream(dir.resolve(FILE))) {
            return SavedText.properties(SavedText.decode(in.readNBytes(FILE_BYTES_MAX)));
        } catch (NoSuchFileException e) {
            return new Properties();
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Cannot read " + dir.resolve(FILE) + " (" + e
                            + "). Repair it, or delete it to start as a broker that has lost data.",
                    e);
        }
    }

    /** Keeps the owner, the log id and {@link #TRACKED} of {@code found}. */
    private void write(Properties found, String dataId, boolean isClean) {
        String text = "# Written by Muster. The id changes whenever this directory may have lost writes.\n" + ID + "="
                + dataId + "\n" + CLEAN + "=" + isClean + "\n" + OWNER + "=" + found.getProperty(OWNER, "") + "\n"
                + (found.containsKey(LOG_ID) ? LOG_ID + "=" + found.getProperty(LOG_ID) + "\n" : "")
                + (found.containsKey(TRACKED) ? TRACKED + "=true\n" : "");
        try {
            replace(dir.resolve(FILE), text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Cannot write " + dir.resolve(FILE) + " (" + e
                            + "). Check that the disk has free space and that this user has write permission.",
                    e);
        }
    }

    /**
     * A full disk has no room for a temporary file, and the broker must start to free space. The file is then overwritten in place, which
     * needs no new block and is atomic within one sector.
     */
    private static void replace(Path file, byte[] bytes) throws IOException {
        try {
            DurableFiles.write(file, bytes);
        } catch (IOException e) {
            if (!Files.isRegularFile(file) || Math.max(bytes.length, Files.size(file)) > SECTOR_BYTES) {
                throw e;
            }
            byte[] old = Files.readAllBytes(file);
            byte[] padded = Arrays.copyOf(bytes, Math.max(bytes.length, old.length));
            Arrays.fill(padded, bytes.length, padded.length, (byte) '\n');
            if (!Arrays.equals(old, padded)) { // a copy-on-write file system needs space even for this
                DurableFiles.overwrite(file, padded);
            }
            DurableFiles.syncDirectory(DurableFiles.parentOf(file));
        }
    }
}
