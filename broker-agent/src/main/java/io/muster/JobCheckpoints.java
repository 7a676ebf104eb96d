package io.muster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.work.Application;
import io.muster.logging.SafeLogger;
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

    /** The value from which a new ownership continues. */
    Optional<String> resume(Ownership ownership) {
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
