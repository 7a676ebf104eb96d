package io.muster.agent.core.lease;

import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.base.Nanos;
import io.muster.metadata.image.Generation;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * This broker's leases and its {@link Tenure}. A renewal extends the newest lease or begins another. A lease that follows a gap is used
 * only once the image has reached the offset that its grantors had applied, because partitions may have gone to
 * other brokers during the gap. Used by the agent's thread, except for {@link #renew}, {@link #refuseRenewals} and {@link #newest}.
 */
public final class LeaseKeeper {
    private final LeaseClock clock;
    private final long graceNs;

    private volatile Lease newest;
    private Tenure tenure;
    private Phase phase = Phase.NONE;
    /** The length of the newest lease when it was granted. */
    private volatile long lengthNs;

    /** The longest gap between two leases since {@link #takeGapNs}. */
    private final AtomicLong gapNs = new AtomicLong();

    private long sessionTimeoutNs;

    /** The {@link System#nanoTime} at which the last granted request was sent. A step of the wall clock does not move it. */
    private volatile long renewedNanoTime;

    /** {@link Events#sessionEnds} is due unless a lease is in use before {@link #sessionEndsNs}. */
    private boolean watchesSession;

    /** Guarded by this. */
    private boolean acceptsRenewals = true;

    private enum Phase {
        NONE,
        HELD,
        SUSPENDED
    }

    /** What {@link #update} finds. */
    public interface Events {
        /** The lease in use has ended; {@link #suspended} or {@link #expired} follows. */
        void lost(long nowNs);

        /** The lease has expired, and the tenure goes on. */
        void suspended();

        /** The tenure is over. */
        void expired(long nowNs);

        /** No renewal has arrived since the lease expired, and the controller is about to fence this broker. */
        void sessionEnds();

        /** A lease is in use again: in the same tenure, or in a new one. */
        void resumed(boolean sameTenure, long nowNs);
    }

    public LeaseKeeper(LeaseClock clock, AgentSettings settings) {
        this.clock = clock;
        this.graceNs = Nanos.ofMillis(settings.leaseGraceMs());
        this.lengthNs = Nanos.ofMillis(settings.leaseMs());
        this.sessionTimeoutNs = Nanos.ofMillis(settings.sessionTimeoutMs());
        this.newest = Lease.none(clock, 0);
        this.tenure = new Tenure(clock, newest, 0);
    }

    /**
     * Takes a renewal for the request that was sent at {@code sentAtNs}. Any thread.
     *
     * @param offset what the image must reach if this begins another lease
     */
    public synchronized void renew(long sentAtNs, long grantedNs, long offset, long nowNs) {
        if (sentAtNs + grantedNs > nowNs && acceptsRenewals) {
            long lastLengthNs = lengthNs;
            lengthNs = grantedNs;
            renewedNanoTime = clock.toNanoTime(sentAtNs);
            if (Generation.of(offset) != Generation.of(newest.usableFromOffset())) {
                newest.end(); // the new quorum may have granted its work to others
            }
            if (!newest.extend(sentAtNs + grantedNs)) {
                if (!newest.isNone() && nowNs >= newest.untilNanos()) {
                    gapNs.accumulateAndGet(lastLengthNs + nowNs - newest.untilNanos(), Math::max);
                }
                newest = new Lease(clock, sentAtNs + grantedNs, offset);
            }
        }
    }

    /** The controller's session timeout. */
    public void sessionTimeout(long timeoutMs) {
        sessionTimeoutNs = Nanos.ofMillis(timeoutMs);
    }

    public long sessionTimeoutNs() {
        return sessionTimeoutNs;
    }

    /** Four fifths of the way from the end of the lease to that of the session. */
    private long sessionEndsNs() {
        long leaseNs = lengthNs;
        return renewedNanoTime - clock.toNanoTime(0) + leaseNs + Math.max(0, sessionTimeoutNs - leaseNs) / 5 * 4;
    }

    /** The newest lease is the last. Any thread. */
    public synchronized void refuseRenewals() {
        acceptsRenewals = false;
    }

    /** Ends the lease and the tenure now. */
    public void end() {
        newest.end();
        tenure.end();
    }

    /**
     * Follows the clock and the image.
     *
     * @param imageOffset the replicas have followed every batch below this
     */
    public void update(long imageOffset, Events events, long nowNs) {
        if (phase == Phase.HELD && !tenure.holds() && !tenure.isOver()) {
            phase = Phase.SUSPENDED;
            events.lost(nowNs);
            events.suspended();
        }
        Lease candidate = newest;
        boolean isUsable = candidate.holds() && imageOffset >= candidate.usableFromOffset();
        if (phase == Phase.SUSPENDED && isUsable && tenure.resume(candidate)) {
            phase = Phase.HELD;
            events.resumed(true, nowNs);
        }
        if (phase != Phase.NONE && tenure.isOver()) {
            if (phase == Phase.HELD) {
                events.lost(nowNs);
            }
            phase = Phase.NONE;
            tenure.end();
            events.expired(nowNs);
        }
        if (phase == Phase.NONE && isUsable) {
            phase = Phase.HELD;
            tenure = new Tenure(clock, candidate, graceNs);
            events.resumed(false, nowNs);
        }
        if (phase == Phase.HELD) {
            watchesSession = true;
        } else if (watchesSession && nowNs >= sessionEndsNs()) {
            watchesSession = false;
            events.sessionEnds();
        }
    }

    /** When {@link #update} is due if nothing happens before. */
    public long nextNs() {
        long sessionNs = watchesSession ? sessionEndsNs() : Nanos.NEVER;
        return switch (phase) {
            case NONE -> sessionNs;
            case HELD -> tenure.lease().untilNanos();
            case SUSPENDED -> Math.min(tenure.overNs(), sessionNs);
        };
    }

    /** The time since the last lease in use ended, or 0 before the first one; empty while it holds. */
    public OptionalLong withoutLeaseMs(long nowNs) {
        Lease last = tenure.lease();
        if (last.holds()) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(last.isNone() ? 0 : Math.max(0, nowNs - last.untilNanos()) / 1_000_000);
    }

    /** How long a lease would have had to be to last until the next one began; 0 if none has expired since the last call. */
    public long takeGapNs() {
        return gapNs.getAndSet(0);
    }

    public Tenure tenure() {
        return tenure;
    }

    /** The newest lease, which may not be in use yet. */
    public Lease newest() {
        return newest;
    }

    public long lengthNs() {
        return lengthNs;
    }
}
