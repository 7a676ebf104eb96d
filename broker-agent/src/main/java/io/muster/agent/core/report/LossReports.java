package io.muster.agent.core.report;

import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicaValidity;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LossesRecorded;
import io.muster.rpc.v1.LostReplica;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reports the replicas whose data is {@link ReplicaValidity#LOST}, once per session, until the controller acknowledges them. The image
 * alone cannot confirm a loss, because a ready report or an admission may still be in flight. Not thread-safe.
 */
public final class LossReports {
    private static final int MAX_PER_HEARTBEAT = 200;

    /** With their reasons. */
    private final Map<LocalReplica, String> losses = new LinkedHashMap<>();
    /** The report ids of those that were sent in this session. */
    private final Map<LocalReplica, Long> sent = new HashMap<>();

    private long lastReportId;

    public void add(LocalReplica replica, String reason) {
        losses.put(replica, reason);
    }

    /** The replica has taken a step. */
    void update(LocalReplica replica) {
        if (replica.validity() != ReplicaValidity.LOST || replica.isGone()) {
            losses.remove(replica);
            sent.remove(replica);
        }
    }

    public void registered() {
        sent.clear();
    }

    /** The replicas whose loss is reflected by the image that they have followed, up to {@code offset}. */
    public List<LocalReplica> recorded(LossesRecorded acknowledged, long offset) {
        return losses.keySet().stream()
                .filter(replica -> offset >= acknowledged.getOffset()
                        && sent.getOrDefault(replica, Long.MAX_VALUE) <= acknowledged.getReportId())
                .toList();
    }

    /** True while a fenced broker must stay fenced, because it could be elected for a partition whose data it has lost. */
    public boolean awaitsRecord() {
        return !losses.isEmpty();
    }

    boolean hasUnsent() {
        return sent.size() < losses.size();
    }

    void fill(Heartbeat.Builder heartbeat) {
        losses.forEach((replica, reason) -> {
            if (heartbeat.getLostReplicasCount() < MAX_PER_HEARTBEAT && !sent.containsKey(replica)) {
                sent.put(replica, ++lastReportId);
                heartbeat.addLostReplicas(LostReplica.newBuilder()
                        .setReportId(lastReportId)
                        .setResourceId(replica.partition().resourceId())
                        .setPartition(replica.partition().number())
                        .setReason(reason));
            }
        });
    }
}
