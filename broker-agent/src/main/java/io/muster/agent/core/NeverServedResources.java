package io.muster.agent.core;

import io.muster.agent.core.base.AgentSettings;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.NeverServed.Stage;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The resources that this process has failed to lead and has never served, which is the sign of a broken version. Healing moves their
 * partitions and controllers change, so the process keeps the evidence, until one {@code lead} of the resource returns. Not thread-safe.
 */
final class NeverServedResources {
    private static final SafeLogger LOG = SafeLogger.of(NeverServedResources.class);
    private static final int RESOURCES_MAX = 20;
    private static final int PARTITIONS_MAX = 3;
    private static final int PRUNED_FROM = 1_000;

    private static final class Entry {
        private final String resource;
        /** Leader epochs by partition number, the oldest first. */
        private final Map<Integer, Long> epochs = new LinkedHashMap<>();

        private String reason = "";
        private boolean isTimeout;
        private Stage stage = Stage.FAILED;
        /** A leadership from this epoch on began after another broker had served the resource. */
        private long retriedFrom = Long.MAX_VALUE;

        Entry(String resource) {
            this.resource = resource;
        }
    }

    private final int me;
    private final HandledResources workload;
    private final RetrySchedule schedule;
    /** By resource id, the oldest first. */
    private final Map<Long, Entry> failed = new LinkedHashMap<>();

    private final Set<Long> served = new HashSet<>();
    private int pruneAt = PRUNED_FROM;

    NeverServedResources(AgentSettings settings, RetrySchedule schedule) {
        this.schedule = schedule;
        this.me = settings.nodeId();
        this.workload = settings.workload();
    }

    /** A call of {@code lead} has returned, however late. */
    void served(long resourceId) {
        if (served.add(resourceId)) {
            failed.remove(resourceId);
        }
    }

    /** The replica leads and has been reported as unable to. */
    void failed(LocalReplica replica, String reason, boolean isTimeout, long nowNs) {
        long id = replica.partition().resourceId();
        String name = replica.partition().resource();
        if (served.contains(id) || workload.excludes(name) || !(failed.containsKey(id) || makeRoom())) {
            return;
        }
        Entry entry = failed.computeIfAbsent(id, unused -> new Entry(name));
        entry.epochs.remove(replica.partition().number());
        entry.epochs.put(replica.partition().number(), replica.leadEpoch());
        if (entry.epochs.size() > PARTITIONS_MAX) {
            entry.epochs.remove(entry.epochs.keySet().iterator().next());
        }
        entry.reason = reason;
        entry.isTimeout = isTimeout;
        if (replica.leadEpoch() >= entry.retriedFrom) {
            schedule.failed(id, nowNs);
            if (entry.stage != Stage.FAILED_AGAIN) {
                entry.stage = Stage.FAILED_AGAIN;
                LOG.error("Broker {} has never served {}, although other brokers do: {}", me, name, reason);
            }
        }
    }

    /** The {@code prepare} of a move has failed, so a retry that needs the move cannot start. */
    void moveFailed(long resourceId, long nowNs) {
        if (isRetried(resourceId)) {
            schedule.postpone(resourceId, nowNs);
        }
    }

    /** True if another broker has served the resource. Until a {@code lead} returns, only this class then advances its schedule. */
    boolean isRetried(long resourceId) {
        Entry entry = failed.get(resourceId);
        return entry != null && entry.stage != Stage.FAILED;
    }

    boolean hasFailedAgain(long resourceId) {
        return hasStage(resourceId, Stage.FAILED_AGAIN);
    }

    private boolean makeRoom() {
        if (failed.size() == RESOURCES_MAX) {
            failed.keySet().stream()
                    .filter(id -> hasStage(id, Stage.FAILED))
                    .findFirst()
                    .ifPresent(failed::remove);
        }
        return failed.size() < RESOURCES_MAX;
    }

    private boolean hasStage(long resourceId, Stage stage) {
        Entry entry = failed.get(resourceId);
        return entry != null && entry.stage == stage;
    }

    /** Takes the controller's answer to the last report. */
    void renewed(LeaseRenewal renewal, MetadataImage image, long nowNs) {
        renewal.getDeletedResourcesList().forEach(failed::remove);
        for (long id : renewal.getServedElsewhereList()) {
            Entry entry = failed.get(id);
            if (entry != null && entry.stage == Stage.FAILED) {
                entry.stage = Stage.SERVED_ELSEWHERE;
                entry.retriedFrom = renewal.getCommittedOffset();
                schedule.begin(id, entry.isTimeout, nowNs);
            }
        }
        if (served.size() >= pruneAt) {
            served.removeIf(id -> image.resource(id).isEmpty());
            pruneAt = 2 * served.size() + PRUNED_FROM;
        }
    }

    List<NeverServed> report(long nowNs) {
        return failed.entrySet().stream()
                .map(each -> report(
                        each.getKey(),
                        each.getValue(),
                        isRetried(each.getKey()) && schedule.isDue(each.getKey(), nowNs)))
                .toList();
    }

    /** A resource that has failed here before and after another broker served it; null if there is none. */
    @Nullable
    NeverServed failedAgain() {
        for (Map.Entry<Long, Entry> each : failed.entrySet()) {
            if (each.getValue().stage == Stage.FAILED_AGAIN) {
                return report(each.getKey(), each.getValue(), false);
            }
        }
        return null;
    }

    private static NeverServed report(long id, Entry entry, boolean wantsRetry) {
        return NeverServed.newBuilder()
                .setResourceId(id)
                .setResource(entry.resource)
                .putAllFailedEpochs(entry.epochs)
                .setReason(entry.reason)
                .setStage(entry.stage)
                .setWantsRetry(wantsRetry)
                .build();
    }
}
