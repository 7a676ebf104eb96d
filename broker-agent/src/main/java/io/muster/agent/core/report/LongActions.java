package io.muster.agent.core.report;

import io.muster.agent.Partition;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.rpc.v1.Heartbeat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Reports the partitions with a guarded action that has run for longer than the cluster's release timeout, so that balancing prefers
 * others. An action is reported until it ends, even if its ownership is closed, because the partition may return to this broker.
 * Only ownerships with recent actions are sampled. Not thread-safe, except for {@link #add} and {@link #oldestNs}.
 */
public final class LongActions {
    private static final long INTERVAL_NS = 250_000_000L;
    private static final int MAX_REPORTED = 1_000;

    private record Busy(Partition partition, long ageNs) {}

    private final Queue<OwnershipHandle> watched = new ConcurrentLinkedQueue<>();
    /** In the order of their resources, as in a heartbeat. */
    private List<Busy> busy = List.of();

    private long nextNs = Long.MIN_VALUE;
    private volatile long oldestNs;

    public void add(OwnershipHandle ownership) {
        watched.add(ownership);
    }

    /** The age of the oldest running action at the last sample. */
    public long oldestNs() {
        return oldestNs;
    }

    public void sampleIfDue(Duration releaseTime, long nowNs) {
        if (nowNs < nextNs) {
            return;
        }
        nextNs = nowNs + INTERVAL_NS;
        List<Busy> found = new ArrayList<>();
        long oldest = 0;
        for (int left = watched.size(); left > 0; left--) {
            OwnershipHandle ownership = watched.remove();
            ownership.actions().sample(nowNs);
            long ageNs = ownership.actions().ageNs(nowNs);
            oldest = Math.max(oldest, ageNs);
            if (ageNs >= releaseTime.toNanos()) {
                found.add(new Busy(ownership.partition(), ageNs));
            }
            if (!ownership.unwatchIfIdle()) {
                watched.add(ownership);
            }
        }
        oldestNs = oldest;
        busy = found.stream()
                .sorted(Comparator.comparingLong(Busy::ageNs).reversed())
                .limit(MAX_REPORTED)
                .sorted(Comparator.comparingLong(each -> each.partition().resourceId()))
                .toList();
    }

    public void fill(Heartbeat.Builder heartbeat) {
        if (!busy.isEmpty()) {
            Reports.refs(busy.stream().map(Busy::partition).toList(), heartbeat::addLongActions);
            busy.forEach(each -> heartbeat.addLongActionAgesMs(each.ageNs() / 1_000_000));
        }
    }
}
