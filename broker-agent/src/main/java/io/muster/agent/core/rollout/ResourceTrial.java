package io.muster.agent.core.rollout;

import io.muster.agent.Partition;
import io.muster.agent.core.replica.Attempts;
import io.muster.agent.core.replica.LocalReplica;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The progress of a resource that this process has been given, and has not yet served for the window of the {@link RolloutGate}: a sample of its
 * pending and working replicas. Its failures are in its {@link FailureRecord}. A restart begins a new trial. Not thread-safe.
 */
final class ResourceTrial {
    /** One success is enough, so a sample of a large resource will do. */
    private static final int WATCHED_MAX = 1_000;

    private final Set<LocalReplica> pending = new LinkedHashSet<>();
    /** Since when each leadership has run without a failure, the oldest first. */
    private final Map<LocalReplica, Long> working = new LinkedHashMap<>();

    private boolean wasOffered;

    void update(LocalReplica replica, boolean isPending, boolean isWorking, long nowNs) {
        wasOffered |= replica.target().leads();
        if (!isPending) {
            pending.remove(replica);
        } else if (pending.size() < WATCHED_MAX) {
            pending.add(replica);
        }
        if (!isWorking) {
            working.remove(replica);
        } else if (working.size() < WATCHED_MAX) {
            working.putIfAbsent(replica, nowNs);
        }
    }

    void failed(LocalReplica replica) {
        pending.remove(replica);
        working.remove(replica);
    }

    /** True if a leadership was granted, as opposed to standby replicas only. */
    boolean wasOffered() {
        return wasOffered;
    }

    boolean isWorking() {
        return !working.isEmpty();
    }

    boolean isIdle() {
        return pending.isEmpty() && working.isEmpty();
    }

    boolean hasSucceeded(long nowNs) {
        return isWorking() && RolloutGate.hasLasted(working.values().iterator().next(), nowNs);
    }

    /** What is in progress and holds the gate, a clause. */
    Optional<String> progress(Predicate<Partition> isExcused) {
        if (isWorking()) {
            Partition partition = working.keySet().iterator().next().partition();
            return Optional.of(partition.resource() + " has not run for " + RolloutGate.WINDOW_TEXT + " yet");
        }
        return pending.stream()
                .filter(replica -> !isExcused.test(replica.partition()))
                .findFirst()
                .map(ResourceTrial::describePending);
    }

    private static String describePending(LocalReplica replica) {
        Attempts attempts = replica.attempts();
        return (replica.phase().isPrepared() ? "lead" : "prepare") + " of " + replica.partition() + " is pending"
                + (attempts.isWaiting() ? " (" + attempts.waitReason() + ")" : "");
    }
}
