package io.muster.agent.core.readyset;

import io.muster.agent.Follower;
import io.muster.agent.core.base.Nanos;
import io.muster.rpc.v1.FollowerLag;
import io.muster.task.ExponentialBackoff;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** How far one follower is and how reliably it keeps up, as its leader sees it. {@code end} is the leader's. Guarded by the {@link PositionTracker}. */
final class FollowerProgress {
    static final long FENCED = -1;

    /** The longest probation is 16 lag times. Keeping up for twice as long clears the follower's record. */
    private static final ExponentialBackoff PROBATION_LAG_TIMES = new ExponentialBackoff(1, 16);

    /** The default timeout of {@code prepare}. The leader does not know the follower's own. */
    private static final long OPENING_NS = Nanos.ofMillis(300_000);

    private static final int RELAPSES_REPORTED = 3;
    private static final long TREND_MIN_NS = Nanos.ofMillis(30_000);
    private static final int TREND_LAG_TIMES = 10;

    private final long maxLagNs;
    private @Nullable Follower follower;
    private long unfencedEpoch = FENCED;
    private boolean isBrokerKnown;
    /** Its broker has returned, and the new process has not reported: it may still be opening its data. */
    private boolean isOpening;

    private long position = -1;

    /** It lags from {@link #sinceNs} until it reaches this position, which was the leader's end then. */
    private long goal;

    private long sinceNs;
    private long heardNs;
    private long advancedNs;

    private boolean keepsUp;
    private long keepsUpSinceNs;
    private int evictions;

    /** How often it has caught up and fallen behind again, in the ready set or on probation. */
    private int relapses;

    private long sampledNs;
    private long sampledGap = Long.MAX_VALUE;
    private boolean losesGround;

    FollowerProgress(long maxLagNs, long end, long nowNs) {
        this.maxLagNs = maxLagNs;
        this.goal = end;
        restartTimers(nowNs);
    }

    /** The sender of the last report; null before the first. */
    @Nullable
    Follower follower() {
        return follower;
    }

    /** -1 before the first report. */
    long position() {
        return position;
    }

    /** The time until now says nothing about the follower. */
    void restartTimers(long nowNs) {
        sinceNs = nowNs;
        heardNs = nowNs;
        advancedNs = nowNs;
    }

    /** The image shows its broker unfenced at this epoch, or {@link #FENCED}. A broker that returns starts without a record. */
    void brokerIs(long epoch, long nowNs) {
        if (epoch != unfencedEpoch) {
            unfencedEpoch = epoch;
            isOpening = isBrokerKnown;
            heardNs = nowNs;
            advancedNs = nowNs;
            clearRecord();
            clearTrend();
        }
        isBrokerKnown = true;
    }

    void appended(long end, long newEnd, long nowNs) {
        if (position >= end) {
            goal = newEnd;
            sinceNs = nowNs;
            advancedNs = nowNs;
        }
    }

    /** @param needed the position from which it may be admitted */
    void reported(Follower sender, long reported, long needed, long end, long nowNs) {
        if (lags(end, nowNs)) {
            fellBehind();
        }
        // Reports under one view may overtake each other. Under a newer view, the follower may have less than before.
        long next = sender.equals(follower) ? Math.max(position, reported) : reported;
        if (next != position || next >= end) {
            advancedNs = nowNs;
        }
        position = next;
        follower = sender;
        isOpening &= sender.brokerEpoch() < unfencedEpoch;
        heardNs = nowNs;
        if (position >= goal) {
            goal = end;
            sinceNs = nowNs;
        }
        if (!keepsUp && position >= needed && !lags(end, nowNs)) {
            keepsUp = true;
            keepsUpSinceNs = nowNs;
            clearTrend();
        } else if (keepsUp && nowNs - keepsUpSinceNs >= 2 * PROBATION_LAG_TIMES.max() * maxLagNs) {
            clearRecord();
        }
    }

    void evicted() {
        fellBehind();
        evictions++;
    }

    private void fellBehind() {
        relapses += keepsUp ? 1 : 0;
        keepsUp = false;
    }

    private void clearRecord() {
        evictions = 0;
        relapses = 0;
    }

    private void clearTrend() {
        sampledGap = Long.MAX_VALUE;
        losesGround = false;
    }

    boolean lags(long end, long nowNs) {
        return nowNs >= lagsAtNs(end);
    }

    /** {@link Nanos#NEVER} while it has everything. */
    long lagsAtNs(long end) {
        return position < end ? sinceNs + maxLagNs : Nanos.NEVER;
    }

    /** Each eviction has blocked writes for one lag time. From the second on, the follower must first keep up outside the ready set. */
    long probationEndNs() {
        if (evictions < 2) {
            return Long.MIN_VALUE;
        }
        return keepsUp ? keepsUpSinceNs + PROBATION_LAG_TIMES.delay(evictions) * maxLagNs : Nanos.NEVER;
    }

    /** True if it has had a reason to report, and has not. Ready followers that lose their link together do not begin to lag at the same instant. */
    boolean isSilent(boolean isReady, long end, long nowNs) {
        return isReady
                ? position < end && nowNs - Math.max(sinceNs, heardNs) >= maxLagNs / 2
                : nowNs - heardNs >= (isOpening ? Math.max(OPENING_NS, maxLagNs) : maxLagNs);
    }

    /** Samples a follower outside the ready set for the controller, which may replace it. */
    FollowerLag.Builder sample(boolean isAdding, long end, long nowNs) {
        long gap = Math.max(0, end - Math.max(0, position));
        FollowerLag.Builder lag = FollowerLag.newBuilder().setLag(gap);
        if (unfencedEpoch == FENCED
                || (gap == 0 && keepsUp && nowNs < probationEndNs() && relapses < RELAPSES_REPORTED)) {
            return lag;
        }
        if (position >= 0
                && (sampledGap == Long.MAX_VALUE
                        || nowNs - sampledNs >= Math.max(TREND_MIN_NS, TREND_LAG_TIMES * maxLagNs))) {
            losesGround = gap >= sampledGap && lags(end, nowNs);
            sampledGap = gap;
            sampledNs = nowNs;
        }
        return lag.setStalledSeconds(TimeUnit.NANOSECONDS.toSeconds(nowNs - advancedNs))
                .setKeepsLagging(relapses >= RELAPSES_REPORTED || (losesGround && !isAdding));
    }
}
