package io.muster.agent.core;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Limits how long a hand-over waits for this broker, one partition at a time. When the release timeout has passed, renewals no longer
 * cover that ownership. When its last lease has ended too, the release is acknowledged, although {@code release} or a guarded action
 * still runs. That is as safe as the end of the whole lease, and costs no other partition. Not thread-safe.
 */
final class ReleaseTimeouts {
    /** @param isOverdue the timeout has passed, and {@code dueNs} is the end of the last lease */
    private record Timer(LocalReplica replica, OwnershipHandle ownership, long dueNs, long number, boolean isOverdue) {}

    private final Map<LocalReplica, Timer> byReplica = new HashMap<>();
    private final NavigableSet<Timer> timers =
            new TreeSet<>(Comparator.comparingLong(Timer::dueNs).thenComparingLong(Timer::number));
    private long count;

    /** A hand-over waits for {@code ownership}. Does nothing if its timer runs. */
    void start(LocalReplica replica, OwnershipHandle ownership, long dueNs) {
        if (!byReplica.containsKey(replica)) {
            add(new Timer(replica, ownership, dueNs, count++, false));
        }
    }

    private void add(Timer timer) {
        byReplica.put(timer.replica(), timer);
        timers.add(timer);
    }

    /** What is left of the replica's timeout; empty if no timer runs. */
    Optional<Duration> left(LocalReplica replica, long nowNs) {
        return Optional.ofNullable(byReplica.get(replica))
                .map(timer -> Duration.ofNanos(timer.isOverdue() ? 0 : Math.max(0, timer.dueNs() - nowNs)));
    }

    /** The ownership of the replica has ended. */
    void stop(LocalReplica replica) {
        Timer timer = byReplica.remove(replica);
        if (timer != null) {
            timers.remove(timer);
        }
    }

    /** Removes and returns the replicas whose ownership is overdue and no longer covered by any lease. */
    List<LocalReplica> takeExpired(long nowNs) {
        List<LocalReplica> expired = new ArrayList<>();
        while (nextNs() <= nowNs) {
            Timer timer = timers.first();
            stop(timer.replica());
            OwnershipHandle ownership = timer.ownership();
            if (timer.isOverdue()) {
                ownership.lease().end();
                expired.add(timer.replica());
            } else {
                ownership.stopRenewals();
                add(new Timer(timer.replica(), ownership, ownership.lease().untilNanos(), count++, true));
            }
        }
        return expired;
    }

    /** When {@link #takeExpired} has something to do; {@link Nanos#NEVER} for never. */
    long nextNs() {
        return timers.isEmpty() ? Nanos.NEVER : timers.first().dueNs();
    }
}
