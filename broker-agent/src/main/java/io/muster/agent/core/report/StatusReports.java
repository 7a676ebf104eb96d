package io.muster.agent.core.report;

import io.muster.agent.Partition;
import io.muster.agent.core.lease.Standing;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicaCondition;
import io.muster.agent.core.replica.ReplicaStatus;
import io.muster.rpc.v1.ReplicaUpdate;
import io.muster.rpc.v1.StatusUpdate;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reports the replicas that are not steady, each once per change and session. Steady replicas cost neither memory nor traffic, and a state
 * that begins and ends between two heartbeats is not sent. Not thread-safe.
 *
 * <p>An update names the offset up to which the list is complete. A leader without an entry is serving if its leader epoch is below that offset.
 */
public final class StatusReports {
    private static final long SECOND_NS = 1_000_000_000L;
    /** No further group is added to an update beyond this; each may carry an error message. */
    private static final int GROUP_BYTES_MAX = 1 << 16;

    private record Group(long resourceId, @Nullable ReplicaCondition condition, long ageSeconds) {
        boolean is(long otherResourceId, @Nullable ReplicaCondition other, long otherAge) {
            return resourceId == otherResourceId && ageSeconds == otherAge && Objects.equals(condition, other);
        }
    }

    private final Deque<ReplicaStatus> entries = new ArrayDeque<>();
    private final Deque<ReplicaStatus> unsent = new ArrayDeque<>();
    private final LagReports lags = new LagReports();
    private long nextScanNs = Long.MIN_VALUE;
    private boolean hasBacklog;

    /** The replica has taken a step. */
    void update(LocalReplica replica, Standing standing, long nowNs) {
        lags.update(replica);
        ReplicaStatus entry = replica.status();
        if (entry == null) {
            if (ReplicaStatus.isSteady(replica, standing)) {
                return;
            }
            entry = new ReplicaStatus(replica);
            replica.status(entry);
            entries.add(entry);
        }
        refresh(entry, standing, nowNs);
    }

    private void refresh(ReplicaStatus entry, Standing standing, long nowNs) {
        if (entry.refresh(standing, nowNs)) {
            enqueue(entry);
        }
    }

    private void enqueue(ReplicaStatus entry) {
        if (entry.markUnsent()) {
            unsent.add(entry);
        }
    }

    /** A new session starts without any condition. */
    void repeatAll() {
        for (ReplicaStatus entry : entries) {
            entry.sessionBegins();
            enqueue(entry);
        }
    }

    /** Frees the entries of steady replicas, and checks a slice of the others for stuck calls. */
    private void scan(Standing standing, long nowNs) {
        int checked = 0;
        for (int left = entries.size(); left > 0 && checked < Reports.MAX_PER_HEARTBEAT; left--) {
            ReplicaStatus entry = entries.remove();
            if (entry.isNeedless()) {
                entry.replica().status(null);
            } else {
                checked++;
                refresh(entry, standing, nowNs);
                entries.add(entry);
            }
        }
    }

    /** Adds the unsent changes. Returns false if some did not fit. */
    public boolean fill(StatusUpdate.Builder update, Standing standing, long nowNs) {
        if (nowNs >= nextScanNs) {
            nextScanNs = nowNs + SECOND_NS;
            scan(standing, nowNs);
            lags.fill(update);
        }
        // Withdrawals go first: a partition may have left this broker and returned as another replica.
        takeGroups(nowNs).stream()
                .sorted(Comparator.comparing(ReplicaUpdate.Builder::hasState))
                .forEach(update::addReplicas);
        hasBacklog = !unsent.isEmpty();
        return !hasBacklog;
    }

    private Collection<ReplicaUpdate.Builder> takeGroups(long nowNs) {
        Map<Group, ReplicaUpdate.Builder> groups = new LinkedHashMap<>();
        Group group = null;
        ReplicaUpdate.Builder members = null;
        int bytes = 0;
        int count = 0;
        while (count < Reports.MAX_PER_HEARTBEAT && bytes < GROUP_BYTES_MAX && !unsent.isEmpty()) {
            ReplicaStatus entry = unsent.remove();
            if (!entry.markSent()) {
                continue;
            }
            Partition partition = entry.replica().partition();
            long age = (nowNs - entry.sinceNs()) / SECOND_NS;
            if (group == null || members == null || !group.is(partition.resourceId(), entry.condition(), age)) {
                group = new Group(partition.resourceId(), entry.condition(), age);
                members = groups.computeIfAbsent(group, StatusReports::encode);
                bytes += members.getPartitionsCount() == 0 ? members.build().getSerializedSize() : 0;
            }
            members.addPartitions(partition.number());
            count++;
        }
        return groups.values();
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
