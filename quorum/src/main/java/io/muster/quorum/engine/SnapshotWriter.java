package io.muster.quorum.engine;

import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Writes snapshots of the applied state in the background; the image is immutable, so entries can be applied in the
 * meantime. Ratis's updater thread reports what is applied and starts snapshots. Any thread may call {@link
 * #takeNow}.
 */
final class SnapshotWriter {
    private static final SafeLogger LOG = SafeLogger.of(SnapshotWriter.class);

    private final SnapshotStore store;
    private final Failure failure;
    private final Executor thread;
    private final AtomicBoolean runs = new AtomicBoolean();

    private volatile Position position = new Position(TermIndex.INITIAL_VALUE, MetadataImage.EMPTY);

    /** Whether a snapshot from the leader is being installed. Ratis then replaces the directory, so a write may fail on a healthy disk. */
    private volatile boolean isInstalling;

    /** The last applied entry and the image after it. */
    private record Position(TermIndex at, MetadataImage image) {}

    /** @param thread runs one task at a time */
    SnapshotWriter(SnapshotStore store, Failure failure, Executor thread) {
        this.store = store;
        this.failure = failure;
        this.thread = thread;
    }

    /** An entry was applied or a snapshot was loaded, and {@code image} is the result. */
    void applied(TermIndex at, MetadataImage image) {
        position = new Position(at, image);
    }

    /** Ratis is about to install a snapshot from the leader. */
    void beforeInstallation() {
        isInstalling = true;
    }

    /** That snapshot was loaded, and reported as applied. */
    void afterInstallation() {
        isInstalling = false;
    }

    /** Takes a snapshot of the state that is applied when the task runs; completes with its next offset. */
    CompletableFuture<Long> takeNow() {
        CompletableFuture<Long> done = new CompletableFuture<>();
        thread.execute(() -> write(position, done));
        return done;
    }

    /** Starts a snapshot of the applied state. Returns false if the previous one is still in progress. */
    boolean start() {
        Position wanted = position;
        boolean starts = runs.compareAndSet(false, true);
        if (starts) {
            thread.execute(() -> {
                write(wanted, null);
                runs.set(false);
            });
        }
        return starts;
    }

    private void write(Position wanted, @Nullable CompletableFuture<Long> done) {
        SingleFileSnapshotInfo latest = store.getLatestSnapshot();
        try {
            if (wanted.at().getIndex() >= 0
                    && (latest == null || latest.getIndex() < wanted.at().getIndex())) {
                store.write(wanted.at(), wanted.image());
                LOG.info(
                        "Wrote the snapshot of offset {} (Raft index {})",
                        wanted.image().nextOffset(),
                        wanted.at().getIndex());
            }
            if (done != null) {
                done.complete(wanted.image().nextOffset());
            }
        } catch (IOException | RuntimeException e) {
            boolean overtaken = isInstalling
                    || (position.at().getIndex() > wanted.at().getIndex() && store.getLatestSnapshot() != latest);
            if (done != null) {
                done.completeExceptionally(e);
            }
            if (!overtaken) {
                failure.report(
                        "The snapshot of offset " + wanted.image().nextOffset() + " cannot be written (" + e
                                + "). Check this voter's disk: free space, permissions, and errors in the system log.",
                        e);
            }
        }
    }
}
