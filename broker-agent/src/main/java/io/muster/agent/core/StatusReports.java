package io.muster.agent.core;

import io.muster.agent.Partition;
import io.muster.rpc.v1.ReplicaStatus.State;
import io.muster.rpc.v1.ReplicaUpdate;
import io.muster.rpc.v1.StatusUpdate;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports the replicas that are not steady, each once per change and session. Steady replicas cost neither memory nor traffic, and a state
 * that begins and ends between two heartbeats is not sent. Not thread-safe.
 */
final class StatusReports {
    private static final long STUCK_AFTER_NS = 10_000_000_000L;
    private static final long SECOND_NS = 1_000_000_000L;
    /** No further group is added to an update beyond this; each may carry an error message. */
    private static final int GROUP_BYTES_MAX = 1 << 16;

    private static final class Entry {
        private LocalReplica replica;
        /** Null while the replica is steady. */
        private @Nullable ReplicaCondition condition;

        private long sinceNs;
        /** The controller of this session has a condition of the replica. */
        private boolean isKnown;
        /** See {@link LocalReplica#awaitedCall}. */
        private String call = "";

        private long progress;
        private long progressNs;

        Entry(LocalReplica replica) {
            this.replica = replica;
        }
    }

    private record Group(long resourceId, @Nullable ReplicaCondition condition, long ageSeconds) {}

    private final Map<Partition, Entry> entries = new LinkedHashMap<>();
    private final Set<Entry> unsent = new LinkedHashSet<>();
    private final LagReports lags = new LagReports();
    private long nextScanNs = Long.MIN_VALUE;
    private boolean hasBacklog;

    /** The replica has taken a step. */
    void update(LocalReplica replica, Standing standing, long nowNs) {
        lags.update(replica);
        Entry entry = entries.get(replica.partition());
        if (entry == null) {
            if (replica.awaitedCall().isEmpty() && ReplicaCondition.of(replica, standing) == null) {
                return;
            }
            entry = new Entry(replica);
            entries.put(replica.partition(), entry);
        }
        entry.replica = replica;
        refresh(entry, standing, nowNs);
    }

    /** A call has returned, so the next one has its own timeout. */
    void callReturned(LocalReplica replica) {
        Entry entry = entries.get(replica.partition());
        if (entry != null) {
            entry.call = "";
        }
    }

    private void refresh(Entry entry, Standing standing, long nowNs) {
        LocalReplica replica = entry.replica;
        String call = replica.awaitedCall();
        long progress = replica.prepareProgress();
        if (!call.equals(entry.call) || progress != entry.progress) {
            entry.call = call;
            entry.progress = progress;
            entry.progressNs = nowNs;
        }
        boolean isStuck = !call.isEmpty() && nowNs - entry.progressNs >= STUCK_AFTER_NS;
        ReplicaCondition condition = isStuck
                ? new ReplicaCondition(State.STUCK, call + " has not returned", !replica.hasCopy())
                : ReplicaCondition.of(replica, standing);
        if (!Objects.equals(condition, entry.condition)) {
            if (condition == null || entry.condition == null || condition.state() != entry.condition.state()) {
                entry.sinceNs = isStuck ? entry.progressNs : nowNs;
            }
            entry.condition = condition;
            unsent.add(entry);
        }
        forgetIfSteady(entry);
    }

    private void forgetIfSteady(Entry entry) {
        if (entry.condition == null && !entry.isKnown) {
            unsent.remove(entry);
            if (entry.call.isEmpty()) {
                entries.remove(entry.replica.partition());
            }
        }
    }

    /** A new session starts without any condition. */
    void repeatAll() {
        for (Entry entry : List.copyOf(entries.values())) {
            entry.isKnown = false;
            unsent.add(entry);
            forgetIfSteady(entry);
        }
    }

    /** Adds the unsent changes. Returns false if some did not fit. */
    boolean fill(StatusUpdate.Builder update, Standing standing, long nowNs) {
        if (nowNs >= nextScanNs) {
            nextScanNs = nowNs + SECOND_NS;
            List.copyOf(entries.values()).forEach(entry -> refresh(entry, standing, nowNs));
            lags.fill(update);
        }
        Map<Group, ReplicaUpdate.Builder> groups = new LinkedHashMap<>();
        int bytes = 0;
        for (int i = 0; i < Reports.MAX_PER_HEARTBEAT && bytes < GROUP_BYTES_MAX && !unsent.isEmpty(); i++) {
            Entry entry = unsent.iterator().next();
            Partition partition = entry.replica.partition();
            Group group = new Group(partition.resourceId(), entry.condition, (nowNs - entry.sinceNs) / SECOND_NS);
            ReplicaUpdate.Builder same =
                    groups.computeIfAbsent(group, StatusReports::encode).addPartitions(partition.number());
            bytes += same.getPartitionsCount() == 1 ? same.build().getSerializedSize() : 0;
            entry.isKnown = entry.condition != null;
            unsent.remove(entry);
            forgetIfSteady(entry);
        }
        groups.values().forEach(update::addReplicas);
        hasBacklog = !unsent.isEmpty();
        return !hasBacklog;
    }

    /** True if the last update was full. Other changes wait for the next regular heartbeat. */
    boolean hasBacklog() {
        return hasBacklog;
    }

    private static ReplicaUpdate.Builder encode(Group group) {
        ReplicaUpdate.Builder update = ReplicaUpdate.newBuilder().setResourceId(group.resourceId());
        ReplicaCondition condition = group.condition();
        return condition == null
                ? update
                : update.setState(condition.state())
                        .setAgeSeconds(group.ageSeconds())
                        .setError(condition.error())
                        .setLacksCopy(condition.lacksCopy());
    }
}
