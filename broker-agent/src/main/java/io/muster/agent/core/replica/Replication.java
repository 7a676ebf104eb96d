package io.muster.agent.core.replica;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.base.ApplicationText;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.readyset.ReadyProposals;
import io.muster.agent.core.readyset.ReadySetHandle;
import io.muster.agent.core.readyset.ReadyState;
import io.muster.agent.core.readyset.ViewDelivery;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What a {@link LocalReplica} of a replicated resource has besides: the view that it owes the application, and a leader's proposals. Not thread-safe. */
public final class Replication {
    private final Partition partition;
    private boolean owesView;
    private boolean isDispensable;
    private boolean isAsOpened;
    private boolean isUnchecked;
    private boolean awaitsFirstWrite;

    /** The last ended leadership that acknowledged a write. */
    private long writtenEpoch = LocalReplica.NONE;

    private String viewFailure = "";
    private @Nullable ViewDelivery telling;
    private @Nullable ReplicaPosition position;
    private @Nullable ReadyProposals proposals;
    private long proposalsEpoch = LocalReplica.NONE;

    /** Of the last ownership that used the proposals. */
    private @Nullable Ownership owner;

    Replication(Partition partition) {
        this.partition = partition;
    }

    /** The partition or one of its brokers has changed, or the application has opened the replica again. */
    void outdateView() {
        owesView = true;
        position = null;
    }

    /** A {@code prepare} begins. */
    void reopen() {
        outdateView();
        isAsOpened = true;
        isUnchecked = true;
    }

    /** True until the first view after a {@code prepare}, which checks whether the log is empty. */
    boolean isUnchecked() {
        return isUnchecked;
    }

    /** True while the log has only what {@code prepare} found on the disk. */
    boolean isAsOpened() {
        return isAsOpened;
    }

    /** Whether the log can record the partition's first write, and has not. */
    void awaitsFirstWrite(boolean awaits) {
        awaitsFirstWrite = awaits;
    }

    /** True if this broker has acknowledged a write at {@code leaderEpoch} that the log should record. */
    public boolean owesFirstWrite(long leaderEpoch) {
        return awaitsFirstWrite && writtenEpoch() == leaderEpoch;
    }

    private long writtenEpoch() {
        return proposals != null && proposals.hasAcknowledged() ? proposalsEpoch : writtenEpoch;
    }

    /** The image lets this broker lead at {@code epoch}. */
    void lead(int me, long epoch, ReadyState state, Executor completions) {
        if (proposals != null && epoch == proposalsEpoch) {
            proposals.update(state);
            return;
        }
        stopLeading();
        proposals = new ReadyProposals(partition, me, epoch, state, completions);
        proposalsEpoch = epoch;
    }

    void stopLeading() {
        writtenEpoch = writtenEpoch();
        Ownership last = owner;
        if (proposals != null && last != null) {
            proposals.end(() -> ReadySetHandle.released(last));
        }
        proposals = null;
        owner = null;
    }

    ReadySetHandle readySetOf(OwnershipHandle ownership, LongSupplier clock, Runnable wakeAgent) {
        owner = ownership;
        return new ReadySetHandle(ownership, ownership::resign, Objects.requireNonNull(proposals), clock, wakeAgent);
    }

    /** The exception of the last {@code replicasChanged}; empty if it returned. */
    String viewFailure() {
        return viewFailure;
    }

    /** Whether the replica is outside the ready set of a partition that accepts writes without it. */
    void dispensable(boolean dispensable) {
        isDispensable = dispensable;
    }

    /**
     * A dispensable replica does not follow during a backoff. A leader that has just given up is still caught up, so its successor would
     * readmit it at once, and writes would wait for it.
     */
    boolean owesView(boolean isLeader, boolean isBackingOff) {
        return isBackingOff ? owesView && !isDispensable : owesView || (!isLeader && !viewFailure.isEmpty());
    }

    void begin(ViewDelivery delivery) {
        owesView = false;
        telling = delivery;
    }

    /** Returns true if the log was found empty, so that the view is still owed. */
    boolean told(@Nullable Throwable failure) {
        ViewDelivery delivery = Objects.requireNonNull(telling);
        isUnchecked = false;
        isAsOpened &= !delivery.toldOfLeader();
        owesView |= delivery.foundEmpty();
        viewFailure = failure == null ? "" : ApplicationText.line(failure.toString());
        position = owesView ? null : delivery.report();
        telling = null;
        return delivery.foundEmpty();
    }

    boolean reportsEmptyLog() {
        return position != null && position.hasPosition() && position.getPosition() == 0;
    }

    /** What to report for an unclean election; null if none can be needed. */
    public @Nullable ReplicaPosition position() {
        return position;
    }

    /** Null unless this broker leads. */
    public @Nullable ReadyProposals proposals() {
        return proposals;
    }
}
