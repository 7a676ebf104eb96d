package io.muster;

import io.muster.agent.Partition;
import io.muster.agent.core.base.CreatedFiles;
import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.DurableFiles;
import io.muster.task.SharedThreads;
import io.muster.task.Waits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link CreatedFiles} in one file, which is replaced in the background after each change. Thread-safe. */
final class CreatedFilesRecord implements CreatedFiles {
    private static final SafeLogger LOG = SafeLogger.of(CreatedFilesRecord.class);
    private static final String HEADER =
            "# Written by Muster. By resource id, a bitmap of the partitions that have had files here.\n";
    private static final long RETRY_MS = 2_000;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Path file;
    /** Partition numbers by resource id. */
    private final Map<Long, BitSet> created = new TreeMap<>();

    private boolean isKnown;
    private boolean isDirty;
    private boolean hasFailed;
    private boolean isClosed;
    /** Opens when the writer has ended; null while none runs. */
    private @Nullable CountDownLatch writer;

    /** A file that is absent or unreadable leaves the record unknown. */
    CreatedFilesRecord(Path file) {
        this.file = file;
        try {
            isKnown = parse(Files.readString(file));
        } catch (NoSuchFileException e) {
            return;
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("Cannot read {}: {}", file, e.toString());
        }
        if (!isKnown) {
            LOG.warn("{} is unreadable, so every ready replica is assumed to have had files", file);
        }
    }

    private boolean parse(String text) {
        if (!text.startsWith(HEADER) || !text.endsWith("\n")) {
            return false;
        }
        for (String line : text.substring(HEADER.length()).lines().toList()) {
            String[] parts = line.split(" ", -1);
            if (parts.length != 2) {
                return false;
            }
            created.put(
                    Long.parseLong(parts[0]), BitSet.valueOf(Base64.getDecoder().decode(parts[1])));
        }
        return true;
    }

    @Override
    public synchronized boolean contains(Partition partition, boolean ifUnknown) {
        BitSet numbers = created.get(partition.resourceId());
        return isKnown ? numbers != null && numbers.get(partition.number()) : ifUnknown;
    }

    @Override
    public synchronized void reset(Collection<Partition> partitions) {
        created.clear();
        isKnown = true;
        partitions.forEach(partition -> set(partition, true));
        changed();
    }

    @Override
    public synchronized void set(Partition partition, boolean isCreated) {
        if (contains(partition, isCreated) != isCreated) {
            created.computeIfAbsent(partition.resourceId(), id -> new BitSet()).set(partition.number(), isCreated);
            changed();
        }
    }

    private void changed() {
        isDirty = true;
        if (!hasFailed) {
            startWriter();
        }
    }

    private synchronized void startWriter() {
        if (writer == null && !isClosed) {
            writer = new CountDownLatch(1);
            var unused = SharedThreads.after(0, this::writeAll);
        }
    }

    private void writeAll() {
        try {
            for (String text = takeChanges(); text != null; text = takeChanges()) {
                DurableFiles.write(file, text.getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            failed(e);
        }
    }

    /** Null if there is nothing to write, which ends the writer. */
    private synchronized @Nullable String takeChanges() {
        if (!isDirty || isClosed) {
            hasFailed = false;
            endWriter();
            return null;
        }
        isDirty = false;
        created.values().removeIf(BitSet::isEmpty);
        StringBuilder text = new StringBuilder(HEADER);
        created.forEach((id, numbers) -> text.append(id)
                .append(' ')
                .append(Base64.getEncoder().encodeToString(numbers.toByteArray()))
                .append('\n'));
        return text.toString();
    }

    private synchronized void failed(IOException cause) {
        if (!hasFailed) {
            LOG.warn(
                    "Cannot write {} ({}); retrying. Until then, a restart may not detect missing files of new partitions. Check the disk",
                    file,
                    cause.toString());
        }
        hasFailed = true;
        isDirty = true;
        endWriter();
        var unused = SharedThreads.after(RETRY_MS, this::startWriter);
    }

    private void endWriter() {
        if (writer != null) {
            writer.countDown();
            writer = null;
        }
    }

    /** Waits for the changes so far, unless the disk hangs. No write starts afterwards, because another member may use the directory. */
    void close() {
        CountDownLatch running;
        synchronized (this) {
            running = writer;
        }
        if (running != null && !Waits.uninterruptibly(running, Waits.deadlineNs(CLOSE_TIMEOUT))) {
            LOG.warn("Writing {} timed out. Check the disk", file);
        }
        synchronized (this) {
            isClosed = true;
        }
    }
}
