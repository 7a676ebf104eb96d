package io.muster.voter;

import io.muster.controller.decide.Causes;
import io.muster.log.v1.Cause;
import io.muster.logging.LogFields;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.LogListener;
import io.muster.task.Threads;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Logs each change of this node's controller that is not routine. The lines are written on a thread of their own, and dropped if that falls
 * behind: a slow appender must not hold up the metadata log, and the history has them all. Thread-safe.
 */
final class ChangeLog implements LogListener {
    private static final SafeLogger LOG = SafeLogger.of(ChangeLog.class);
    private static final int WAITING_MAX = 1_000;

    private final BooleanSupplier isController;
    private final Executor thread = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            Threads.daemons("muster-changes"),
            new ThreadPoolExecutor.DiscardPolicy());

    ChangeLog(BooleanSupplier isController) {
        this.isController = isController;
    }

    @Override
    public void onApplied(Applied applied, long term) {
        Cause cause = applied.batch().getCause();
        long offset = applied.offset();
        if (isController.getAsBoolean() && !Causes.isRoutine(cause)) {
            thread.execute(() -> {
                try (LogFields fields = new LogFields()
                        .with("epoch", term)
                        .with("offset", offset)
                        .with("actor", cause.getActor())
                        .with("request", cause.getRequestId())) {
                    LOG.info("{}", cause.getSentence());
                }
            });
        }
    }

    @Override
    public void onImageReplaced(MetadataImage image) {}
}
