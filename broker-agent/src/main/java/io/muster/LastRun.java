package io.muster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.agent.Ownership;
import io.muster.logging.SafeLogger;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** The end time of a periodic job's last successful run. The checkpoint has it as ISO 8601 text, which an operator can read and set. Thread-safe. */
final class LastRun {
    private static final SafeLogger LOG = SafeLogger.of(LastRun.class);

    private final InstantSource clock;
    /** A failed save was logged, and none has succeeded since. */
    private final AtomicBoolean isFailing = new AtomicBoolean();

    LastRun(InstantSource clock) {
        this.clock = clock;
    }

    /** The rest of the pause after the last run: between zero and the whole pause. Replaces a time in the future with the present. */
    Duration rest(Ownership ownership, Duration pause) {
        byte[] stored = ownership.checkpoint().orElse(null);
        if (stored == null) {
            return Duration.ZERO;
        }
        try {
            Duration passed = Duration.between(Instant.parse(new String(stored, UTF_8)), clock.instant());
            if (passed.isNegative()) {
                save(ownership); // otherwise every new owner would wait a whole pause again
                return pause;
            }
            return passed.compareTo(pause) < 0 ? pause.minus(passed) : Duration.ZERO;
        } catch (DateTimeParseException e) {
            LOG.warn(
                    "The checkpoint of {} is not a time such as 2026-03-01T12:00:00Z, so its periodic job runs now and replaces it",
                    ownership.partition());
            return Duration.ZERO;
        }
    }

    /** Does not wait for the commit: a hand-over does. */
    void save(Ownership ownership) {
        ownership.saveCheckpoint(clock.instant().toString().getBytes(UTF_8)).whenComplete((done, error) -> {
            if (!isFailing.getAndSet(error != null) && error != null) {
                Throwable cause =
                        error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
                LOG.warn(
                        "Could not save the time of the periodic job of {}, so its next owner may repeat the run: {}",
                        ownership.partition(),
                        cause.getMessage());
            }
        });
    }
}
