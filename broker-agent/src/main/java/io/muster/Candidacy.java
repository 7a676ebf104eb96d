package io.muster;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.routes.Leader;
import io.muster.routes.RoutesWatch;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.Objects;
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
 *     candidacy.whileOwner(Duration.ofSeconds(1), ownership -> compact(ownership.epoch()));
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

    private final ElectionEntry entry;
    private final int nodeId;
    private final NameOwner nameOwner;
    private final Runnable leave;

    Candidacy(ElectionEntry entry, int nodeId, NameOwner nameOwner, Runnable leave) {
        this.entry = entry;
        this.nameOwner = nameOwner;
        this.leave = leave;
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
     * Runs {@code job} repeatedly on this thread whenever this member owns the name, and returns when this candidacy or its member is closed. It goes on after an
     * expired lease, a lost name and a refused entry. The job may close the candidacy.
     *
     * <p>Each run is a guarded action, and is interrupted like that of a {@linkplain Workloads#periodic periodic job}. A run that throws is logged,
     * and repeated after a second or more. After three in a row, this member {@linkplain Ownership#giveUp gives the name up}, and stays a candidate.
     *
     * @param pause the time from the end of one run to the start of the next; may be zero
     * @throws InterruptedException if the application interrupts this thread
     * @since 0.7.0
     */
    public void whileOwner(Duration pause, Workloads.Job job) throws InterruptedException {
        OwnerLoop loop =
                new OwnerLoop(Objects.requireNonNull(pause, "the pause"), Objects.requireNonNull(job, "the job"));
        while (!hasLeft()) {
            Optional<Ownership> owned = await(Waits.deadlineNs(Duration.ofDays(1)), this::validOwnership);
            if (owned.isPresent()) {
                Duration delay = loop.run(owned.get());
                completes(entry.left(), Waits.deadlineNs(delay));
            }
        }
    }

    /**
     * Waits until this member {@linkplain #ownership owns} the name. The entry stays after a timeout. A timeout of zero or less checks once; a
     * very long one means no limit.
     *
     * @return empty if the timeout expired, or this candidacy or its member was closed
     * @throws MusterException FAILED_PRECONDITION while the cluster refuses the entry; the message has the reason
     */
    public Optional<Ownership> awaitOwnership(Duration timeout) throws InterruptedException {
        return await(Waits.deadlineNs(timeout), unlessRefused(this::validOwnership));
    }

    private Optional<Ownership> validOwnership(long deadlineNs) throws InterruptedException {
        Ownership last = entry.ownership();
        // No second check of its validity: the end of a suspension that began meanwhile would signal no change.
        return last != null && last.awaitValid(until(deadlineNs)) && !hasLeft() ? Optional.of(last) : Optional.empty();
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
        Optional<RoutesWatch> watch = nameOwner.watch(entry::signal);
        try {
            return await(Waits.deadlineNs(timeout), unlessRefused(this::owner));
        } finally {
            watch.ifPresent(RoutesWatch::close);
        }
    }

    private Optional<Leader> owner(long deadlineNs) throws InterruptedException {
        long offset = entry.recordedOffset();
        if (offset < 0 || !awaitRoutes(offset, deadlineNs)) {
            return Optional.empty();
        }
        Optional<Leader> owner = nameOwner.current();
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
            if (nameOwner.awaitOffset(offset, Duration.ofNanos(Math.min(leftNs, SLICE_NS)))) {
                return true;
            }
        } while (leftNs > SLICE_NS && !hasLeft());
        return false;
    }

    private interface Check<T> {
        Optional<T> ask(long deadlineNs) throws InterruptedException;
    }

    private <T> Check<T> unlessRefused(Check<T> check) {
        return deadlineNs -> {
            String refusal = entry.refusal();
            if (!refusal.isEmpty()) {
                throw new MusterException(ErrorCode.FAILED_PRECONDITION, refusal);
            }
            return check.ask(deadlineNs);
        };
    }

    private <T> Optional<T> await(long deadlineNs, Check<T> check) throws InterruptedException {
        while (true) {
            CompletableFuture<Void> change = entry.nextChange();
            if (hasLeft()) {
                return Optional.empty();
            }
            Optional<T> result = check.ask(deadlineNs);
            if (result.isPresent() || !completes(change, deadlineNs)) {
                return result;
            }
        }
    }

    private static boolean completes(CompletableFuture<Void> event, long deadlineNs) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            event.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new AssertionError(e);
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
        leave.run();
    }
}
