package io.muster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.logging.SafeLogger;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The end time of a periodic job's last successful run. The checkpoint has it as ISO 8601 text, which an operator can read and set. Thread-safe. */
final class LastRun {
    private static final SafeLogger LOG = SafeLogger.of(LastRun.class);

    private final InstantSource clock;
    /** A failed save was logged, and none has succeeded since. */
    private final AtomicBoolean isFailing = new AtomicBoolean();

    /** The saves without an acknowledgement. One that an expired lease has failed is repeated if this broker leads again at its epoch. */
    private final Map<Partition, Save> unacknowledged = new ConcurrentHashMap<>();

    private record Save(long epoch, Instant time) {}

    LastRun(InstantSource clock) {
        this.clock = clock;
    }

    /** The rest of the pause after the last run: between zero and the whole pause. Replaces a time in the future with the present. */
    Duration rest(Ownership ownership, Duration pause) {
        Save own = unacknowledged.remove(ownership.partition());
        // At a later epoch, another owner or an operator may have written since.
        Instant unsaved = own != null && own.epoch() == ownership.epoch() ? own.time() : null;
        Instant last = unsaved == null ? stored(ownership) : unsaved;
        if (last == null) {
            return Duration.ZERO;
        }
        Duration passed = Duration.between(last, clock.instant());
        if (passed.isNegative()) {
            save(ownership); // otherwise every new owner would wait a whole pause again
            return pause;
        }
        if (unsaved != null) {
            save(ownership, unsaved);
        }
        return passed.compareTo(pause) < 0 ? pause.minus(passed) : Duration.ZERO;
    }

    private static @Nullable Instant stored(Ownership ownership) {
        try {
            return ownership
                    .checkpoint()
                    .map(bytes -> Instant.parse(new String(bytes, UTF_8)))
                    .orElse(null);
        } catch (DateTimeParseException e) {
            LOG.warn(
                    "The checkpoint of {} is not a time such as 2026-03-01T12:00:00Z, so its periodic job runs now and replaces it",
                    ownership.partition());
            return null;
        }
    }

    /** Does not wait for the commit: a hand-over does. */
    void save(Ownership ownership) {
        save(ownership, clock.instant());
    }

    private void save(Ownership ownership, Instant time) {
        Save save = new Save(ownership.epoch(), time);
        unacknowledged.put(ownership.partition(), save);
        ownership.saveCheckpoint(time.toString().getBytes(UTF_8)).whenComplete((done, error) -> {
            if (error == null) {
                unacknowledged.remove(ownership.partition(), save);
            }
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
