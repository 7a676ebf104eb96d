package io.muster.agent.core;

import io.muster.task.ExponentialBackoff;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the moment at which an ownership can be handed over without waiting for a guarded action. Thread-safe.
 *
 * <p>After a request, the gate waits for the actions that are running. When they have ended, it delays new ones until the rest have
 * ended too. That happens before the last action's guard returns, so the next job of a loop does not start. The owner has then agreed, and
 * new actions stay delayed until the revoke. Each of the two delays is limited to a second, and is repeated only after a backoff.
 *
 * <p>A thread that is already inside an action is never delayed, because that action may depend on it.
 */
final class HandOverGate {
    private static final long DELAY_NS = 1_000_000_000L;
    /** An older agreement is not reported, because the revoke would probably come too late. */
    private static final long FRESH_NS = DELAY_NS / 4;

    private static final ExponentialBackoff BACKOFF_NS = new ExponentialBackoff(DELAY_NS, 600 * DELAY_NS);

    private enum Phase {
        /** There is no request. */
        OPEN,
        /** New actions start. */
        WAITING,
        /** New actions are delayed, while earlier ones still run. */
        DRAINING,
        /** New actions are delayed, and no earlier one runs. */
        AGREED,
        /** The ownership is revoked, and stays valid for {@code beforeRelease}. The delayed jobs must not start. */
        REVOKED
    }

    /** An action that has arrived during a request. */
    record Pass(Thread thread, long generation, boolean isRefused) {}

    private final LongSupplier clock;
    private final LongSupplier actions;
    private final Runnable onAgreed;
    private final boolean canDelay;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Map<Thread, Integer> passesByThread = new HashMap<>();

    private volatile Phase phase = Phase.OPEN;
    /** The gate waits for the actions of earlier generations. */
    private long generation;
    /** The actions of the current generation, including the delayed ones. */
    private long recent;

    private long sinceNs;
    private boolean hasSeenLongAction;
    private boolean isReported;
    private int failedDrains;
    private long drainFromNs = Long.MIN_VALUE;
    private int expiredAgreements;
    private long agreeFromNs = Long.MIN_VALUE;

    /**
     * @param actions counts all actions of the ownership; each is counted before {@link #enter}, and until after {@link #leave}
     * @param onAgreed must return at once
     * @param canDelay false if no thread may block; new actions then start, and the hand-over waits for them
     */
    HandOverGate(LongSupplier clock, LongSupplier actions, Runnable onAgreed, boolean canDelay) {
        this.clock = clock;
        this.actions = actions;
        this.onAgreed = onAgreed;
        this.canDelay = canDelay;
    }

    /** Call it repeatedly while a request is open. Returns true once for each agreement. */
    boolean request() {
        lock.lock();
        try {
            long nowNs = clock.getAsLong();
            advance(nowNs);
            if (phase == Phase.OPEN && nowNs >= agreeFromNs) {
                beginGeneration(Phase.WAITING, nowNs);
                advance(nowNs);
            }
            boolean agrees = phase == Phase.AGREED && !isReported && nowNs - sinceNs < FRESH_NS;
            isReported |= agrees;
            return agrees;
        } finally {
            lock.unlock();
        }
    }

    /** The request has ended. A reported agreement stands, because the revoke may still be on its way. */
    void withdraw() {
        lock.lock();
        try {
            if (phase != Phase.REVOKED && !(phase == Phase.AGREED && isReported)) {
                enterPhase(Phase.OPEN);
            }
        } finally {
            lock.unlock();
        }
    }

    /** The ownership stays valid for {@code beforeRelease}. Short actions continue, because that call may need their threads. */
    void revoked() {
        lock.lock();
        try {
            enterPhase(phase == Phase.AGREED && hasSeenLongAction ? Phase.REVOKED : Phase.OPEN);
        } finally {
            lock.unlock();
        }
    }

    /** The ownership is closed, so the delayed actions are rejected. */
    void closed() {
        lock.lock();
        try {
            enterPhase(Phase.OPEN);
        } finally {
            lock.unlock();
        }
    }

    /** Returns when the calling thread's action may go on; null if there is no request. An interrupt is kept for the caller. */
    @Nullable
    Pass enter() {
        if (phase == Phase.OPEN || phase == Phase.REVOKED) {
            return null;
        }
        lock.lock();
        try {
            Thread thread = Thread.currentThread();
            boolean isNested = passesByThread.merge(thread, 1, Integer::sum) > 1;
            long own = generation;
            recent++;
            advance(clock.getAsLong()); // it was counted as an earlier action until now
            if (own != generation) { // it has not started, so the new generation need not wait for it
                own = generation;
                recent++;
                advance(clock.getAsLong());
            }
            boolean isRefused = canDelay && !isNested && isDelaying() && !await(own);
            return new Pass(thread, own, isRefused);
        } finally {
            lock.unlock();
        }
    }

    /** Returns false if the action must not start. */
    private boolean await(long own) {
        boolean isInterrupted = false;
        while (own == generation && (isDelaying() || phase == Phase.REVOKED) && leftNs() > 0) {
            try {
                var unused = changed.awaitNanos(leftNs());
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        return phase != Phase.REVOKED;
    }

    private long leftNs() {
        return sinceNs + DELAY_NS - clock.getAsLong();
    }

    void leave(Pass pass) {
        lock.lock();
        try {
            recent -= pass.generation() == generation ? 1 : 0;
            passesByThread.computeIfPresent(pass.thread(), (thread, count) -> count == 1 ? null : count - 1);
        } finally {
            lock.unlock();
        }
    }

    /** An action is no longer counted. */
    void actionEnded() {
        if (phase == Phase.WAITING || phase == Phase.DRAINING) {
            lock.lock();
            try {
                advance(clock.getAsLong());
            } finally {
                lock.unlock();
            }
        }
    }

    /** True if an action that begins now would be delayed. */
    boolean delaysActions() {
        lock.lock();
        try {
            advance(clock.getAsLong());
            return isDelaying();
        } finally {
            lock.unlock();
        }
    }

    private boolean isDelaying() {
        return phase == Phase.DRAINING || phase == Phase.AGREED;
    }

    private void advance(long nowNs) {
        if (phase != Phase.OPEN && nowNs - sinceNs >= DELAY_NS) {
            expire();
        }
        if (phase == Phase.WAITING && !hasEarlierActions()) {
            beginGeneration(recent == 0 || nowNs >= drainFromNs ? Phase.DRAINING : Phase.WAITING, nowNs);
        }
        if (phase == Phase.DRAINING && !hasEarlierActions()) {
            sinceNs = nowNs;
            isReported = false;
            enterPhase(Phase.AGREED);
            onAgreed.run();
        }
    }

    private void expire() {
        long endNs = sinceNs + DELAY_NS;
        switch (phase) {
            case WAITING -> hasSeenLongAction = true;
            case DRAINING -> {
                hasSeenLongAction = true;
                drainFromNs = endNs + BACKOFF_NS.delay(++failedDrains);
                enterPhase(Phase.WAITING);
            }
            case AGREED -> {
                agreeFromNs = endNs + BACKOFF_NS.delay(++expiredAgreements);
                enterPhase(Phase.OPEN);
            }
            case OPEN, REVOKED -> {}
        }
    }

    private boolean hasEarlierActions() {
        return actions.getAsLong() > recent;
    }

    private void beginGeneration(Phase next, long nowNs) {
        generation++;
        recent = 0;
        sinceNs = nowNs;
        enterPhase(next);
    }

    private void enterPhase(Phase next) {
        phase = next;
        changed.signalAll();
    }
}
