package io.muster.agent.core;

import io.muster.logging.SafeLogger;
import io.muster.rpc.v1.Registered;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the calls that have kept a partition from being served for too long. Such a call is not interrupted: the broker reports it, and
 * the controller may try another broker. Not thread-safe.
 *
 * <p>Time is counted in checks, one per second, so a pause of this process does not count.
 */
final class CallDeadlines {
    private static final SafeLogger LOG = SafeLogger.of(CallDeadlines.class);
    private static final long CHECK_INTERVAL_NS = 1_000_000_000L;
    private static final long START_SECONDS = 20;
    /** Added to the release timeout for anything that runs under a closed ownership. */
    private static final long RELEASE_GRACE_SECONDS = 5;

    private static final class Wait {
        private @Nullable AwaitedCall call;
        private long seconds;
        private boolean isOverdue;
    }

    /** The calls of one queue get their threads in order. */
    private record CallQueue(long resourceId, @Nullable CallbackKind kind) {}

    private final int me;
    private final Function<LocalReplica, @Nullable LocalReplica> predecessors;
    private final Map<LocalReplica, Wait> waits = new LinkedHashMap<>();
    /** The lowest id of the calls that have returned since the last check. */
    private final Map<CallQueue, Long> returned = new HashMap<>();

    private boolean controllerRetries;
    private long nextNs = Nanos.NEVER;

    /** @param predecessors finds the deleted replica of the same name that must be dropped first */
    CallDeadlines(int me, Function<LocalReplica, @Nullable LocalReplica> predecessors) {
        this.me = me;
        this.predecessors = predecessors;
    }

    /** A controller of an earlier release would park a partition that is slow everywhere, so under it a start has no deadline. */
    void registered(Registered answer) {
        controllerRetries = answer.getRetriesFailedLeads();
    }

    /** The replica has taken a step. */
    void update(LocalReplica replica, long nowNs) {
        boolean isBlocked = blocksService(replica);
        Wait wait = isBlocked ? waits.computeIfAbsent(replica, unused -> new Wait()) : waits.get(replica);
        if (wait == null) {
            return;
        }
        restartOnProgress(replica, wait);
        if (isBlocked || wait.isOverdue) {
            nextNs = Math.min(nextNs, nowNs + CHECK_INTERVAL_NS);
        } else {
            waits.remove(replica);
        }
    }

    /** A grant puts a stateless replica in the ready set before it is prepared. Failovers rely on it even after the leadership has moved on. */
    private static boolean blocksService(LocalReplica replica) {
        ReplicaTarget target = replica.target();
        return replica.isReleasing()
                || (target.leads() && replica.phase() != ReplicaPhase.LEADING)
                || (target.isReady() && !target.isDurable() && !replica.phase().isPrepared());
    }

    private void restartOnProgress(LocalReplica replica, Wait wait) {
        AwaitedCall call = AwaitedCall.of(replica);
        if (call == null && replica.isAssigned()) {
            LocalReplica predecessor = predecessors.apply(replica);
            call = predecessor == null ? null : AwaitedCall.of(predecessor);
        }
        if (!Objects.equals(call, wait.call)) {
            wait.call = call;
            wait.seconds = 0;
            wait.isOverdue = false;
        }
    }

    void returned(Callback call) {
        if (!waits.isEmpty()) {
            returned.merge(new CallQueue(call.partition().resourceId(), call.kind()), call.id(), Math::min);
        }
    }

    /** Returns the replicas that have become overdue, or no longer are. */
    List<LocalReplica> check(Duration releaseTime, long nowNs) {
        List<LocalReplica> changed = new ArrayList<>();
        waits.forEach((replica, wait) -> {
            boolean wasOverdue = wait.isOverdue;
            restartOnProgress(replica, wait);
            count(replica, wait, releaseTime);
            if (wait.isOverdue != wasOverdue) {
                changed.add(replica);
            }
        });
        returned.clear();
        nextNs = waits.isEmpty() ? Nanos.NEVER : nowNs + CHECK_INTERVAL_NS;
        warn(changed.stream().filter(replica -> overdue(replica) != null).toList());
        return changed;
    }

    private void count(LocalReplica replica, Wait wait, Duration releaseTime) {
        AwaitedCall call = wait.call;
        if (call == null || wait.isOverdue) {
            return;
        }
        // While earlier calls return, this one may only be waiting for a thread.
        boolean queueAdvances =
                returned.getOrDefault(new CallQueue(call.resourceId(), call.kind()), Long.MAX_VALUE) < call.id();
        Grant grant = replica.grant();
        wait.seconds = queueAdvances || (grant != null && grant.outwaitsTimeout()) ? 0 : wait.seconds + 1;
        wait.isOverdue = replica.isReleasing()
                ? wait.seconds > replica.target().releaseTimeout(releaseTime).toSeconds() + RELEASE_GRACE_SECONDS
                : controllerRetries && wait.seconds > START_SECONDS;
    }

    private void warn(List<LocalReplica> late) {
        if (!late.isEmpty()) {
            LOG.warn(
                    "Broker {} cannot serve {}{}: {} within its deadline",
                    me,
                    late.get(0).partition(),
                    late.size() > 1 ? " and " + (late.size() - 1) + " more" : "",
                    Objects.requireNonNull(overdue(late.get(0))).problem());
        }
    }

    /** The call that has missed its deadline and made no progress since; null if there is none. */
    @Nullable
    AwaitedCall overdue(LocalReplica replica) {
        Wait wait = waits.get(replica);
        return wait != null && wait.isOverdue ? wait.call : null;
    }

    /** When {@link #check} is due; {@link Nanos#NEVER} for never. */
    long nextNs() {
        return nextNs;
    }
}
