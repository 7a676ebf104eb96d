package io.muster.agent.core;

import io.muster.logging.SafeLogger;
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
    private static final SafeLogger LOG = SafeLogger.of(ReleaseTimeouts.class);

    /** What a timer waits for. */
    private enum Awaits {
        TIMEOUT,
        END_OF_LEASE
    }

    private record Timer(LocalReplica replica, Grant grant, Awaits awaits, long dueNs, long number) {}

    private final int me;
    private final Map<LocalReplica, Timer> byReplica = new HashMap<>();
    private final NavigableSet<Timer> timers =
            new TreeSet<>(Comparator.comparingLong(Timer::dueNs).thenComparingLong(Timer::number));
    private long count;

    ReleaseTimeouts(int me) {
        this.me = me;
    }

    /** A hand-over waits for {@code grant}. Does nothing if its timer runs. */
    void start(LocalReplica replica, Grant grant, long dueNs) {
        if (!byReplica.containsKey(replica)) {
            add(replica, grant, Awaits.TIMEOUT, dueNs);
        }
    }

    private void add(LocalReplica replica, Grant grant, Awaits awaits, long dueNs) {
        Timer timer = new Timer(replica, grant, awaits, dueNs, count++);
        byReplica.put(replica, timer);
        timers.add(timer);
    }

    /** What is left of the replica's timeout; empty if no timer runs. */
    Optional<Duration> left(LocalReplica replica, long nowNs) {
        return Optional.ofNullable(byReplica.get(replica))
                .map(timer -> timer.awaits() == Awaits.TIMEOUT ? Math.max(0, timer.dueNs() - nowNs) : 0)
                .map(Duration::ofNanos);
    }

    /** The ownership of the replica has ended. */
    void stop(LocalReplica replica) {
        Timer timer = byReplica.remove(replica);
        if (timer != null) {
            timers.remove(timer);
        }
    }

    /** Does what is due, and returns the replicas that have something to report now. */
    List<LocalReplica> expire(long nowNs) {
        List<LocalReplica> abandoned = new ArrayList<>();
        while (nextNs() <= nowNs) {
            Timer timer = timers.first();
            LocalReplica replica = timer.replica();
            OwnershipHandle ownership = timer.grant().ownership();
            stop(replica);
            switch (timer.awaits()) {
                case TIMEOUT -> {
                    ownership.stopRenewals();
                    add(
                            replica,
                            timer.grant(),
                            Awaits.END_OF_LEASE,
                            ownership.lease().untilNanos());
                }
                case END_OF_LEASE -> {
                    ownership.lease().end();
                    timer.grant().abandon();
                    abandoned.add(replica);
                }
            }
        }
        if (!abandoned.isEmpty()) {
            LOG.warn(
                    "Broker {}: release or a guarded action of {}{} exceeded the release timeout; the next owner no longer "
                            + "waits for it. Raise the timeout with 'muster resources alter --release-timeout'.",
                    me,
                    abandoned.get(0).partition(),
                    abandoned.size() > 1 ? " and " + (abandoned.size() - 1) + " more" : "");
        }
        return abandoned;
    }

    /** When {@link #expire} has something to do; {@link Nanos#NEVER} for never. */
    long nextNs() {
        return timers.isEmpty() ? Nanos.NEVER : timers.first().dueNs();
    }
}
