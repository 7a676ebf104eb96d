package io.muster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.agent.Ownership;
import io.muster.agent.work.Application;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.JobRecord;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** The checkpoints of a periodic job, as text that an operator can read and set. Thread-safe. */
final class JobCheckpoints {
    private static final SafeLogger LOG = SafeLogger.of(JobCheckpoints.class);

    /** A failed save was logged, and none has succeeded since. */
    private final AtomicBoolean isFailing = new AtomicBoolean();

    /** The record from which a new ownership continues. */
    JobRecord resume(Ownership ownership) {
        Optional<String> text = ownership.checkpoint().map(bytes -> new String(bytes, UTF_8));
        Optional<JobRecord> stored = text.flatMap(JobRecord::parse);
        if (text.isPresent() && stored.isEmpty()) {
            LOG.warn(
                    "The checkpoint of {} is not a time such as 2026-03-01T12:00:00Z, so its periodic job starts again now and replaces it",
                    ownership.partition());
        }
        return stored.orElse(JobRecord.NONE);
    }

    /** Does not wait for the commit: a hand-over does. */
    void save(Ownership ownership, String text) {

        ownership.saveCheckpoint(text.getBytes(UTF_8)).whenComplete((done, error) -> {
            if (!isFailing.getAndSet(error != null) && error != null) {
                LOG.warn(
                        "Could not save the time of the periodic job of {}, so its next owner may repeat the run: {}",
                        ownership.partition(),
                        Application.unwrapped(error).getMessage());
            }
        });
    }
}
