package io.muster.agent.core.rollout;

import io.muster.agent.Partition;
import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.replica.LocalReplica;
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
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link FailureRecord} of each resource that has failed in this process, and the ids of the resources that it has served. A record stays until
 * a {@code lead} of the resource has returned and the {@link RolloutGate} has ended its trial. Heartbeats repeat the records, so a new controller
 * learns them; a restart forgets them. Not thread-safe.
 */
public final class FailureRecords {
    private static final SafeLogger LOG = SafeLogger.of(FailureRecords.class);
    private static final int NEVER_SERVED_MAX = 20;
    private static final int PRUNED_FROM = 1_000;

    private final int me;
    private final HandledResources workload;

    /** By resource id. Those never served are in the order of their first failed leadership, in which the controller retries them. */
    private final Map<Long, FailureRecord> records = new LinkedHashMap<>();

    private final Set<Long> served = new HashSet<>();
    private int pruneAt = PRUNED_FROM;

    public FailureRecords(AgentSettings settings) {
        this.me = settings.nodeId();
        this.workload = settings.workload();
    }

    /** Creates the record if there is none. */
    FailureRecord of(Partition partition) {
        return records.computeIfAbsent(partition.resourceId(), id -> new FailureRecord(id, partition.resource()));
    }

    private void ifPresent(long resourceId, Consumer<FailureRecord> action) {
        FailureRecord record = records.get(resourceId);
        if (record != null) {
            action.accept(record);
        }
    }

    /** A call of {@code lead} has returned, however late. */
    public void served(long resourceId) {
        if (served.add(resourceId)) {
            ifPresent(resourceId, FailureRecord::forgetFailedLeads);
        }
    }

    /** The replica leads and has been reported as unable to. */
    public void leadFailed(LocalReplica replica, String reason, boolean isTimeout, long nowNs) {
        Partition partition = replica.partition();
        if (served.contains(partition.resourceId()) || workload.excludes(partition.resource())) {
            return;
        }
        FailureRecord record = of(partition);
        if (!record.isNeverServed()) {
            if (!makeRoom()) {
                return;
            }
            records.remove(partition.resourceId());
            records.put(partition.resourceId(), record);
        }
        Stage before = record.stage();
        record.leadFailed(replica, reason, isTimeout, nowNs);
        if (record.stage() != before) {
            LOG.error("Broker {} has never served {}, although other brokers do: {}", me, partition.resource(), reason);
        }
    }

    /** Forgets the oldest failure that no other broker has been seen to do better on. */
    private boolean makeRoom() {
        if (neverServed().count() == NEVER_SERVED_MAX) {
            inStage(Stage.FAILED).findFirst().ifPresent(FailureRecord::forgetFailedLeads);
        }
        return neverServed().count() < NEVER_SERVED_MAX;
    }

    public void moveFailed(long resourceId, long nowNs) {
        ifPresent(resourceId, record -> record.moveFailed(nowNs));
    }

    /** Takes the controller's answer to the last report. */
    public void renewed(LeaseRenewal renewal, MetadataImage image, long nowNs) {
        renewal.getDeletedResourcesList().forEach(id -> ifPresent(id, FailureRecord::forgetFailedLeads));
        for (long id : renewal.getServedElsewhereList()) {
            ifPresent(id, record -> record.servedElsewhere(renewal.getCommittedOffset(), nowNs));
        }
        if (served.size() >= pruneAt) {
            served.removeIf(id -> image.resource(id).isEmpty());
            pruneAt = 2 * served.size() + PRUNED_FROM;
        }
    }

    /** Ends the trials of all other resources, and removes the records that nothing reads any more. */
    void retain(LongPredicate isOnTrial) {
        records.entrySet().removeIf(entry -> {
            if (isOnTrial.test(entry.getKey())) {
                return false;
            }
            entry.getValue().endTrial();
            return !entry.getValue().isNeverServed();
        });
    }

    public List<NeverServed> report(long nowNs) {
        return neverServed()
                .map(record -> record.neverServed()
                        .setWantsRetry(record.readinessWantsRetry(nowNs))
                        .build())
                .toList();
    }

    /** A resource that this process has never served, and that has failed before and after another broker served it; null if there is none. */
    public @Nullable NeverServed failedAgain() {
        return inStage(Stage.FAILED_AGAIN)
                .findFirst()
                .map(record -> record.neverServed().build())
                .orElse(null);
    }

    private Stream<FailureRecord> inStage(Stage stage) {
        return neverServed().filter(record -> record.stage() == stage);
    }

    private Stream<FailureRecord> neverServed() {
        return records.values().stream().filter(FailureRecord::isNeverServed);
    }
}
