package io.muster.client.feed;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.Batch;
import io.muster.log.v1.Excerpt;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ExcerptLoader;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotStream;
import io.muster.rpc.v1.Batches;
import io.muster.rpc.v1.SnapshotPiece;
import io.muster.rpc.v1.WatchReply;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the image of a follower of the metadata log, and handles the data from a voter. It continues from the local
 * offset, skips batches that it already has, loads a snapshot if the voter no longer has the needed batches, and
 * starts from scratch if the data does not apply to the image. A voter may send excerpts instead, for one broker. Has
 * no thread, clock or stream; the simulator uses it too. Not thread-safe.
 */
public final class FeedFollower {
    private final FeedListener listener;
    private String clusterId;
    /** Empty until the first image. */
    private OptionalLong logId = OptionalLong.empty();

    private MetadataImage image = MetadataImage.EMPTY;
    private String source = "";
    private SnapshotStream.@Nullable Reader snapshot;
    private @Nullable ExcerptLoader excerpt;

    /** @param clusterId the cluster that the log must belong to; empty to accept any at first, and then only that one */
    public FeedFollower(String clusterId, FeedListener listener) {
        this.clusterId = clusterId;
        this.listener = listener;
    }

    /** The cluster that is followed; empty while any is accepted. */
    String clusterId() {
        return clusterId;
    }

    /** Contains every batch below {@link MetadataImage#nextOffset}. */
    public MetadataImage image() {
        return image;
    }

    /**
     * A new stream begins. A partly loaded snapshot or excerpt is discarded.
     *
     * @param endpoint who sends it, for messages
     * @return the first offset to ask for
     */
    public long begin(String endpoint) {
        source = endpoint;
        snapshot = null;
        excerpt = null;
        return image.nextOffset();
    }

    /**
     * Processes one message of the stream.
     *
     * @throws RuntimeException if it does not apply to the image. One of the two is wrong, and only a snapshot shows
     *     which; so call {@link #forget} and begin again.
     */
    public void take(WatchReply step) {
        switch (step.getStepCase()) {
            case SNAPSHOT -> piece(step.getSnapshot());
            case BATCHES -> batches(step.getBatches());
            case EXCERPT -> take(step.getExcerpt());
            case DIVERGED -> {
                forget();
                listener.diverged();
            }
            case STEP_NOT_SET -> {} // a message of a later version; ignored
        }
    }

    /** Discards the image; the next stream sends a snapshot. */
    public void forget() {
        image = MetadataImage.EMPTY;
        snapshot = null;
        excerpt = null;
    }

    /** Accepts only this log from now on. Returns true if that is a change; the image is then discarded. */
    boolean changeLog(long newLogId) {
        boolean isChange = logId.orElse(newLogId) != newLogId;
        if (isChange) {
            forget();
        }
        logId = OptionalLong.of(newLogId);
        return isChange;
    }

    private void piece(SnapshotPiece piece) {
        if (piece.hasLogId()) {
            checkLog(piece.getLogId());
        }
        SnapshotStream.Reader reader = snapshot;
        if (reader == null) {
            reader = new SnapshotStream.Reader("The snapshot from " + source);
            snapshot = reader;
        }
        reader.add(piece.getData());
        if (piece.getLast()) {
            snapshot = null;
            replace(reader.finish());
        }
    }

    /**
     * Processes one piece of an excerpt.
     *
     * @throws RuntimeException like {@link #take(WatchReply)}
     */
    public void take(Excerpt piece) {
        if (piece.getHeader().getNextOffset() > 0) {
            checkLog(piece.getHeader().getLogId());
        }
        ExcerptLoader loader = excerpt;
        if (loader == null) {
            loader = new ExcerptLoader(image, piece);
            excerpt = loader;
        }
        loader.add(piece);
        if (piece.getLast()) {
            excerpt = null;
            Applied applied = loader.finish();
            if (piece.getWhole()) {
                replace(applied.after());
            } else {
                listener.applied(List.of(step(applied)));
            }
        }
    }

    private void batches(Batches step) {
        if (step.hasLogId()) {
            checkLog(step.getLogId());
        }
        List<Batch> batches = step.getBatchesList();
        List<Applied> applied = new ArrayList<>(batches.size());
        try {
            for (Batch batch : batches) {
                if (batch.getBaseOffset() >= image.nextOffset()) { // after a resume, batches may be sent again
                    applied.add(step(image.apply(batch)));
                }
            }
        } finally {
            if (!applied.isEmpty()) {
                listener.applied(applied);
            }
        }
    }

    /** Replaces the image with a snapshot, or with the image of a log in this process. */
    public void replace(MetadataImage whole) {
        checkCluster(whole);
        image = whole;
        listener.replaced(whole);
    }

    /**
     * Accepts a batch that another component in this process has already applied, and reuses the result.
     *
     * @throws RuntimeException like {@link #take}
     */
    public void take(Applied theirs) {
        if (theirs.offset() >= image.nextOffset()) {
            Applied applied = theirs.before() == image ? theirs : image.apply(theirs.batch());
            listener.applied(List.of(step(applied)));
        }
    }

    private Applied step(Applied applied) {
        checkCluster(applied.after());
        image = applied.after();
        return applied;
    }

    private void checkCluster(MetadataImage other) {
        if (!clusterId.isEmpty() && !other.clusterId().equals(clusterId)) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    source + " belongs to cluster " + other.clusterId() + " but this node belongs to " + clusterId
                            + "; correct controller.quorum.bootstrap.servers.");
        }
        clusterId = other.clusterId();
        if (other.nextOffset() > 0) {
            checkLog(other.logId());
            logId = OptionalLong.of(other.logId());
        }
    }

    private void checkLog(long other) {
        if (logId.isPresent() && logId.getAsLong() != other) {
            throw new OtherLogException(source);
        }
    }
}
