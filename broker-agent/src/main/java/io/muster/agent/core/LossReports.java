package io.muster.agent.core;

import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LossesRecorded;
import io.muster.rpc.v1.LostReplica;
import io.muster.rpc.v1.Registered;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Reports the replicas whose data is {@link ReplicaValidity#LOST}, once per session, until the controller acknowledges them. The image
 * alone cannot confirm a loss, because a ready report or an admission may still be in flight. Not thread-safe.
 */
final class LossReports {
    private static final int MAX_PER_HEARTBEAT = 200;

    /** @param version of the partition at the time of the loss; no view of a later one was delivered */
    private record Loss(String reason, long version) {}

    private final Map<LocalReplica, Loss> losses = new LinkedHashMap<>();
    /** The report ids of those that were sent in this session. */
    private final Map<LocalReplica, Long> sent = new HashMap<>();

    private boolean controllerRecords = true;
    private long lastReportId;

    void add(LocalReplica replica, String reason) {
        losses.put(
                replica, new Loss(reason, Objects.requireNonNull(replica.copy()).version()));
    }

    /** The replica has taken a step. */
    void update(LocalReplica replica) {
        if (replica.validity() != ReplicaValidity.LOST || replica.isGone()) {
            losses.remove(replica);
            sent.remove(replica);
        }
    }

    void registered(Registered answer) {
        controllerRecords = answer.getRecordsLostReplicas();
        sent.clear();
    }

    /** The replicas whose loss is reflected by the image that they have followed, up to {@code offset}. */
    List<LocalReplica> recorded(LossesRecorded acknowledged, long offset) {
        return losses.entrySet().stream()
                .filter(each -> controllerRecords
                        ? offset >= acknowledged.getOffset()
                                && sent.getOrDefault(each.getKey(), Long.MAX_VALUE) <= acknowledged.getReportId()
                        // A controller of an earlier release only learns that the replica is not ready.
                        : Objects.requireNonNull(each.getKey().copy())
                                .isIncompleteAfter(each.getValue().version()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** True while a fenced broker must stay fenced, because it could be elected for a partition whose data it has lost. */
    boolean awaitsRecord() {
        return controllerRecords && !losses.isEmpty();
    }

    boolean hasUnsent() {
        return controllerRecords && sent.size() < losses.size();
    }

    void fill(Heartbeat.Builder heartbeat) {
        losses.forEach((replica, loss) -> {
            if (controllerRecords
                    && heartbeat.getLostReplicasCount() < MAX_PER_HEARTBEAT
                    && !sent.containsKey(replica)) {
                sent.put(replica, ++lastReportId);
                heartbeat.addLostReplicas(LostReplica.newBuilder()
                        .setReportId(lastReportId)
                        .setResourceId(replica.partition().resourceId())
                        .setPartition(replica.partition().number())
                        .setReason(loss.reason()));
            }
        });
    }
}
