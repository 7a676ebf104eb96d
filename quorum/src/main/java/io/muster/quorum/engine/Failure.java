package io.muster.quorum.engine;

import io.muster.logging.SafeLogger;
import io.muster.metadata.log.LogListener;
import io.muster.quorum.files.DiskFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports a fatal failure of the log to the listener, exactly once. After a failure, Ratis closes or freezes a division
 * but leaves the process running, so it would look alive. The first sign of a failure is the one reported. Thread-safe.
 */
final class Failure {
    private static final SafeLogger LOG = SafeLogger.of(Failure.class);

    private final AtomicBoolean closing = new AtomicBoolean();
    private final AtomicReference<String> reason = new AtomicReference<>();
    private final LogListener listener;

    private volatile BooleanSupplier takesPart = () -> true;

    Failure(LogListener listener) {
        this.listener = listener;
    }

    /** A failure counts only if {@code check} passes. A voter whose files are gone has many, and must keep running. */
    void onlyIf(BooleanSupplier check) {
        takesPart = check;
    }

    /** The log is being closed on purpose: from now on nothing counts as a failure. */
    void closing() {
        closing.set(true);
    }

    boolean isClosing() {
        return closing.get();
    }

    boolean happened() {
        return reason.get() != null;
    }

    /** The disk that holds {@code directory} cannot be written. */
    void reportDisk(Path directory, IOException cause) {
        String sentence = DiskFailure.sentence(directory, cause);
        report(sentence, DiskFailure.causeOf(sentence, cause));
    }

    void report(String sentence, @Nullable Throwable cause) {
        if (closing.get() || !takesPart.getAsBoolean() || !reason.compareAndSet(null, sentence)) {
            LOG.debug("Ignored during shutdown: {}", sentence, cause);
            return;
        }
        listener.onFailure(sentence, cause == null ? new IllegalStateException(sentence) : cause);
    }
}
