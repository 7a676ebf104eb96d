package io.muster.agent.core.port;

import io.muster.task.ExponentialBackoff;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when an ownership may be handed over for balancing. Thread-safe.
 *
 * <p>The owner <em>agrees</em> if it is quiet, or at the end of a job. The next job then waits for the revoke, for a second at most; see
 * {@link ActionPattern#expectsJob}. An owner that always has work <em>offers</em> the hand-over instead, for as long as its actions keep ending within the
 * action limit. The release then waits for them.
 */
public final class HandOverGate {
    private static final long AGREEMENT_NS = 1_000_000_000L;
    /** An older agreement is not reported, because the revoke would probably come too late. */
    private static final long FRESH_NS = AGREEMENT_NS / 4;

    private static final ExponentialBackoff BACKOFF_NS = new ExponentialBackoff(AGREEMENT_NS, 8 * AGREEMENT_NS);

    private enum Phase {
        /** There is no request. */
        OPEN,
        /** Actions are observed. */
        ASKED,
        /** Jobs are delayed. */
        AGREED,
        /** The ownership stays valid for {@code beforeRelease}. The threads that were delayed start no further job. */
        REVOKED
    }

    private final LongSupplier clock;
    private final ActionCounter actions;
    private final Runnable onAgreed;
    private final boolean canDelay;
    /** For a delayed thread, the agreement that it has waited for. */
    private final ThreadLocal<@Nullable CountDownLatch> awaited = new ThreadLocal<>();

    private volatile Phase phase = Phase.OPEN;
    /** Opens when the latest agreement ends. */
    private CountDownLatch agreement = new CountDownLatch(0);

    private ActionPattern pattern = new ActionPattern(0, 0, 0);
    private long agreedNs;
    private boolean isReported;
    private int expiredAgreements;
    private long askFromNs = Long.MIN_VALUE;

    /**
     * @param onAgreed must return at once
     * @param canDelay false if no thread may block; the next job then starts, and the hand-over waits for it
     */
    HandOverGate(LongSupplier clock, ActionCounter actions, Runnable onAgreed, boolean canDelay) {
        this.clock = clock;
        this.actions = actions;
        this.onAgreed = onAgreed;
        this.canDelay = canDelay;
    }

    /** Call it repeatedly on the agent's thread while a request is open. Returns true once for each agreement. */
    public synchronized boolean request(Duration actionLimit) {
        long nowNs = clock.getAsLong();
        if (!isAgreed() && phase == Phase.OPEN && nowNs >= askFromNs) {
            pattern = new ActionPattern(actionLimit.toNanos(), actions.ageNs(nowNs), nowNs);
            phase = Phase.ASKED;
            if (actions.isBetweenJobs()) {
                pattern.assumeJobs();
                agree(nowNs);
            }
        }
        if (phase == Phase.ASKED && actions.isQuiet(nowNs)) {
            agree(nowNs);
        }
        boolean agrees = phase == Phase.AGREED && !isReported && nowNs - agreedNs < FRESH_NS;
        isReported |= agrees;
        return agrees;
    }

    /** True if a release that began now would probably end within the action limit. */
    public synchronized boolean offers() {
        return phase == Phase.ASKED && pattern.keepsEnding(actions.count(), clock.getAsLong());
    }

    /** The request has ended. A reported agreement stands, because the revoke may still be on its way. */
    public synchronized void withdraw() {
        if (phase != Phase.REVOKED && !(phase == Phase.AGREED && isReported)) {
            endAgreement(Phase.OPEN);
        }
    }

    /** The ownership stays valid for {@code beforeRelease}. */
    synchronized void revoked() {
        endAgreement(phase == Phase.AGREED ? Phase.REVOKED : Phase.OPEN);
    }

    /** The ownership is closed, so the delayed jobs are rejected. */
    synchronized void closed() {
        endAgreement(Phase.OPEN);
    }

    /** False if actions may bypass the gate. Takes no lock. */
    boolean isAsked() {
        return phase != Phase.OPEN;
    }

    /** Counts an action in, after its delay if it is a job. Returns null, and counts nothing, if it is refused. */
    ActionPattern.@Nullable Action enter(long unit, boolean isHold) {
        while (true) {
            synchronized (this) {
                if (phase == Phase.REVOKED && awaited.get() == agreement) {
                    return null;
                }
                if (!canDelay || !delays(isHold)) {
                    actions.add(unit);
                    return pattern.began(isHold, clock.getAsLong());
                }
                awaited.set(agreement);
            }
            awaitRevoke();
        }
    }

    /** Waits until the current agreement, if any, is used or has expired. An interrupt is kept for the caller. */
    void awaitRevoke() {
        CountDownLatch current;
        long leftNs;
        synchronized (this) {
            current = agreement;
            leftNs = canDelay && isAgreed() ? agreedNs + AGREEMENT_NS - clock.getAsLong() : 0;
        }
        var unused = Waits.uninterruptibly(current, Waits.deadlineNs(Duration.ofNanos(leftNs)));
    }

    /** Like {@link ActionCounter#remove}. It agrees before the guard of a job returns, so the next job of a loop does not start. */
    synchronized boolean leave(long unit, boolean isHold, ActionPattern.@Nullable Action action) {
        long nowNs = clock.getAsLong();
        boolean isDrained = actions.remove(unit);
        if (pattern.ended(action, isHold, actions.count(), nowNs) && phase == Phase.ASKED) {
            agree(nowNs);
        }
        return isDrained;
    }

    /** True if an action that the calling thread begins now would be delayed. */
    synchronized boolean delays(boolean isHold) {
        return isAgreed() && pattern.expectsJob(isHold);
    }

    private void agree(long nowNs) {
        agreement = new CountDownLatch(1);
        agreedNs = nowNs;
        isReported = false;
        phase = Phase.AGREED;
        onAgreed.run();
    }

    /** Also ends an agreement that has expired. */
    private boolean isAgreed() {
        if (phase == Phase.AGREED && clock.getAsLong() - agreedNs >= AGREEMENT_NS) {
            askFromNs = agreedNs + AGREEMENT_NS + BACKOFF_NS.delay(++expiredAgreements);
            endAgreement(Phase.OPEN);
        }
        return phase == Phase.AGREED;
    }

    private void endAgreement(Phase next) {
        phase = next;
        agreement.countDown();
    }
}
