package io.muster.agent.core.readyset;

import io.muster.agent.Follower;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.ReadySet;
import io.muster.agent.ReplicationTracker;
import io.muster.agent.core.base.Nanos;
import io.muster.rpc.v1.FollowerLag;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The {@link ReadyProposals} of a leader epoch, as one ownership may use them. Thread-safe. */
public final class ReadySetHandle implements ReadySet {
    private static final Duration LAG_MIN = Duration.ofMillis(1);
    private static final Duration LAG_MAX = Duration.ofDays(1);

    private final Ownership ownership;
    private final Consumer<String> resign;
    private final ReadyProposals proposals;
    private final LongSupplier clock;
    private final Runnable wakeAgent;
    private volatile @Nullable PositionTracker tracker;
    private volatile boolean closed;

    /**
     * @param resign gives the partition up for a reason, if no follower can replicate
     * @param clock monotonic nanoseconds
     * @param wakeAgent called when there is a proposal to send or a check to schedule; must return at once
     */
    public ReadySetHandle(
            Ownership ownership,
            Consumer<String> resign,
            ReadyProposals proposals,
            LongSupplier clock,
            Runnable wakeAgent) {
        this.ownership = ownership;
        this.resign = resign;
        this.proposals = proposals;
        this.clock = clock;
        this.wakeAgent = wakeAgent;
    }

    @Override
    public ReplicationTracker track(long highWatermark, long end, Duration maxLag) {
        if (highWatermark < 0 || highWatermark > end) {
            throw new IllegalArgumentException("The log of " + ownership.partition() + " ends at " + end
                    + ", so its high watermark cannot be " + highWatermark + "; pass 0 if it is unknown.");
        }
        if (maxLag.compareTo(LAG_MIN) < 0 || maxLag.compareTo(LAG_MAX) > 0) {
            throw new IllegalArgumentException("A lag of " + maxLag + " is outside 1 ms to 1 day.");
        }
        PositionTracker next =
                new PositionTracker(ownership, resign, proposals, clock, wakeAgent, highWatermark, end, maxLag);
        synchronized (proposals) {
            closeTracker();
            tracker = next;
            if (closed) {
                next.close();
            } else {
                next.start();
            }
        }
        proposals.deliver();
        return next;
    }

    @Override
    public boolean mayAcknowledge(Set<Integer> haveIt) {
        if (tracker != null) {
            throw new IllegalStateException("The tracker of " + ownership.partition()
                    + " admits followers by its high watermark. Acknowledge by that, not by mayAcknowledge.");
        }
        ReadyProposals.Required required = proposals.required();
        return haveIt.containsAll(required.replicas()) && required.hasMinimum() && ownership.isValid();
    }

    @Override
    public Set<Integer> required() {
        return Collections.unmodifiableSet(new TreeSet<>(proposals.required().replicas()));
    }

    @Override
    public boolean hasMinimum() {
        return proposals.required().hasMinimum();
    }

    @Override
    public CompletionStage<@Nullable Void> admit(Follower follower, BooleanSupplier isCaughtUp) {
        return change(() -> proposals.admit(follower, isCaughtUp));
    }

    @Override
    public CompletionStage<@Nullable Void> evict(int nodeId, String reason) {
        return change(() -> proposals.evict(nodeId, reason));
    }

    private CompletionStage<@Nullable Void> change(Supplier<CompletableFuture<@Nullable Void>> change) {
        if (closed) {
            return CompletableFuture.failedFuture(released(ownership));
        }
        try {
            return change.get().copy();
        } finally {
            wakeAgent.run();
            proposals.deliver();
        }
    }

    /** The failure of a stage that the end of an ownership overtakes. */
    public static NotOwnerException released(Ownership ownership) {
        return new NotOwnerException(ownership, "it was released");
    }

    /** The ownership has ended. */
    public void end() {
        synchronized (proposals) {
            closed = true;
            closeTracker();
        }
        proposals.deliverLater();
    }

    private void closeTracker() {
        PositionTracker last = tracker;
        if (last != null) {
            last.close();
        }
    }

    /** When {@link #check} is due; {@link Long#MAX_VALUE} for never. */
    public long nextCheckNs() {
        PositionTracker current = tracker;
        return current == null ? Nanos.NEVER : current.nextCheckNs();
    }

    /** Evicts the followers that have lagged for too long. For the agent's thread. */
    public void check(long nowNs) {
        PositionTracker current = tracker;
        if (current != null) {
            current.check(nowNs);
        }
    }

    public boolean hasAllReplicas() {
        synchronized (proposals) {
            return proposals.state().ready().size()
                    == proposals.state().replicas().size();
        }
    }

    /** Empty unless the application uses a tracker. */
    public List<FollowerLag> lags() {
        PositionTracker current = tracker;
        return current == null ? List.of() : current.unreadyFollowers();
    }
}
