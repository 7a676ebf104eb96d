package io.muster.agent.core.readyset;

import io.muster.agent.LogPosition;
import io.muster.agent.ReplicaView;
import io.muster.agent.Workload;
import io.muster.logging.SafeLogger;
import io.muster.rpc.v1.ReplicaPosition;
import org.jspecify.annotations.Nullable;

/** One call of {@link Workload#replicasChanged}, and the position that may be asked for with it. Thread-safe. */
public final class ViewDelivery {
    private static final SafeLogger LOG = SafeLogger.of(ViewDelivery.class);

    private final ReplicaView view;
    private final boolean asksPosition;
    private final boolean expectsData;
    private volatile @Nullable LogPosition position;
    private volatile boolean foundEmpty;

    /** @param expectsData the image relies on this replica's entries, so an empty log gets no view: it would start to follow or lead */
    public ViewDelivery(ReplicaView view, boolean asksPosition, boolean expectsData) {
        this.expectsData = expectsData;
        this.view = view;
        this.asksPosition = asksPosition;
    }

    /** Makes the calls on this thread. */
    public void tell(Workload workload) throws Exception {
        if (expectsData && isEmpty(workload)) {
            foundEmpty = true;
            return;
        }
        workload.replicasChanged(view);
        if (asksPosition) {
            position = workload.position(view.partition());
        }
    }

    private boolean isEmpty(Workload workload) {
        try {
            LogPosition end = workload.position(view.partition());
            return end != null && end.position() == 0;
        } catch (Exception e) {
            LOG.debug("The position of {} is unknown before its first view: {}", view.partition(), e.toString());
            return false;
        }
    }

    public boolean foundEmpty() {
        return foundEmpty;
    }

    /** True if the application was told of a leader, after which its log may grow. */
    public boolean toldOfLeader() {
        return !foundEmpty && view.leader() != null;
    }

    /** What to tell the controller after the calls; null if no position was asked for. */
    public @Nullable ReplicaPosition report() {
        if (!asksPosition || foundEmpty) {
            return null;
        }
        ReplicaPosition.Builder report = ReplicaPosition.newBuilder()
                .setResourceId(view.partition().resourceId())
                .setPartition(view.partition().number())
                .setBrokerId(view.self().nodeId())
                .setLeaderEpoch(view.leaderEpoch());
        LogPosition end = position;
        return (end == null ? report : report.setLastEpoch(end.epoch()).setPosition(end.position())).build();
    }
}
