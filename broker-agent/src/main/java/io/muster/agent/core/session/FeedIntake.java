package io.muster.agent.core.session;

import io.muster.agent.core.base.Nanos;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.EpochStart;
import io.muster.rpc.v1.Registered;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the newest image that the feed delivered, and notices when the feed stops while the controller goes on. Not thread-safe, but for {@link #image}.
 */
public final class FeedIntake {
    private static final SafeLogger LOG = SafeLogger.of(FeedIntake.class);

    /** What a batch is to the image that is already here. */
    public enum Step {
        /** The image already contains it, or waits to be replaced. */
        KNOWN,
        /** It is the next one. */
        NEXT,
        /** Batches in between are missing, so only the whole image tells what changed. */
        GAP
    }

    private final int me;
    private final FeedWatch watch;
    /** Ownerships read it on other threads. */
    private volatile MetadataImage image = MetadataImage.EMPTY;

    /** This broker in the image. Cached, because every input of the agent needs it. */
    private @Nullable Broker self;

    /** True while {@link #image} may have batches that the quorum has lost. */
    private boolean hasDiverged;

    private String problem = "";
    private long controllersLogId;
    private EpochStart epochStart = EpochStart.getDefaultInstance();

    public FeedIntake(int me, FeedWatch watch) {
        this.me = me;
        this.watch = watch;
    }

    /** A controller has registered this broker. */
    public void registered(Registered answer) {
        controllersLogId = answer.getLogId();
        epochStart = answer.getEpochStart();
    }

    /** Whether {@code other} provably has another history than the last controller. An image that only lags does not. */
    public boolean contradictsController(MetadataImage other) {
        long offset = other.nextOffset();
        if (epochStart.getEpoch() == 0
                || offset == 0
                || other.isOfOtherLog(controllersLogId)
                || Generation.of(offset) != Generation.of(epochStart.getOffset())) {
            return false;
        }
        return offset > epochStart.getOffset()
                ? other.controllerEpoch() < epochStart.getEpoch()
                : offset == epochStart.getOffset() && other.controllerEpoch() != epochStart.getPreviousEpoch();
    }

    /** The image counts for nothing from now on, and only a whole one replaces it, whatever its offset. */
    public void diverged() {
        if (!hasDiverged) {
            LOG.error(
                    "Broker {}: its metadata may have changes that the quorum has lost. It gives up its partitions, and reloads the metadata.",
                    me);
        }
        hasDiverged = true;
        self = null;
        watch.forget();
    }

    public boolean hasDiverged() {
        return hasDiverged;
    }

    /**
     * The feed has loaded a whole image.
     *
     * @return false if it is older than the one here, and is ignored
     */
    public boolean replaced(MetadataImage loaded, long nowNs) {
        watch.progress(loaded.nextOffset(), nowNs);
        if (loaded.nextOffset() < image.nextOffset() && !hasDiverged) {
            LOG.debug(
                    "Broker {}: ignored an image at offset {} from the feed; the local image is newer, at offset {}",
                    me,
                    loaded.nextOffset(),
                    image.nextOffset());
            return false;
        }
        take(loaded);
        return true;
    }

    /** The feed has applied a batch. */
    public Step applied(Applied applied, long nowNs) {
        if (hasDiverged) {
            return Step.KNOWN;
        }
        MetadataImage after = applied.after();
        watch.progress(after.nextOffset(), nowNs);
        if (after.nextOffset() <= image.nextOffset()) {
            return Step.KNOWN;
        }
        Step step = applied.before() == image ? Step.NEXT : Step.GAP;
        take(after);
        return step;
    }

    private void take(MetadataImage newest) {
        hasDiverged = false;
        image = newest;
        self = newest.broker(me).orElse(null);
    }

    /** This broker in the newest image, at whatever epoch; null if it is not there. */
    public @Nullable Broker self() {
        return self;
    }

    /** The controller has committed everything below {@code offset}. */
    public void committed(long offset, long nowNs) {
        watch.committed(offset, nowNs);
    }

    /** True once each time the feed has stood still for too long. */
    public boolean isStalled(long nowNs) {
        return watch.isStalled(nowNs);
    }

    /** Why this broker is cut off from the metadata, which is logged when it begins and ends; empty if it is not. A lapse does not end that. */
    public String problem(boolean hasLease, long patienceNs, long nowNs) {
        boolean hasStalled = watch.hasStalledFor(patienceNs, nowNs);
        if (hasStalled && hasLease && problem.isEmpty()) {
            problem = "it has a lease, but has received no metadata since offset " + image.nextOffset()
                    + ", so it follows no assignment and its routes are stale. Check its connections to the voters";
            LOG.warn("Broker {} is cut off from the metadata: {}.", me, problem);
        } else if (!hasStalled && !problem.isEmpty()) {
            problem = "";
            LOG.info("Broker {} receives metadata again", me);
        }
        return problem;
    }

    /** When {@link #isStalled} is to be asked next; {@link Nanos#NEVER} for never. */
    public long deadlineNs() {
        return watch.deadlineNs();
    }

    /** The newest image. */
    public MetadataImage image() {
        return image;
    }

    /** The controller's committed offset, as far as it is known here. */
    public long committedOffset() {
        return watch.committedOffset();
    }
}
