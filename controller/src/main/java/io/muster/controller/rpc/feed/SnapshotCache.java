package io.muster.controller.rpc.feed;

import com.google.protobuf.ByteString;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.DownConverter;
import io.muster.metadata.snapshot.SnapshotStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;

/**
 * Caches serialized snapshots for watchers. Watchers share a snapshot while the ring still has the batches after it, so a slow reader
 * blocks no thread. At most {@link #MAX_ENTRIES} are cached per format; evicting the oldest closes the watches that still read it.
 * Confined to the feed's thread, except for serialization.
 */
final class SnapshotCache {
    /** Each entry is as large as a snapshot file. */
    static final int MAX_ENTRIES = 2;

    private static final SafeLogger LOG = SafeLogger.of(SnapshotCache.class);
    private static final int CHUNK_BYTES = 256 * 1024;

    private final FeedRing ring;
    private final Executor feed;
    private final Executor serializer;
    /** Oldest first. */
    private final Deque<Entry> entries = new ArrayDeque<>();

    private final Set<LogWatcher> waiting = new LinkedHashSet<>();
    private boolean serializing;

    /** A chunked snapshot and its readers. */
    static final class Entry {
        final DownConverter converter;
        final long nextOffset;
        final List<ByteString> chunks;
        private final Set<LogWatcher> readers = new LinkedHashSet<>();

        private Entry(DownConverter converter, long nextOffset, List<ByteString> chunks) {
            this.converter = converter;
            this.nextOffset = nextOffset;
            this.chunks = chunks;
        }
    }

    /**
     * @param feed runs tasks on the feed's thread
     * @param serializer runs the serialization
     */
    SnapshotCache(FeedRing ring, Executor feed, Executor serializer) {
        this.ring = ring;
        this.feed = feed;
        this.serializer = serializer;
    }

    /** Delivers a snapshot to {@code watcher}, immediately if a usable one is cached. */
    void request(LogWatcher watcher) {
        Entry newest = entriesOf(watcher.converter).peekLast();
        if (newest != null && watcher.accepts(newest) && ring.reaches(newest.nextOffset)) {
            newest.readers.add(watcher);
            watcher.onSnapshot(newest);
            return;
        }
        waiting.add(watcher);
        serializeNext();
    }

    private Deque<Entry> entriesOf(DownConverter converter) {
        return entries.stream()
                .filter(entry -> entry.converter.equals(converter))
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    /** Serializes one snapshot at a time, for the watcher that has waited longest. */
    private void serializeNext() {
        if (serializing || waiting.isEmpty()) {
            return;
        }
        DownConverter converter = waiting.iterator().next().converter;
        serializing = true;
        try {
            serializer.execute(() -> {
                try {
                    MetadataImage image = ring.image();
                    List<ByteString> chunks = new ArrayList<>();
                    SnapshotStream.write(image, converter, chunks::add, CHUNK_BYTES);
                    Entry entry = new Entry(converter, image.nextOffset(), List.copyOf(chunks));
                    feed.execute(() -> deliver(entry));
                } catch (RuntimeException | OutOfMemoryError e) {
                    LOG.warn("Could not create a snapshot for the feed", e);
                    feed.execute(() -> failWaiting(e));
                }
            });
        } catch (RejectedExecutionException closing) {
            LOG.debug("Snapshot skipped: the feed is closed.");
        }
    }

    private void deliver(Entry entry) {
        serializing = false;
        List<LogWatcher> watchers =
                waiting.stream().filter(watcher -> watcher.accepts(entry)).toList();
        watchers.forEach(waiting::remove);
        serializeNext();
        if (watchers.isEmpty()) {
            return;
        }
        Deque<Entry> sameFormat = entriesOf(entry.converter);
        if (sameFormat.size() >= MAX_ENTRIES) {
            Entry oldest = sameFormat.getFirst();
            entries.remove(oldest);
            for (LogWatcher reader : List.copyOf(oldest.readers)) {
                reader.end(new MusterException(
                        ErrorCode.TIMED_OUT,
                        "The watcher read its snapshot too slowly, and the snapshot was evicted; restart the watch."));
            }
        }
        entries.addLast(entry);
        entry.readers.addAll(watchers);
        watchers.forEach(watcher -> watcher.onSnapshot(entry));
    }

    private void failWaiting(Throwable cause) {
        serializing = false;
        List<LogWatcher> watchers = List.copyOf(waiting);
        waiting.clear();
        watchers.forEach(watcher -> watcher.end(new MusterException(
                ErrorCode.INTERNAL,
                "Could not create the snapshot; restart the watch on this or another voter.",
                cause)));
    }

    /** Unregisters {@code watcher} and evicts the entries without readers. */
    void release(LogWatcher watcher) {
        waiting.remove(watcher);
        entries.forEach(entry -> entry.readers.remove(watcher));
        entries.removeIf(entry -> entry.readers.isEmpty());
    }
}
