package io.muster.agent.core.rollout;

import static io.muster.metadata.image.JobRecord.FAILURES_MIN;

import io.muster.agent.core.base.ApplicationText;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.rpc.v1.BrokerVitals;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The runs that have failed under this process's open ownerships, as evidence against the process: the {@link RolloutGate} sees each, and the
 * vitals count several in a row. Failures that a job has inherited are only in {@code JobReports}. Thread-safe.
 */
public final class FailingJobs {
    private final Map<OwnershipHandle, Streak> streaks = new ConcurrentHashMap<>();
    /** The last failure since {@link #takeChanges}; empty if a job has only recovered. */
    private final Map<OwnershipHandle, String> changes = new ConcurrentHashMap<>();

    /** @param last the partition and its last exception */
    private record Streak(int failures, String last) {}

    /** @param failure null if the run succeeded */
    public void runEnded(OwnershipHandle ownership, @Nullable String failure) {
        if (failure == null) {
            if (streaks.remove(ownership) != null) {
                changes.putIfAbsent(ownership, "");
            }
            return;
        }
        Streak first = new Streak(1, ApplicationText.line(ownership.partition() + ": " + failure));
        streaks.merge(ownership, first, (old, next) -> new Streak(Math.min(old.failures + 1, FAILURES_MIN), next.last));
        if (!ownership.refusesActions()) { // otherwise the release may have caused it
            changes.put(ownership, "its job threw " + failure);
        }
    }

    boolean hasLastRunFailed(OwnershipHandle ownership) {
        return !streaks.isEmpty() && streaks.containsKey(ownership);
    }

    boolean hasChanges() {
        return !changes.isEmpty();
    }

    /** Passes on each ownership whose job has failed or recovered, with the last failure or an empty string. */
    void takeChanges(BiConsumer<OwnershipHandle, String> action) {
        changes.keySet().stream()
                .sorted(Comparator.comparing(ownership -> ownership.partition().toString())) // a seed must replay
                .forEachOrdered(
                        ownership -> action.accept(ownership, Objects.requireNonNull(changes.remove(ownership))));
    }

    public BrokerVitals.Builder addTo(BrokerVitals.Builder vitals) {
        List<String> failing = failing();
        return vitals.setFailingJobs(failing.size())
                .setJobFailure(failing.stream().min(Comparator.naturalOrder()).orElse(""));
    }

    private List<String> failing() {
        streaks.keySet().removeIf(OwnershipHandle::refusesActions);
        return streaks.values().stream()
                .filter(streak -> streak.failures == FAILURES_MIN)
                .map(Streak::last)
                .toList();
    }
}
