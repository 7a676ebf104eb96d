package io.muster;

import io.muster.agent.core.base.DataStamp;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.DataIds;
import io.muster.metadata.storage.DurableFiles;
import io.muster.task.Periodic;
import io.muster.task.SharedThreads;
import io.muster.task.Waits;
import io.muster.text.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the {@link DataStamp} of a data directory in a file of its own, and repeats it in
 * {@code log.dir}. Thread-safe.
 *
 * <p>A stamp is on disk in the data directory before anything else learns it. So no crash or failed write leaves an intact directory with a
 * lower stamp than {@code log.dir} or a voter knows. A stamp follows the wall clock if that is ahead, so that a restored directory also
 * overtakes the one that it has replaced.
 */
final class DataStampFile implements DataStamp {
    static final String FILE = "muster-data.stamp";

    private static final SafeLogger LOG = SafeLogger.of(DataStampFile.class);
    private static final long INTERVAL_MS = 1_000;
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);
    private static final int SECTOR_BYTES = 512;
    private static final String HEADER = "# Written by Muster, to recognize an older copy of the data directory.\n";
    private static final Pattern LINE = Pattern.compile("(?m)^(\\d{1,18}) ([\\w-]+)");

    /** Changes the size of the file: tools such as rsync skip one that has the size and the second of their last copy. */
    private static final String STOPPED = "# The broker has stopped.\n";

    /** @param origin that of the data id, which unclean stops do not change */
    private record Stamp(long value, String origin) {
        static final Stamp NONE = new Stamp(0, "");
    }

    private final Path file;
    private final Path inLogDir;
    private final String origin;
    private final Periodic rising = new Periodic("the stamp of the data directory", () -> write(""), () -> INTERVAL_MS);
    private final AtomicBoolean isRegistered = new AtomicBoolean();
    private volatile long value;
    private volatile boolean isReplaced;
    private volatile boolean isClosed;
    private boolean hasFailed;

    /** @param inLogDir the file that repeats the stamp */
    DataStampFile(Path dir, Path inLogDir, String dataId) {
        this.file = dir.resolve(FILE);
        this.inLogDir = inLogDir;
        this.origin = DataIds.origin(dataId);
        this.value = readAtStart(file).value();
    }

    /** True if {@code log.dir} has seen the directory of this data id with a higher stamp. */
    static boolean isOlderCopy(Path dir, Path inLogDir, String dataId) {
        Stamp seen = readAtStart(inLogDir);
        return seen.origin().equals(DataIds.origin(dataId))
                && readAtStart(dir.resolve(FILE)).value() < seen.value();
    }

    @Override
    public OptionalLong value() {
        if (!isRegistered.get()) {
            followOtherProcess();
        }
        return OptionalLong.of(value);
    }

    /** The process that this one waits to replace may use the same directory, and raise its stamp. */
    private synchronized void followOtherProcess() {
        try {
            value = Math.max(value, read(file).value());
        } catch (IOException e) {
            LOG.debug("Cannot read {}; its last stamp applies", file, e);
        }
    }

    @Override
    public void registered() {
        if (!isRegistered.getAndSet(true)) {
            rising.start(0);
        }
    }

    @Override
    public void raise() {
        writeWithTimeout("");
    }

    /** True while the file is missing or older than this process has left it. The stamp then stays, so that the next start notices too. */
    boolean isReplaced() {
        return isReplaced;
    }

    /** Raises the stamp once more. No write starts afterwards, because another member may use the directory. */
    void close() {
        rising.close();
        writeWithTimeout(STOPPED);
        isClosed = true;
    }

    private void writeWithTimeout(String trailer) {
        if (!isRegistered.get()) {
            return;
        }
        CountDownLatch done = new CountDownLatch(1);
        var unused = SharedThreads.after(0, () -> {
            write(trailer);
            done.countDown();
        });
        if (!Waits.uninterruptibly(done, Waits.deadlineNs(WRITE_TIMEOUT))) {
            LOG.debug("Writing {} is slow; the stop does not wait for it", file);
        }
    }

    private synchronized void write(String trailer) {
        if (isClosed) {
            return;
        }
        try {
            long found = read(file).value();
            isReplaced = found < value;
            if (!isReplaced) {
                long next = Math.max(found + 1, System.currentTimeMillis());
                String text = HEADER + next + " " + origin + "\n" + trailer;
                overwrite(file, text);
                value = next;
                if (!isClosed) {
                    overwrite(inLogDir, text);
                }
                hasFailed = false;
            }
        } catch (IOException e) {
            if (!hasFailed) {
                LOG.warn(
                        "Cannot update {} or {} ({}); retrying. A copy that is taken until then may not be recognized as older. Check the disk",
                        file,
                        inLogDir,
                        e.toString());
            }
            hasFailed = true;
        }
    }

    /**
     * In place: that is atomic within one sector, needs no free block, and shows a backup tool no file that vanishes. But a backup that has a
     * hard link to the file must keep its stamp.
     */
    private static void overwrite(Path target, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (Files.notExists(target) || hasOtherLinks(target)) {
            DurableFiles.write(target, bytes);
        } else {
            DurableFiles.overwrite(target, bytes);
        }
    }

    private static boolean hasOtherLinks(Path target) throws IOException {
        return !target.getFileSystem().supportedFileAttributeViews().contains("unix")
                || (int) Files.getAttribute(target, "unix:nlink") > 1;
    }

    private static Stamp read(Path source) throws IOException {
        try (InputStream in = Files.newInputStream(source)) {
            Matcher line = LINE.matcher(SavedText.decode(in.readNBytes(SECTOR_BYTES)));
            return line.find() ? new Stamp(Long.parseLong(line.group(1)), line.group(2)) : Stamp.NONE;
        } catch (NoSuchFileException e) {
            return Stamp.NONE;
        }
    }

    private static Stamp readAtStart(Path source) {
        try {
            return read(source);
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Cannot read " + source + " (" + e + "). Check the disk, and that this user has read permission.",
                    e);
        }
    }
}
