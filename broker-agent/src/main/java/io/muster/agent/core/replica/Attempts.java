package io.muster.agent.core.replica;

import io.muster.agent.RetryLater;
import io.muster.agent.core.base.ApplicationText;
import io.muster.agent.core.base.Nanos;
import io.muster.task.ExponentialBackoff;

/**
 * The tries of one replica's current step: how many failed, whether the application asked for time ({@link RetryLater}), and when
 * the next try is due. Not thread-safe.
 */
public final class Attempts {
    private static final long MAX_WAITING_NS = RetryLater.PATIENCE.toNanos();
    static final ExponentialBackoff BACKOFF_NS = new ExponentialBackoff(1_000_000_000L, 60_000_000_000L);
    /** After so many failures in a row the controller is told that this broker cannot do it. */
    private static final int FAILURES_BEFORE_REPORT = 3;

    /** A declared failure that comes this long after the last one starts with the first pause again. */
    private static final long STABLE_AFTER_NS = 2 * BACKOFF_NS.max();

    /** Recent failures that the application has declared. A successful call in between does not reset their backoff. */
    private int relapses;

    private long declaredAtNs;
    private int failures;
    private String lastFailure = "";
    private String waitReason = "";
    private long retryAtNs = Long.MIN_VALUE;
    /** When the application first asked for time; {@link Nanos#NEVER} if it did not. */
    private long waitingSinceNs = Nanos.NEVER;

    /** Failures in a row. */
    public int failures() {
        return failures;
    }

    /** So many failures in a row that another broker should try. */
    public boolean areHopeless() {
        return failures >= FAILURES_BEFORE_REPORT;
    }

    /** What the last failure said; empty if there was none. */
    public String lastFailure() {
        return lastFailure;
    }

    /** The message of the last {@link RetryLater}. */
    public String waitReason() {
        return waitReason;
    }

    public long retryAtNs() {
        return retryAtNs;
    }

    public boolean isDue(long nowNs) {
        return nowNs >= retryAtNs;
    }

    /** A retry is scheduled and not due yet. */
    public boolean isBackingOff(long nowNs) {
        return (failures > 0 || isWaiting()) && !isDue(nowNs);
    }

    /** The application asked for time, and has not used it up. */
    public boolean isWaiting() {
        return waitingSinceNs != Nanos.NEVER && failures == 0;
    }

    /** The step is done. */
    public void succeeded() {
        restart();
        stopWaiting();
    }

    /** The next try is the first one of another step. */
    void restart() {
        failures = 0;
        retryAtNs = Long.MIN_VALUE;
    }

    /** The time that the application asked for no longer counts. */
    void stopWaiting() {
        waitingSinceNs = Nanos.NEVER;
    }

    /**
     * The application asked for time: the next try is due after its pause, and this one is no failure.
     *
     * @return false if it has been asking for too long; then nothing changes
     */
    public boolean waits(RetryLater request, long nowNs) {
        if (waitingSinceNs == Nanos.NEVER) {
            waitingSinceNs = nowNs;
        } else if (nowNs - waitingSinceNs >= MAX_WAITING_NS) {
            return false;
        }
        retryAtNs = nowNs + request.pause().toNanos();
        waitReason = ApplicationText.line("RetryLater: " + request.getMessage());
        return true;
    }

    /** The step failed. The pause before the next try doubles with each failure: 1 s, 2 s, … 60 s. */
    public void failed(Throwable failure, long nowNs) {
        if (!(failure instanceof RetryLater)) {
            stopWaiting();
        }
        failed(failures + 1, failure.toString(), nowNs);
    }

    /** The application says that this broker cannot do it: no further try has to show that. */
    public void gaveUp(String reason, long nowNs) {
        declared(FAILURES_BEFORE_REPORT, reason, nowNs);
    }

    /** The application says that the replica must be prepared again. */
    public void replicaFailed(String reason, long nowNs) {
        declared(1, reason, nowNs);
    }

    private void declared(int countsAs, String reason, long nowNs) {
        relapses = Math.max(countsAs, nowNs - declaredAtNs < STABLE_AFTER_NS ? relapses + 1 : 0);
        declaredAtNs = nowNs;
        stopWaiting();
        failed(Math.max(failures, relapses), reason, nowNs);
    }

    private void failed(int inARow, String why, long nowNs) {
        failures = inARow;
        retryAtNs = nowNs + BACKOFF_NS.delay(failures);
        lastFailure = ApplicationText.line(why);
    }
}
