package io.muster.agent.shell;

import io.muster.agent.core.AgentCore;
import io.muster.agent.core.LeaseClock;
import io.muster.agent.rpc.VoterConnections;
import io.muster.task.SharedThreads;
import io.muster.task.Surviving;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Does what must not wait behind the work of an agent's thread. It keeps the lease while that thread handles one long input, such as an
 * image with a million replicas, and it keeps the streams to the voters open. All agents of a process share one tick for it. Thread-safe.
 */
final class SessionTimer implements AutoCloseable {
    /** The agent's thread counts as busy after this time in one turn. */
    private static final long BUSY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** After this time in one turn it is stuck, and the broker must lose its lease. */
    private static final long STUCK_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long PERIOD_MS = 200;
    private static final long IDLE = Long.MIN_VALUE;

    private static final Set<Runnable> TICKS = new CopyOnWriteArraySet<>();

    /** Runs while there are timers. Guarded by {@link #TICKS}. */
    private static @Nullable Future<?> ticking;

    private final Runnable tick = Surviving.failures("the session's timer", this::tick);
    private final AgentCore core;
    private final Inbox inbox;
    private final LeaseClock clock;
    private final VoterConnections voters;

    private volatile long turnBeganNs = IDLE;

    SessionTimer(AgentCore core, Inbox inbox, LeaseClock clock, VoterConnections voters) {
        this.core = core;
        this.inbox = inbox;
        this.clock = clock;
        this.voters = voters;
    }

    void start() {
        voters.maintain(System.nanoTime());
        add(tick);
    }

    private static void add(Runnable tick) {
        synchronized (TICKS) {
            TICKS.add(tick);
            if (ticking == null) {
                ticking = SharedThreads.tickEvery(PERIOD_MS, () -> TICKS.forEach(Runnable::run));
            }
        }
    }

    private static void remove(Runnable tick) {
        synchronized (TICKS) {
            TICKS.remove(tick);
            if (TICKS.isEmpty() && ticking != null) {
                ticking.cancel(false);
                ticking = null;
            }
        }
    }

    void turnBegins() {
        turnBeganNs = System.nanoTime();
    }

    void turnEnds() {
        turnBeganNs = IDLE;
    }

    private void tick() {
        long beganNs = turnBeganNs;
        long busyNs = beganNs == IDLE ? 0 : System.nanoTime() - beganNs;
        if (busyNs > BUSY_NS && busyNs < STUCK_NS) {
            Inbox.Renewed newest = inbox.newestRenewal();
            core.keepAlive(newest.stream(), newest.renewal(), clock.getAsLong());
        }
        voters.maintain(System.nanoTime());
    }

    @Override
    public void close() {
        remove(tick);
        voters.close();
    }
}
