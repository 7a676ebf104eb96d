package io.muster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.work.Application;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.JobRecord;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** The checkpoints of a periodic job, as text that an operator can read and set. Thread-safe. */
final class JobCheckpoints {
    private static final SafeLogger LOG = SafeLogger.of(JobCheckpoints.class);

    /** A failed save was logged, and none has succeeded since. */
    private final AtomicBoolean isFailing = new AtomicBoolean();

    /** The saves without an acknowledgement. One that an expired lease has failed is repeated if this broker leads again at its epoch. */
    private final Map<Partition, Save> unacknowledged = new ConcurrentHashMap<>();

    private record Save(long epoch, String text) {}

    /** What there is to save of a record; empty for nothing. An ownership that no agent has granted, as in a test, gets only the position. */
    static String text(Ownership ownership, JobRecord record) {
        boolean hasState = ownership instanceof OwnershipHandle
                && (record.time() != null || record.state().getFailures() > 0);
        return hasState ? record.text() : record.position();
    }

    /** The record from which a new ownership continues. */
    JobRecord resume(Ownership ownership) {
        Optional<String> text = read(ownership);
        Optional<JobRecord> stored = text.flatMap(JobRecord::parse);
        if (text.isPresent() && stored.isEmpty()) {
            LOG.warn(
                    "The checkpoint of {} is not a time such as 2026-03-01T12:00:00Z, so its periodic job starts again now and replaces it",
                    ownership.partition());
        }
        return stored.orElse(JobRecord.NONE);
    }

    private Optional<String> read(Ownership ownership) {
        Save own = unacknowledged.remove(ownership.partition());
        // At a later epoch, another owner or an operator may have written since.
        if (own != null && own.epoch() == ownership.epoch()) {
            save(ownership, own.text());
            return Optional.of(own.text());
        }
        return ownership.checkpoint().map(bytes -> new String(bytes, UTF_8));
    }

    /** Does not wait for the commit: a hand-over does. */
    void save(Ownership ownership, String text) {
        Save save = new Save(ownership.epoch(), text);
        unacknowledged.put(ownership.partition(), save);
        ownership.saveCheckpoint(text.getBytes(UTF_8)).whenComplete((done, error) -> {
            if (error == null) {
                unacknowledged.remove(ownership.partition(), save);
            }
            if (!isFailing.getAndSet(error != null) && error != null) {
                LOG.warn(
                        "Could not save the time of the periodic job of {}, so its next owner may repeat the run: {}",
                        ownership.partition(),
                        Application.unwrapped(error).getMessage());
            }
        });
    }
}
