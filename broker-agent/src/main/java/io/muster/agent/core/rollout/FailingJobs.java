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

/**
 * The runs that have failed under this process's open ownerships, as evidence against the process: the {@link RolloutGate} sees each, and the
 * vitals count several in a row. Failures that a job has inherited are only in {@code JobReports}. Thread-safe.
 */
public final class FailingJobs {
    private final Map<OwnershipHandle, Streak> streaks = new ConcurrentHashMap<>();
    /** The last failure since {@link #takeChanges}; empty if a job has only recovered. */
    private final Map<OwnershipHandle, String> changes = new ConcurrentHashMap<>();

    /** @param last the partition and its last exception */
    private record Streak(long failures, String last) {}

    /** @param failures the runs in a row that have failed, the last one with {@code failure} */
    public void changed(OwnershipHandle ownership, long failures, String failure) {
        if (failures == 0) {
            streaks.remove(ownership);
            changes.putIfAbsent(ownership, "");
            return;
        }
        streaks.put(ownership, new Streak(failures, ApplicationText.line(ownership.partition() + ": " + failure)));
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
                .filter(streak -> streak.failures >= FAILURES_MIN)
                .map(Streak::last)
                .toList();
    }
}
