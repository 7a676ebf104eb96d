package io.muster.agent.core.handover;

import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.replica.Grant;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicaPhase;
import io.muster.agent.core.replica.ReplicaTarget;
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
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides how long a hand-over waits for this broker, one partition at a time. A planned hand-over of a leased partition waits until
 * {@code release} and the guarded actions have ended ({@link #isAwaited}). An optional one of a token-fenced partition waits for the actions.
 * Any other ends at the release timeout: renewals no longer cover that ownership, and when its last lease has ended too, the release is
 * acknowledged although its work still runs. That is as safe as the end of the whole lease, and costs no other partition.
 *
 * <p>The timeout also closes an ownership that is still open for {@code beforeRelease}. The time for which {@code release}
 * {@linkplain ActionWaits waits for the actions} is added to it. Not thread-safe.
 */
public final class ReleaseTimeouts {
    private static final SafeLogger LOG = SafeLogger.of(ReleaseTimeouts.class);

    /** How often a hand-over that has passed its timeout checks whether it must still wait. */
    private static final long RECHECK_NS = 100_000_000L;

    /** What a timer waits for. */
    private enum Awaits {
        TIMEOUT,
        GUARDED_ACTIONS,
        END_OF_LEASE
    }

    /** @param timeoutNs the release timeout after the revoke */
    private record Timer(LocalReplica replica, Grant grant, long timeoutNs, Awaits awaits, long dueNs, long number) {}

    private final int me;
    private final Leaving leaving;
    private final Predicate<OwnershipHandle> isSaving;
    private final Map<LocalReplica, Timer> byReplica = new HashMap<>();
    private final NavigableSet<Timer> timers =
            new TreeSet<>(Comparator.comparingLong(Timer::dueNs).thenComparingLong(Timer::number));
    private final OptionalMoves optional = new OptionalMoves();
    private final ActionWaits waits;
    private final ReleaseReports reports;
    private final Supplier<HandOverLimits> limits;
    private long count;

    ReleaseTimeouts(int me, Leaving leaving, Predicate<OwnershipHandle> isSaving, Supplier<HandOverLimits> limits) {
        this.me = me;
        this.leaving = leaving;
        this.isSaving = isSaving;
        this.limits = limits;
        this.waits = new ActionWaits(leaving, optional);
        this.reports = new ReleaseReports(waits, limits);
    }

    public ReleaseReports reports() {
        return reports;
    }

    public ActionWaits waits() {
        return waits;
    }

    public OptionalMoves optional() {
        return optional;
    }

    /** A hand-over waits for {@code grant}. Does nothing if its timer runs. */
    void start(LocalReplica replica, Grant grant, long nowNs) {
        if (!byReplica.containsKey(replica)) {
            grant.limitActionsTo(nowNs + limits.get().action(replica.target()).toNanos());
            long timeoutNs = nowNs + limits.get().release(replica.target()).toNanos();
            add(new Timer(replica, grant, timeoutNs, Awaits.TIMEOUT, timeoutNs, count++));
        }
    }

    private void add(Timer timer) {
        byReplica.put(timer.replica(), timer);
        timers.add(timer);
    }

    private void proceed(Timer expired, Awaits awaits, long dueNs) {
        add(new Timer(expired.replica(), expired.grant(), expired.timeoutNs(), awaits, dueNs, count++));
    }

    private long leftNs(Timer timer, long nowNs) {
        return Math.max(0, timer.timeoutNs() + waits.creditNs(timer.replica(), nowNs) - nowNs);
    }

    /** What is left of the replica's timeout; empty if no timer runs. */
    Optional<Duration> left(LocalReplica replica, long nowNs) {
        return Optional.ofNullable(byReplica.get(replica))
                .map(timer -> timer.awaits() == Awaits.END_OF_LEASE ? 0 : leftNs(timer, nowNs))
                .map(Duration::ofNanos);
    }

    /** The ownership of the replica has ended. */
    void stop(LocalReplica replica) {
        waits.forget(replica);
        reports.forget(replica);
        cancel(replica);
    }

    private void cancel(LocalReplica replica) {
        Timer timer = byReplica.remove(replica);
        if (timer != null) {
            timers.remove(timer);
        }
    }

    /** Does what is due, and returns the replicas that have a step to take now. */
    public List<LocalReplica> expire(long nowNs) {
        List<LocalReplica> due = new ArrayList<>();
        List<LocalReplica> abandoned = new ArrayList<>();
        while (nextNs() <= nowNs) {
            Timer timer = timers.first();
            LocalReplica replica = timer.replica();
            OwnershipHandle ownership = timer.grant().ownership();
            cancel(replica);
            switch (timer.awaits()) {
                case TIMEOUT, GUARDED_ACTIONS -> {
                    if (timer.grant().isFinishing()) {
                        ownership.refuseActions();
                        due.add(replica);
                    } else if (timer.grant().endsWithQuorum()) {
                        due.add(replica); // it may be taken back
                    }
                    timedOut(timer, nowNs);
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
        due.addAll(abandoned);
        return due;
    }

    /** The ownership is closed, so no further action can begin. */
    private void timedOut(Timer timer, long nowNs) {
        LocalReplica replica = timer.replica();
        Grant grant = timer.grant();
        OwnershipHandle ownership = grant.ownership();
        // A lead that does not return has a deadline, even inside a guard.
        if (!ownership.lease().holds() || replica.phase() == ReplicaPhase.STARTING) {
            ownership.endPlannedHandOver();
        }
        boolean hasReturned = replica.phase() == ReplicaPhase.STANDBY;
        boolean hasTimeLeft =
                leftNs(timer, nowNs) > 0 && ownership.lease().holds() && (!hasReturned || isSaving.test(ownership));
        boolean isAwaited = replica.target().isTokenFenced()
                ? isAwaitedByBalance(replica, grant, hasTimeLeft)
                : isAwaited(replica, nowNs) || isAwaitedBriefly(replica, grant, nowNs);
        grant.outwaitTimeout(isAwaited || awaitsQuorum(replica, grant, nowNs));
        if (grant.outwaitsTimeout() || hasTimeLeft) {
            proceed(timer, Awaits.GUARDED_ACTIONS, nowNs + RECHECK_NS);
        } else {
            ownership.stopRenewals();
            ownership.interruptRuns("the hand-over no longer waits for it");
            // The controller leaves the deadline of an optional hand-over to this broker.
            boolean needsNoLease = replica.target().isTokenFenced() && optional.isListed(replica.partition());
            proceed(
                    timer,
                    Awaits.END_OF_LEASE,
                    needsNoLease ? nowNs : ownership.lease().untilNanos());
        }
    }

    private boolean isAwaitedByBalance(LocalReplica replica, Grant grant, boolean hasTimeLeft) {
        OwnershipHandle ownership = grant.ownership();
        // After a cancellation, the ownership is taken back if its release returns in time.
        boolean isOptional = ownership.isInPlannedHandOver()
                && (replica.target().releases()
                        ? optional.mayBeOptional(replica.partition(), grant.revokeOffset())
                        : hasTimeLeft);
        // The last checkpoint of a long action belongs to that action.
        boolean isFinishing = replica.phase() == ReplicaPhase.STANDBY ? isSaving.test(ownership) : hasTimeLeft;
        return isOptional && (ownership.hasActions() || (grant.outwaitsTimeout() && isFinishing));
    }

    /** True while a planned hand-over or a stop must wait for the replica's closed ownership of a leased partition. */
    boolean isAwaited(LocalReplica replica, long nowNs) {
        Grant grant = replica.grant();
        return grant != null
                && isPlanned(replica, grant.ownership())
                && !replica.target().awaitsRepair()
                && isWorking(replica, grant, nowNs);
    }

    /** Nobody waits for an ownership that has ended with the quorum, so the loss of its lease is no reason to give it up. */
    private boolean awaitsQuorum(LocalReplica replica, Grant grant, long nowNs) {
        return grant.endsWithQuorum()
                && replica.target().leadsAt(grant.ownership().epoch())
                && !replica.hasFailed()
                && isWorking(replica, grant, nowNs);
    }

    /** True while a guarded action runs, or the callbacks and the last save are within their limit. */
    private boolean isWorking(LocalReplica replica, Grant grant, long nowNs) {
        if (replica.isStartingOrFailsToLead()) {
            return false;
        }
        long idleNs = grant.withoutActionsNs(nowNs);
        boolean isFinishing = replica.phase() != ReplicaPhase.STANDBY || isSaving.test(grant.ownership());
        return grant.ownership().hasActions()
                || (isFinishing
                        && idleNs < limits.get().callbacks(replica.target()).toNanos());
    }

    /** A stop gives actions the action limit even if their partition needs its next leader soon. */
    private boolean isAwaitedBriefly(LocalReplica replica, Grant grant, long nowNs) {
        return leaving.isAsked()
                && isPlanned(replica, grant.ownership())
                && grant.ownership().hasActions()
                && nowNs < grant.actionLimitNs();
    }

    /** True if a leased partition is being handed over, or its broker stops, and nothing has failed. */
    private boolean isPlanned(LocalReplica replica, OwnershipHandle ownership) {
        ReplicaTarget target = replica.target();
        return (ownership.isInPlannedHandOver() || leaving.isAsked())
                && (target.leads() || target.releases())
                && !target.isTokenFenced()
                && ownership.lease().holds()
                && ownership.givenUpFor() == null
                && !replica.hasFailed();
    }

    /** When {@link #expire} has something to do; {@link Nanos#NEVER} for never. */
    public long nextNs() {
        return timers.isEmpty() ? Nanos.NEVER : timers.first().dueNs();
    }
}
