package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.core.base.UnfinishedLead;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.metadata.image.MetadataImage;
import io.muster.testkit.sim.world.SimProcess;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The broker on which an application runs, as seen by the application's side. */
public interface WorkHost {
    SimProcess process();

    /** The broker's id; on a cloned directory it is not the number of the machine. */
    int brokerId();

    /** The broker's own image, which may lag behind the log. */
    MetadataImage image();

    /** True once the broker has been told to stop. */
    boolean isLeaving();

    /** True if the application has left the election of this partition. */
    boolean hasWithdrawn(Partition partition);

    /** As {@code Muster.enter}, for a real application; also while that starts. */
    ElectionEntry enter(String name, Workload workload);

    void leave(ElectionEntry entry);

    /** The entry that gets the calls for the partition; null if the application's workload does. */
    @Nullable
    ElectionEntry entryOf(Partition partition);

    /** True if its stop has gone ahead without a lease. */
    boolean exitsWithoutLease();

    long leaseNs();

    /** How long the cluster waits for an owner in an orderly hand-over, as of now. */
    long releaseNs();

    List<Ownership> ownerships();

    /** Running calls of {@code lead}, as recorded on disk; survives the process. */
    Set<UnfinishedLead> leadsUnderWay();

    /** A call has ended; {@code failure} is what it threw, or null. */
    void returned(Callback callback, @Nullable Throwable failure);

    /** The application reports its health: null or empty if healthy. */
    void health(@Nullable String unhealthyReason);

    /** Runs an action in the process that the agent notices at once. */
    void input(Runnable action);

    /** As {@code Muster.failReplica}. */
    void failReplica(Partition partition, boolean dataLost, String reason);

    /** The application kills its process. */
    void die();

    /** Calls {@link Ownership#giveUp}, and tells the oracles. */
    void giveUp(Ownership ownership, String reason);

    /** Tells the oracles of a guarded action, and returns what ends it for them. */
    Runnable actionBegan(Ownership ownership);
}
