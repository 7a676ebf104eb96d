package io.muster.agent.core;

import io.muster.task.ExponentialBackoff;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the moment at which an ownership can be handed over without waiting for a guarded action. Thread-safe.
 *
 * <p>After a request, the gate waits for the actions that are running. When they have ended, and the newer ones are short, it delays further
 * ones until those have ended too. That happens before the last action's guard returns, so the next job of a loop does not start. The owner has
 * then agreed, and new actions stay delayed until the revoke. Each of the two delays is limited to a second, and is repeated only after a backoff.
 *
 * <p>A thread that is already inside an action is never delayed, because that action may depend on it. The agreement waits for its further
 * actions only if the ownership runs long ones: an event loop may always have a short one open.
 */
final class HandOverGate {
    /** Also the duration from which an action is long. */
    private static final long DELAY_NS = 1_000_000_000L;
    /** An older agreement is not reported, because the revoke would probably come too late. */
    private static final long FRESH_NS = DELAY_NS / 4;

    private static final ExponentialBackoff DRAIN_BACKOFF_NS = new ExponentialBackoff(DELAY_NS, 600 * DELAY_NS);
    private static final ExponentialBackoff AGREEMENT_BACKOFF_NS = new ExponentialBackoff(DELAY_NS, 8 * DELAY_NS);

    /** Identifies the calling thread. */
    private static final ThreadLocal<Object> THREAD = ThreadLocal.withInitial(Object::new);

    private enum Phase {
        /** There is no request. */
        OPEN,
        /** New actions start. */
        WAITING,
        /** New actions are delayed, while earlier ones still run. */
        DRAINING,
        /** New actions are delayed, and no earlier one runs. */
        AGREED,
        /** The ownership is revoked, and stays valid for {@code beforeRelease}. The threads that were delayed start no further job. */
        REVOKED
    }

    /** An action that has arrived during a request. Equality is identity. */
    static final class Pass {
        private final Object thread = THREAD.get();
        private final long beganNs;
        private boolean isDelayed;
        private boolean isRefused;

        private Pass(long beganNs) {
            this.beganNs = beganNs;
        }

        boolean isRefused() {
            return isRefused;
        }
    }

    /** A delayed action waits for the next change of the phase, outside the monitor. */
    private record Delay(CountDownLatch change, Duration longest) {}

    private final LongSupplier clock;
    private final LongSupplier actions;
    private final BooleanSupplier wasBusy;
    private final Runnable onAgreed;
    private final boolean canDelay;
    private final Map<Object, Integer> passesByThread = new HashMap<>();
    /** The actions that the gate does not wait for, including the delayed ones; oldest first. */
    private final Set<Pass> recent = new LinkedHashSet<>();

    private final Set<Object> delayedThreads = new HashSet<>();

    private volatile Phase phase = Phase.OPEN;
    private CountDownLatch nextChange = new CountDownLatch(1);
    private long sinceNs;
    private boolean hasSeenLongAction;
    /** One of the {@link #recent} actions has ended, and was long. */
    private boolean wasRecentLong;

    private boolean isReported;
    private int failedDrains;
    private long drainFromNs = Long.MIN_VALUE;
    private int expiredAgreements;
    private long agreeFromNs = Long.MIN_VALUE;

    /**
     * @param actions counts all actions of the ownership; each is counted before {@link #enter}, and until after {@link #leave}
     * @param wasBusy whether the ownership has had a long action
     * @param onAgreed must return at once
     * @param canDelay false if no thread may block; new actions then start, and the hand-over waits for them
     */
    HandOverGate(
            LongSupplier clock, LongSupplier actions, BooleanSupplier wasBusy, Runnable onAgreed, boolean canDelay) {
        this.clock = clock;
        this.actions = actions;
        this.wasBusy = wasBusy;
        this.onAgreed = onAgreed;
        this.canDelay = canDelay;
    }

    /** Call it repeatedly while a request is open. Returns true once for each agreement. */
    synchronized boolean request() {
        long nowNs = clock.getAsLong();
        advance(nowNs);
        if (phase == Phase.OPEN && nowNs >= agreeFromNs) {
            awaitAll(Phase.WAITING, nowNs);
            advance(nowNs);
        }
        boolean agrees = phase == Phase.AGREED && !isReported && nowNs - sinceNs < FRESH_NS;
        isReported |= agrees;
        return agrees;
    }

    /** The request has ended. A reported agreement stands, because the revoke may still be on its way. */
    synchronized void withdraw() {
        if (phase != Phase.REVOKED && !(phase == Phase.AGREED && isReported)) {
            enterPhase(Phase.OPEN);
        }
    }

    /** The ownership stays valid for {@code beforeRelease}. If it runs only short actions, they continue: that call may need their threads. */
    synchronized void revoked() {
        enterPhase(phase == Phase.AGREED && runsLongActions() ? Phase.REVOKED : Phase.OPEN);
    }

    /** The ownership is closed, so the delayed actions are rejected. */
    synchronized void closed() {
        enterPhase(Phase.OPEN);
    }

    /** Returns when the calling thread's action may go on; null if there is no request. An interrupt is kept for the caller. */
    @Nullable
    Pass enter() {
        if (phase == Phase.OPEN) {
            return null;
        }
        Pass pass = admit();
        for (Delay delay = delayOf(pass); delay != null; delay = delayOf(pass)) {
            var unused = Waits.uninterruptibly(delay.change(), Waits.deadlineNs(delay.longest()));
        }
        return pass;
    }

    private synchronized Pass admit() {
        long nowNs = clock.getAsLong();
        Pass pass = new Pass(nowNs);
        boolean isNested = passesByThread.merge(pass.thread, 1, Integer::sum) > 1;
        recent.add(pass);
        advance(nowNs); // it was counted as an earlier action until now
        if (recent.add(pass)) { // it has not started, so the next phase need not wait for it
            advance(nowNs);
        }
        if (isDelaying() && canDelay && !isNested) {
            pass.isDelayed = true;
            delayedThreads.add(pass.thread);
        } else if (isDelaying() && canDelay && runsLongActions()) {
            recent.remove(pass);
        }
        return pass;
    }

    /** Null once the action is admitted or refused. */
    private synchronized @Nullable Delay delayOf(Pass pass) {
        if (pass.isDelayed) {
            long nowNs = clock.getAsLong();
            advance(nowNs);
            if (isDelaying() && recent.contains(pass)) {
                return new Delay(nextChange, Duration.ofNanos(sinceNs + DELAY_NS - nowNs));
            }
        }
        pass.isRefused = phase == Phase.REVOKED && delayedThreads.contains(pass.thread);
        return null;
    }

    synchronized void leave(Pass pass) {
        wasRecentLong |= recent.remove(pass) && isLong(pass, clock.getAsLong());
        passesByThread.computeIfPresent(pass.thread, (thread, count) -> count == 1 ? null : count - 1);
    }

    /** An action is no longer counted. */
    void actionEnded() {
        if (phase == Phase.WAITING || phase == Phase.DRAINING) {
            var unused = delaysActions();
        }
    }

    /** True if an action that begins now would be delayed. */
    synchronized boolean delaysActions() {
        advance(clock.getAsLong());
        return isDelaying();
    }

    private boolean isDelaying() {
        return phase == Phase.DRAINING || phase == Phase.AGREED;
    }

    private boolean runsLongActions() {
        return hasSeenLongAction || wasBusy.getAsBoolean();
    }

    private static boolean isLong(Pass pass, long nowNs) {
        return nowNs - pass.beganNs >= DELAY_NS;
    }

    private void advance(long nowNs) {
        if (phase != Phase.OPEN && nowNs - sinceNs >= DELAY_NS) {
            expire();
        }
        if (phase == Phase.WAITING && !hasEarlierActions()) {
            boolean drains = recent.isEmpty()
                    || (nowNs >= drainFromNs
                            && !wasRecentLong
                            && !isLong(recent.iterator().next(), nowNs));
            awaitAll(drains ? Phase.DRAINING : Phase.WAITING, nowNs);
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
                drainFromNs = endNs + DRAIN_BACKOFF_NS.delay(++failedDrains);
                enterPhase(Phase.WAITING);
            }
            case AGREED -> {
                agreeFromNs = endNs + AGREEMENT_BACKOFF_NS.delay(++expiredAgreements);
                enterPhase(Phase.OPEN);
            }
            case OPEN, REVOKED -> {}
        }
    }

    private boolean hasEarlierActions() {
        return actions.getAsLong() > recent.size();
    }

    /** From now on, all running actions count as earlier ones. */
    private void awaitAll(Phase next, long nowNs) {
        recent.clear();
        delayedThreads.clear();
        wasRecentLong = false;
        sinceNs = nowNs;
        enterPhase(next);
    }

    private void enterPhase(Phase next) {
        phase = next;
        nextChange.countDown();
        nextChange = new CountDownLatch(1);
    }
}
