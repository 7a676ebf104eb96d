package io.muster.agent.shell;

import io.muster.agent.core.AgentCore;
import io.muster.agent.core.lease.LeaseClock;
import io.muster.agent.rpc.VoterConnections;
import io.muster.task.Alarm;
import io.muster.task.SharedThreads;
import io.muster.task.Threads;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Does what must not wait behind the work of an agent's thread. It keeps the lease while that thread handles one long input, waits for a
 * lock that an application's thread holds, or wakes up late. It also keeps the streams to the voters open. Thread-safe.
 *
 * <p>Lease requests have a thread of their own, which takes no lock that an application's thread can hold. The rest runs on the shared
 * timer, where it may wait for the session's monitor or for a name lookup.
 *
 * <p>While all is well, it wakes only once after each turn of the agent's thread was due. Otherwise it checks five times a second.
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

    private final Alarm leaseCheck = new Alarm(LEASE_THREAD, "the lease's timer", this::checkLease);
    private final Alarm sessionCheck = SharedThreads.alarm("the session's timer", this::keepSession);
    private final AgentCore core;
    private final LeaseClock clock;
    private final VoterConnections voters;
    /** When the current turn began, or when the next one is due. */
    private volatile long turnNs = NOT_STARTED;

    SessionTimer(AgentCore core, LeaseClock clock, VoterConnections voters) {
        this.core = core;
        this.clock = clock;
        this.voters = voters;
    }

    void start() {
        voters.onNews(() -> sessionCheck.within(PERIOD_MS));
        voters.maintain(System.nanoTime());
        leaseCheck.within(PERIOD_MS);
        sessionCheck.within(PERIOD_MS);
    }

    /** Dials the voters that were down. Never blocks. */
    void reconnect() {
        voters.retryNow();
        sessionCheck.within(0);
    }

    /** The agent's thread is about to sleep for at most this time. */
    void sleeps(long sleepNs) {
        turnNs = System.nanoTime() + sleepNs;
        leaseCheck.within(untilBusyMs());
    }

    void turnBegins() {
        turnNs = System.nanoTime();
    }

    private boolean isAgentBusy() {
        long sinceNs = turnNs;
        long busyNs = sinceNs == NOT_STARTED ? 0 : System.nanoTime() - sinceNs;
        return busyNs > BUSY_NS && busyNs < STUCK_NS;
    }

    /** The time until the agent's thread would count as busy. A turn that begins early has nothing to send before then. */
    private long untilBusyMs() {
        long sinceNs = turnNs;
        long leftNs = sinceNs == NOT_STARTED ? 0 : sinceNs + BUSY_NS - System.nanoTime();
        return Math.max(PERIOD_MS, TimeUnit.NANOSECONDS.toMillis(leftNs) + 1);
    }

    private void checkLease() {
        leaseCheck.within(untilBusyMs());
        if (isAgentBusy()) {
            core.requestLeaseIfDue(clock.getAsLong());
            sessionCheck.within(0);
        } else if (!voters.isIdle()) {
            sessionCheck.within(PERIOD_MS);
        }
    }

    private void keepSession() {
        boolean isIdle = false; // a check that throws is repeated
        try {
            if (isAgentBusy()) {
                core.keepAlive(clock.getAsLong());
            }
            voters.maintain(System.nanoTime());
            isIdle = voters.isIdle();
        } finally {
            if (!isIdle) {
                sessionCheck.within(PERIOD_MS);
            }
        }
    }

    @Override
    public void close() {
        leaseCheck.close();
        sessionCheck.close();
        voters.close();
    }
}
