package io.muster.agent.core;

import io.muster.agent.LogPosition;
import io.muster.agent.ReplicaView;
import io.muster.agent.Workload;
import io.muster.rpc.v1.ReplicaPosition;
import org.jspecify.annotations.Nullable;

/** One call of {@link Workload#replicasChanged}, and the position that may be asked for with it. Thread-safe. */
public final class ViewDelivery {
    private final ReplicaView view;
    private final boolean asksPosition;
    private volatile @Nullable LogPosition position;

    public ViewDelivery(ReplicaView view, boolean asksPosition) {
        this.view = view;
        this.asksPosition = asksPosition;
    }

    /** Makes the calls on this thread. */
    public void tell(Workload workload) throws Exception {
        workload.replicasChanged(view);
        if (asksPosition) {
            position = workload.position(view.partition());
        }
    }

    /** What to tell the controller after the calls; null if no position was asked for. */
    @Nullable
    ReplicaPosition report() {
        if (!asksPosition) {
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
