package io.muster.quorum.durability;

import io.muster.quorum.wire.RatisReflection;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a voter writes to files that its next start would not find. A write to a deleted file succeeds, and so does its fsync.
 *
 * <p>Proof is a missing file, or one with another file key, at the path of the open segment or of the mark. The key of an open file is not
 * reused. An I/O error, or a file system without keys, proves nothing. Thread-safe.
 */
final class OpenFiles {
    private static final Object MISSING = new Object();

    private final Path segments;
    private final CommittedMark mark;
    private final AtomicReference<@Nullable Opened> openMark = new AtomicReference<>();
    private final AtomicReference<@Nullable Opened> openSegment = new AtomicReference<>();
    private volatile @Nullable Worker worker;

    /** The key that a file had when {@code handle} was first seen writing to it. A stream refers to direct memory, which a closed voter must not keep. */
    private record Opened(WeakReference<Object> handle, Object key) {}

    /** Ratis's log worker. It drops its stream before it renames, truncates or deletes the open segment. */
    private record Worker(Object instance, Field stream) {
        @Nullable
        Object openStream() {
            return RatisReflection.read(stream, instance);
        }
    }

    OpenFiles(Path segments, CommittedMark mark) {
        this.segments = segments;
        this.mark = mark;
    }

    /** Also checks the segments of this log from now on. */
    void follow(RaftLog log) {
        Object instance = RatisReflection.part(log, "fileLogWorker");
        worker = new Worker(instance, RatisReflection.field(instance.getClass(), "out"));
    }

    /** The path at which a file is missing or was replaced, if there is one. */
    @SuppressWarnings("ReferenceEquality")
    Optional<Path> lost() {
        if (mark.isOpen() && differs(mark.file(), mark, openMark)) {
            return Optional.of(mark.file());
        }
        Worker writer = worker;
        Object stream = writer == null ? null : writer.openStream();
        if (writer == null || stream == null) {
            return Optional.empty();
        }
        String name = stream.toString(); // SegmentedRaftLogOutputStream(log_inprogress_7)
        Path segment = segments.resolve(name.substring(name.indexOf('(') + 1, name.length() - 1));
        return differs(segment, stream, openSegment) && writer.openStream() == stream
                ? Optional.of(segment)
                : Optional.empty();
    }

    private static boolean differs(Path file, Object handle, AtomicReference<@Nullable Opened> known) {
        Opened first = known.get();
        Object key = keyOf(file);
        if (key == null || key == MISSING) {
            return key == MISSING;
        }
        if (first == null || !first.handle().refersTo(handle)) {
            known.compareAndSet(first, new Opened(new WeakReference<>(handle), key));
            return false;
        }
        return !first.key().equals(key);
    }

    private static @Nullable Object keyOf(Path file) {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        } catch (NoSuchFileException e) {
            return MISSING;
        } catch (IOException e) {
            return null;
        }
    }
}
