package io.muster.agent.core;

import io.muster.rpc.v1.BrokerVitals;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The open ownerships whose periodic job has failed several times in a row. They are only reported. Thread-safe. */
final class FailingJobs {
    private static final int FAILURES_MIN = 3;

    private final Map<OwnershipHandle, Streak> streaks = new ConcurrentHashMap<>();

    /** @param last the partition and its last exception */
    private record Streak(int failures, String last) {}

    /** @param failure null if the run succeeded */
    void runEnded(OwnershipHandle ownership, @Nullable String failure) {
        if (failure == null) {
            streaks.remove(ownership);
            return;
        }
        Streak first = new Streak(1, ApplicationText.line(ownership.partition() + ": " + failure));
        streaks.merge(ownership, first, (old, next) -> new Streak(Math.min(old.failures + 1, FAILURES_MIN), next.last));
    }

    int count() {
        return failing().size();
    }

    BrokerVitals.Builder addTo(BrokerVitals.Builder vitals) {
        List<String> failing = failing();
        return vitals.setFailingJobs(failing.size())
                .setJobFailure(failing.stream().min(Comparator.naturalOrder()).orElse(""));
    }

    private List<String> failing() {
        streaks.keySet().removeIf(OwnershipHandle::isClosed);
        return streaks.values().stream()
                .filter(streak -> streak.failures == FAILURES_MIN)
                .map(Streak::last)
                .toList();
    }
}
