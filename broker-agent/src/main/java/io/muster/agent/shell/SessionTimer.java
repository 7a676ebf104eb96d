package io.muster.agent.shell;

import io.muster.agent.core.AgentCore;
import io.muster.agent.core.lease.LeaseClock;
import io.muster.agent.rpc.VoterConnections;
import io.muster.task.SharedThreads;
import io.muster.task.Surviving;
import io.muster.task.Threads;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Does what must not wait behind the work of an agent's thread. It keeps the lease while that thread handles one long input, waits for a
 * lock that an application's thread holds, or wakes up late. It also keeps the streams to the voters open. Thread-safe.
 *
 * <p>Lease requests have a thread of their own, which takes no lock that an application's thread can hold. The rest runs on the shared
 * timer, where it may wait for the session's monitor or for a name lookup.
 */
final class SessionTimer implements AutoCloseable {
    /** The agent's thread counts as busy this long after its turn was due. */
    private static final long BUSY_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** After this time it is stuck, and the broker must lose its lease. */
    private static final long STUCK_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long PERIOD_MS = 200;
    private static final long NOT_STARTED = Long.MIN_VALUE;

    private static final ScheduledExecutorService LEASE_THREAD =
            Threads.timer(task -> SharedThreads.shared(Threads.daemon("muster-lease-timer", task)));
    private static final SharedTick LEASE_TICK = new SharedTick(
            all -> LEASE_THREAD.scheduleWithFixedDelay(all, PERIOD_MS, PERIOD_MS, TimeUnit.MILLISECONDS));
    private static final SharedTick SESSION_TICK = new SharedTick(all -> SharedThreads.tickEvery(PERIOD_MS, all));

    private final Runnable leaseTask = Surviving.failures("the lease's timer", this::requestLease);
    private final Runnable sessionTask = Surviving.failures("the session's timer", this::keepSession);
    private final AgentCore core;
    private final Inbox inbox;
    private final LeaseClock clock;
    private final VoterConnections voters;
    /** When the current turn began, or when the next one is due. */
    private volatile long turnNs = NOT_STARTED;

    /** One periodic task for all agents of a process. It is scheduled while there are any. */
    private static final class SharedTick {
        private final Set<Runnable> tasks = new CopyOnWriteArraySet<>();
        private final Function<Runnable, Future<?>> schedule;
        private @Nullable Future<?> scheduled;

        SharedTick(Function<Runnable, Future<?>> schedule) {
            this.schedule = schedule;
        }

        synchronized void add(Runnable task) {
            tasks.add(task);
            if (scheduled == null) {
                scheduled = schedule.apply(() -> tasks.forEach(Runnable::run));
            }
        }

        synchronized void remove(Runnable task) {
            tasks.remove(task);
            if (tasks.isEmpty() && scheduled != null) {
                scheduled.cancel(false);
                scheduled = null;
            }
        }
    }

    SessionTimer(AgentCore core, Inbox inbox, LeaseClock clock, VoterConnections voters) {
        this.core = core;
        this.inbox = inbox;
        this.clock = clock;
        this.voters = voters;
    }

    void start() {
        voters.maintain(System.nanoTime());
        LEASE_TICK.add(leaseTask);
        SESSION_TICK.add(sessionTask);
    }

    /** The agent's thread is about to sleep for at most this time. */
    void sleeps(long sleepNs) {
        turnNs = System.nanoTime() + sleepNs;
    }

    void turnBegins() {
        turnNs = System.nanoTime();
    }

    private boolean isAgentBusy() {
        long sinceNs = turnNs;
        long busyNs = sinceNs == NOT_STARTED ? 0 : System.nanoTime() - sinceNs;
        return busyNs > BUSY_NS && busyNs < STUCK_NS;
    }

    private void requestLease() {
        if (isAgentBusy()) {
            core.requestLeaseIfDue(clock.getAsLong());
        }
    }

    private void keepSession() {
        if (isAgentBusy()) {
            Inbox.Renewed newest = inbox.newestRenewal();
            core.keepAlive(newest.stream(), newest.renewal(), clock.getAsLong());
        }
        voters.maintain(System.nanoTime());
    }

    @Override
    public void close() {
        LEASE_TICK.remove(leaseTask);
        SESSION_TICK.remove(sessionTask);
        voters.close();
    }
}
