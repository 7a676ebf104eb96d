package io.muster.quorum.engine;

import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.Leadership;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.VoterView;
import io.muster.rpc.v1.VoterHalt;
import io.muster.task.SharedThreads;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * What is left of a {@link RatisMetadataLog} whose voter has left the quorum. One whose files are gone keeps its image and its view, and one
 * that has diverged shows neither.
 *
 * @param stopped completes when Ratis has released the files
 */
record HaltedLog(
        VoterHalt halt,
        Supplier<MetadataImage> image,
        Supplier<Optional<VoterView>> view,
        CompletableFuture<Boolean> stopped) {
    private static final SafeLogger LOG = SafeLogger.of(HaltedLog.class);
    private static final String NOT_LEADING = "it has left the quorum";

    /** Of a log that has not started, or is closed. */
    static HaltedLog empty(VoterHalt halt) {
        return new HaltedLog(halt, () -> MetadataImage.EMPTY, Optional::empty, CompletableFuture.completedFuture(true));
    }

    /** @param isViewKnown false if Ratis has not started or is closing, because it then does not track its configurations */
    static HaltedLog of(VoterHalt halt, MetadataStateMachine machine, VoterViews views, boolean isViewKnown) {
        views.freeze(halt.getFilesLost() && isViewKnown);
        return new HaltedLog(
                halt,
                halt.getFilesLost() ? machine::image : () -> MetadataImage.EMPTY,
                views::current,
                new CompletableFuture<>());
    }

    /** Tells the listener, and stops Ratis once it has started. That happens on another thread, because this may be one of Ratis's own. */
    void stop(CompletableFuture<?> started, Runnable stopRatis, LogListener listener) {
        LOG.error("{}", halt.getReason());
        var _ = started.thenRunAsync(
                        () -> {
                            listener.onHalted(halt);
                            listener.onNotLeading(NOT_LEADING);
                            stopRatis.run();
                            listener.onNotLeading(NOT_LEADING); // an election may just have ended
                            listener.onLeaderKnown(Leadership.NONE);
                        },
                        SharedThreads.BLOCKING)
                .whenComplete((_, error) -> {
                    if (error != null) {
                        LOG.warn("The voter did not leave the quorum cleanly", error);
                    }
                    stopped.complete(true);
                });
    }
}
