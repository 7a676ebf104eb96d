package io.muster;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.agent.shell.Agent;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.routes.Leader;
import io.muster.routes.RouteSource;
import io.muster.routes.RoutesWatch;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * This member's entry in the election for a name; see {@link Muster#enter}. One candidate at a time owns the name, and keeps it until it
 * leaves, stops or fails, or an operator moves it.
 *
 * <pre>{@code
 * try (Candidacy candidacy = muster.enter("compactor")) {
 *     Ownership ownership = candidacy.awaitOwnership(Duration.ofDays(365)).orElseThrow();
 *     while (hasWork()) {
 *         ownership.guard(() -> compact(ownership.epoch()));   // throws NotOwnerException once the name is lost
 *     }
 * }
 * }</pre>
 *
 * <p>The entry lasts until it is closed or its process ends. It survives an expired lease, a fence and a controller failover, so this member
 * may own the name again, with a new {@link Ownership}. Thread-safe.
 *
 * @since 0.6.0
 */
public final class Candidacy implements AutoCloseable {
    private static final long SLICE_NS = 100_000_000;

    private final Agent agent;
    private final ElectionEntry entry;
    private final RouteSource routes;
    private final int nodeId;

    Candidacy(Agent agent, ElectionEntry entry, RouteSource routes, int nodeId) {
        this.agent = agent;
        this.entry = entry;
        this.routes = routes;
        this.nodeId = nodeId;
    }

    /** The name of the election, which is also the name of its resource. */
    public String name() {
        return entry.name();
    }

    /** The valid ownership, if this member owns the name now and {@link Workload#lead} has returned. Never blocks. */
    public Optional<Ownership> ownership() {
        return Optional.ofNullable(entry.ownership()).filter(owned -> !hasLeft() && owned.isValid());
    }

    /**
     * Waits until this member {@linkplain #ownership owns} the name. The entry stays after a timeout. A timeout of zero or less checks once; a
     * very long one means no limit.
     *
     * @return empty if the timeout expired, or this candidacy or its member was closed
     * @throws MusterException FAILED_PRECONDITION while the cluster refuses the entry; the message has the reason
     */
    public Optional<Ownership> awaitOwnership(Duration timeout) throws InterruptedException {
        return await(Waits.deadlineNs(timeout), deadlineNs -> {
            Ownership last = entry.ownership();
            // No second check of its validity: the end of a suspension that began meanwhile would signal no change.
            return last != null && last.awaitValid(until(deadlineNs)) && !hasLeft()
                    ? Optional.of(last)
                    : Optional.empty();
        });
    }

    /**
     * Waits until the cluster has recorded this entry and the name has an owner, and returns that owner. If it is this member,
     * {@link #ownership} is present. Use it to try for the name without waiting for another owner to leave. Like {@link Muster#routes}, it
     * makes a member that is no voter follow the whole cluster.
     *
     * @return empty if the timeout expired, or this candidacy or its member was closed
     * @throws MusterException FAILED_PRECONDITION while the cluster refuses the entry; the message has the reason
     */
    public Optional<Leader> awaitOwner(Duration timeout) throws InterruptedException {
        RoutesWatch watch = routes.watch(change -> entry.signal());
        try {
            return await(Waits.deadlineNs(timeout), this::owner);
        } finally {
            watch.close();
        }
    }

    private Optional<Leader> owner(long deadlineNs) throws InterruptedException {
        long offset = entry.recordedOffset();
        if (offset < 0 || !awaitRoutes(offset, deadlineNs)) {
            return Optional.empty();
        }
        Optional<Leader> owner = routes.leaderOf(name(), 0);
        Ownership last = entry.ownership();
        return owner.isEmpty() || owner.get().nodeId() != nodeId || (last != null && last.awaitValid(until(deadlineNs)))
                ? owner
                : Optional.empty();
    }

    /** Closing this candidacy does not wake a thread that waits for the routes, so it waits in slices. */
    private boolean awaitRoutes(long offset, long deadlineNs) throws InterruptedException {
        long leftNs;
        do {
            leftNs = deadlineNs - System.nanoTime();
            if (routes.awaitOffset(offset, Duration.ofNanos(Math.min(leftNs, SLICE_NS)))) {
                return true;
            }
        } while (leftNs > SLICE_NS && !hasLeft());
        return false;
    }

    private interface Check<T> {
        Optional<T> ask(long deadlineNs) throws InterruptedException;
    }

    private <T> Optional<T> await(long deadlineNs, Check<T> check) throws InterruptedException {
        while (true) {
            CompletableFuture<Void> change = entry.nextChange();
            if (hasLeft()) {
                return Optional.empty();
            }
            String refusal = entry.refusal();
            if (!refusal.isEmpty()) {
                throw new MusterException(ErrorCode.FAILED_PRECONDITION, refusal);
            }
            Optional<T> result = check.ask(deadlineNs);
            if (result.isPresent()) {
                return result;
            }
            try {
                change.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                return Optional.empty();
            } catch (ExecutionException e) {
                throw new AssertionError(e);
            }
        }
    }

    private static Duration until(long deadlineNs) {
        return Duration.ofNanos(deadlineNs - System.nanoTime());
    }

    private boolean hasLeft() {
        return entry.left().isDone();
    }

    /**
     * Leaves the election. For an owner, that is a planned hand-over and no failure: guards reject new actions when this returns, unless the
     * workload has {@link Workload#beforeRelease}. The next owner starts after the running actions, {@link Workload#release} and the pending
     * checkpoints have ended.
     *
     * <p>It waits neither for those nor for the controller, so a callback or a guarded action may call it. The member may enter again at
     * once; a waiting candidate then goes first. Idempotent.
     */
    @Override
    public void close() {
        agent.leave(entry);
    }
}
