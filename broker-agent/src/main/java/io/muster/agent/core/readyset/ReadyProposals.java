package io.muster.agent.core.readyset;

import io.muster.agent.Follower;
import io.muster.agent.Partition;
import io.muster.agent.core.base.ApplicationText;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.AdmittedReplica;
import io.muster.rpc.v1.EvictedReplica;
import io.muster.rpc.v1.ReadyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a leader wants of one ready set, and the replicas that a write needs meanwhile (invariant 20). It belongs to a leader
 * epoch and outlives an ownership, because a proposal may be committed after the lease has expired.
 *
 * <p>A proposal names the version that it applies to. It can no longer be committed once the image shows another version, and only then
 * does a proposed follower stop being required. An admission is cancelled by proposing an empty change, which also advances the version.
 *
 * <p>Thread-safe. Its monitor also guards the {@link PositionTracker}. No code of the application runs under the monitor or on the agent's
 * thread: stages are completed by {@link #deliver} or by the executor.
 */
public final class ReadyProposals {
    /**
     * @param replicas the ready replicas, and those whose admission may still be committed
     * @param hasMinimum the ready set has its minimum
     */
    record Required(List<Integer> replicas, boolean hasMinimum) {}

    private static final class Admission {
        private final Follower follower;
        private final CompletableFuture<@Nullable Void> done = new CompletableFuture<>();

        /** False while the application is asked. */
        private boolean isCaughtUp;

        Admission(Follower follower) {
            this.follower = follower;
        }
    }

    private record Eviction(String reason, CompletableFuture<@Nullable Void> done) {}

    private final Partition partition;
    private final int me;
    private final long epoch;
    private final Executor completions;
    private final Map<Integer, Admission> admissions = new TreeMap<>();
    private final Map<Integer, Eviction> evictions = new TreeMap<>();

    /** The followers whose admission was sent at this version. */
    private final Set<Integer> proposed = new TreeSet<>();

    /** The last admission that was sent for each follower. Its earlier reports may describe data that it has lost. */
    private final Map<Integer, Follower> lastProposed = new TreeMap<>();

    private List<Runnable> due = new ArrayList<>();
    private ReadyState state;
    private volatile Required required = new Required(List.of(), false);
    private boolean hasChanged;
    private volatile boolean hasAcknowledged;
    private @Nullable Supplier<RuntimeException> ended;

    /** Runs under the monitor after the image or the required replicas have changed. */
    private Runnable listener = () -> {};

    /** @param completions completes the stages that a change of the image decides */
    public ReadyProposals(Partition partition, int me, long epoch, ReadyState state, Executor completions) {
        this.partition = partition;
        this.me = me;
        this.epoch = epoch;
        this.state = state;
        this.completions = completions;
        publish();
    }

    // ---- the agent

    /** The image has changed. */
    public void update(ReadyState next) {
        synchronized (this) {
            if (next.version() != state.version()) {
                proposed.clear();
            }
            state = next;
            for (Admission admission : List.copyOf(admissions.values())) {
                int id = admission.follower.nodeId();
                if (state.ready().contains(id)) {
                    admissions.remove(id);
                    complete(admission.done);
                } else if (!state.mayAdmit(admission.follower)) {
                    cancel(id, () -> stale(admission.follower));
                }
            }
            hasChanged = true;
            publish();
        }
        deliverLater();
    }

    /** The leadership at this epoch has ended. */
    public void end(Supplier<RuntimeException> why) {
        synchronized (this) {
            ended = why;
            List.copyOf(admissions.keySet()).forEach(id -> cancel(id, why));
            evictions.values().forEach(eviction -> fail(eviction.done(), why));
            evictions.clear();
        }
        deliverLater();
    }

    /** True if the high watermark has been above zero in this epoch. */
    public boolean hasAcknowledged() {
        return hasAcknowledged;
    }

    /** True if there is something to send. */
    public synchronized boolean hasProposal() {
        return !evictions.isEmpty()
                || !proposed.isEmpty()
                || admissions.values().stream().anyMatch(admission -> admission.isCaughtUp);
    }

    /** True once after each change, so that a new proposal does not wait for the repetition of the last one. */
    public synchronized boolean takeChanged() {
        boolean was = hasChanged;
        hasChanged = false;
        return was;
    }

    /** The change to send now; null if there is none. */
    public synchronized @Nullable ReadyChange propose() {
        if (!hasProposal()) {
            return null;
        }
        ReadyChange.Builder change = ReadyChange.newBuilder()
                .setResourceId(partition.resourceId())
                .setPartition(partition.number())
                .setLeaderEpoch(epoch)
                .setVersion(state.version());
        admissions.forEach((id, admission) -> {
            if (admission.isCaughtUp) {
                proposed.add(id);
                lastProposed.put(id, admission.follower);
                change.addAdmitted(
                        AdmittedReplica.newBuilder().setBrokerId(id).setBrokerEpoch(admission.follower.brokerEpoch()));
            }
        });
        evictions.forEach((id, eviction) -> {
            if (state.ready().contains(id)) {
                change.addEvicted(EvictedReplica.newBuilder().setBrokerId(id).setReason(eviction.reason()));
            }
        });
        return change.build();
    }

    // ---- the application

    Required required() {
        return required;
    }

    /** Makes the follower required, and then asks whether it has caught up. */
    CompletableFuture<@Nullable Void> admit(Follower follower, BooleanSupplier isCaughtUp) {
        Admission admission = new Admission(follower);
        synchronized (this) {
            RuntimeException refusal = refusal(follower);
            Admission earlier = admissions.get(follower.nodeId());
            if (refusal != null) {
                return CompletableFuture.failedFuture(refusal);
            } else if (state.ready().contains(follower.nodeId())) {
                return CompletableFuture.completedFuture(null);
            } else if (earlier != null) {
                return earlier.done;
            }
            admissions.put(follower.nodeId(), admission);
            publish();
        }
        boolean answer = false;
        try {
            answer = isCaughtUp.getAsBoolean();
        } finally {
            answered(admission, answer);
        }
        return admission.done;
    }

    private synchronized void answered(Admission admission, boolean isCaughtUp) {
        int id = admission.follower.nodeId();
        if (admissions.get(id) != admission) {
            return;
        }
        if (isCaughtUp) {
            admission.isCaughtUp = true;
            hasChanged = true;
        } else {
            cancel(id, () -> refused(ErrorCode.FAILED_PRECONDITION, id, "it has not caught up"));
            publish();
        }
    }

    /** For the tracker, which has found under the monitor that the follower has caught up. Returns false if it cannot be admitted now. */
    boolean admitCaughtUp(Follower follower) {
        if (required.replicas().contains(follower.nodeId()) || !state.mayAdmit(follower) || refusal(follower) != null) {
            return false;
        }
        Admission admission = new Admission(follower);
        admission.isCaughtUp = true;
        admissions.put(follower.nodeId(), admission);
        hasChanged = true;
        publish();
        return true;
    }

    private @Nullable RuntimeException refusal(Follower follower) {
        int id = follower.nodeId();
        if (ended != null) {
            return ended.get();
        } else if (follower.leaderEpoch() != epoch
                || !(state.ready().contains(id) || follower.version() == state.version())) {
            return stale(follower);
        } else if (id == me || !state.replicas().contains(id)) {
            return refused(ErrorCode.INVALID_ARGUMENT, id, "it is not a follower of this partition");
        } else if (evictions.containsKey(id)) {
            return refused(ErrorCode.STALE_EPOCH, id, "its eviction is in progress");
        }
        return state.ready().contains(id) || state.mayAdmit(follower) ? null : stale(follower);
    }

    synchronized CompletableFuture<@Nullable Void> evict(int id, String reason) {
        if (ended != null) {
            return CompletableFuture.failedFuture(ended.get());
        } else if (id == me) {
            return CompletableFuture.failedFuture(
                    refused(ErrorCode.INVALID_ARGUMENT, id, "a leader cannot evict itself; call Ownership.giveUp"));
        }
        cancel(id, () -> refused(ErrorCode.STALE_EPOCH, id, "it was evicted before its admission was committed"));
        Eviction eviction = evictions.computeIfAbsent(id, unused -> {
            hasChanged = true;
            return new Eviction(ApplicationText.line(reason), new CompletableFuture<>());
        });
        publish();
        return eviction.done();
    }

    // ---- the tracker, under the monitor

    ReadyState state() {
        return state;
    }

    void acknowledged() {
        hasAcknowledged = true;
    }

    boolean isEvicting(int id) {
        return evictions.containsKey(id);
    }

    /** True if the report is for another leader, or precedes the follower's last admission. */
    boolean isOutdated(Follower follower) {
        Follower admitted = lastProposed.get(follower.nodeId());
        return follower.leaderEpoch() != epoch || (admitted != null && isOlder(follower, admitted));
    }

    static boolean isOlder(Follower follower, Follower other) {
        return follower.brokerEpoch() != other.brokerEpoch()
                ? follower.brokerEpoch() < other.brokerEpoch()
                : follower.version() < other.version();
    }

    void onChange(Runnable action) {
        listener = action;
    }

    // ---- stages

    private void publish() {
        Set<Integer> replicas = new TreeSet<>(state.ready());
        replicas.addAll(admissions.keySet());
        replicas.addAll(proposed);
        required = new Required(List.copyOf(replicas), state.ready().size() >= state.minReady());
        evictions.forEach((id, eviction) -> {
            if (!replicas.contains(id)) {
                complete(eviction.done());
            }
        });
        evictions.keySet().retainAll(replicas);
        listener.run();
    }

    private void cancel(int id, Supplier<RuntimeException> why) {
        Admission admission = admissions.remove(id);
        if (admission != null) {
            fail(admission.done, why);
        }
    }

    void complete(CompletableFuture<@Nullable Void> stage) {
        due.add(() -> stage.complete(null));
    }

    void fail(CompletableFuture<@Nullable Void> stage, Supplier<RuntimeException> why) {
        due.add(() -> stage.completeExceptionally(why.get()));
    }

    /** Completes the stages that are decided, on this thread of the application. Not under the monitor. */
    void deliver() {
        takeDue().forEach(Runnable::run);
    }

    /** As {@link #deliver}, for the agent's thread. */
    void deliverLater() {
        List<Runnable> all = takeDue();
        if (!all.isEmpty()) {
            completions.execute(() -> all.forEach(Runnable::run));
        }
    }

    private synchronized List<Runnable> takeDue() {
        if (due.isEmpty()) {
            return List.of();
        }
        List<Runnable> all = due;
        due = new ArrayList<>();
        return all;
    }

    private MusterException stale(Follower follower) {
        return refused(
                ErrorCode.STALE_EPOCH,
                follower.nodeId(),
                "its report " + follower.encode()
                        + " is outdated, or its broker is fenced; retry with its next report");
    }

    private MusterException refused(ErrorCode code, int id, String why) {
        return new MusterException(
                code, "The ready set of " + partition + " was not changed for broker " + id + ": " + why + ".");
    }
}
