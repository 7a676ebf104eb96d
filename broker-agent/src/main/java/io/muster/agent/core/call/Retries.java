package io.muster.agent.core.call;

import io.muster.agent.RetryLater;
import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.replica.Attempts;
import io.muster.agent.core.replica.FailedCall;
import io.muster.agent.core.replica.LocalReplica;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Replicas whose last call is to be repeated: it failed, or the application threw {@link RetryLater}. Not thread-safe.
 */
public final class Retries {
    private final Set<LocalReplica> pending = new LinkedHashSet<>();
    /** Replicas whose application threw {@link RetryLater}; also while it is being called again. */
    private final Set<LocalReplica> waiting = new LinkedHashSet<>();

    /** Replicas with a {@link FailedCall} that is not due yet. */
    private final Set<LocalReplica> repeating = new LinkedHashSet<>();

    private long nextNs = Nanos.NEVER;

    /** The call has done its work. */
    public void succeeded(LocalReplica replica) {
        replica.attempts().succeeded();
        forget(replica);
    }

    /** The call failed. */
    public void failed(LocalReplica replica, Throwable failure, long nowNs) {
        replica.attempts().failed(failure, nowNs);
        waiting.remove(replica);
        schedule(replica);
    }

    /** Its {@code drop} or {@code propertiesChanged} failed. */
    public FailedCall repeat(LocalReplica replica, CallbackKind kind, long nowNs) {
        FailedCall failed = replica.repeatLater(kind, nowNs);
        repeating.add(replica);
        nextNs = Math.min(nextNs, failed.retryAtNs());
        return failed;
    }

    /** The application has given up what it led. */
    public void gaveUp(LocalReplica replica, String reason, long nowNs) {
        replica.attempts().gaveUp(reason, nowNs);
        waiting.remove(replica);
        schedule(replica);
    }

    /** The application has declared the replica failed. */
    public void replicaFailed(LocalReplica replica, String reason, long nowNs) {
        replica.attempts().replicaFailed(reason, nowNs);
        waiting.remove(replica);
        schedule(replica);
    }

    /**
     * The application asked for time.
     *
     * @return false if it has been asking for too long: that is a failure
     */
    public boolean waits(LocalReplica replica, RetryLater request, long nowNs) {
        if (!replica.attempts().waits(request, nowNs)) {
            return false;
        }
        if (replica.attempts().isWaiting()) {
            waiting.add(replica);
        }
        schedule(replica);
        return true;
    }

    /** What the image assigns to the replica may have changed; then the application no longer waits. */
    public void update(LocalReplica replica) {
        if (!replica.attempts().isWaiting()) {
            waiting.remove(replica);
        }
    }

    public boolean isWaiting(LocalReplica replica) {
        return waiting.contains(replica);
    }

    private void schedule(LocalReplica replica) {
        pending.add(replica);
        nextNs = Math.min(nextNs, replica.attempts().retryAtNs());
    }

    /** Removes and returns those that are due now. */
    public List<LocalReplica> takeDue(Predicate<LocalReplica> isStillHere, long nowNs) {
        List<LocalReplica> due = new ArrayList<>();
        if (nowNs < nextNs) {
            return due;
        }
        nextNs = Nanos.NEVER;
        for (LocalReplica replica : List.copyOf(pending)) {
            Attempts attempts = replica.attempts();
            boolean isAnotherStep = attempts.failures() == 0 && !attempts.isWaiting();
            if (isAnotherStep || !isStillHere.test(replica)) {
                forget(replica);
            } else if (attempts.isDue(nowNs)) {
                pending.remove(replica);
                due.add(replica);
            } else {
                nextNs = Math.min(nextNs, attempts.retryAtNs());
            }
        }
        for (LocalReplica replica : List.copyOf(repeating)) {
            FailedCall failed = replica.failedCall();
            if (failed == null || !isStillHere.test(replica)) {
                repeating.remove(replica);
            } else if (nowNs >= failed.retryAtNs()) {
                repeating.remove(replica);
                due.add(replica);
            } else {
                nextNs = Math.min(nextNs, failed.retryAtNs());
            }
        }
        return due;
    }

    public void forget(LocalReplica replica) {
        pending.remove(replica);
        waiting.remove(replica);
    }

    /** When the next one is due; {@link Nanos#NEVER} for none. */
    public long nextNs() {
        return nextNs;
    }

    /** Replicas whose last call failed and that wait for the next try. */
    public int failing() {
        return pending.size() - (int) waiting.stream().filter(pending::contains).count();
    }

    /** Replicas whose application asked for time. */
    public int waiting() {
        return waiting.size();
    }
}
