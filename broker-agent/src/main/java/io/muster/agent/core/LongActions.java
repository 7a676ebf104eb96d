package io.muster.agent.core;

import io.muster.agent.Partition;
import io.muster.rpc.v1.Heartbeat;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Reports the partitions with a guarded action that has run for longer than the cluster's release timeout, so that balancing moves others
 * instead. An action is reported until it ends, even if its ownership is closed, because the partition may return to this broker.
 * Only ownerships with recent actions are checked, and guards read no additional clock. Not thread-safe, except for {@link #add}.
 */
final class LongActions {
    private static final long INTERVAL_NS = 250_000_000L;
    private static final int MAX_REPORTED = 1_000;

    /** @param sinceNs when its current generation of actions began; {@link Nanos#NEVER} before the first check */
    private record Watched(OwnershipHandle ownership, long sinceNs) {}

    private final Queue<Watched> watched = new ConcurrentLinkedQueue<>();
    private final Set<OwnershipHandle> busy = new LinkedHashSet<>();
    private long nextNs = Long.MIN_VALUE;

    /** Any thread may call this. */
    void add(OwnershipHandle ownership) {
        watched.add(new Watched(ownership, Nanos.NEVER));
    }

    void fill(Heartbeat.Builder heartbeat, Duration releaseTime, long nowNs) {
        if (nowNs >= nextNs) {
            nextNs = nowNs + INTERVAL_NS;
            for (int left = watched.size(); left > 0; left--) {
                check(watched.remove(), releaseTime.toNanos(), nowNs);
            }
        }
        if (!busy.isEmpty()) {
            List<Partition> partitions = busy.stream()
                    .limit(MAX_REPORTED)
                    .map(OwnershipHandle::partition)
                    .toList();
            Reports.refs(partitions, heartbeat::addLongActions);
        }
    }

    private void check(Watched entry, long limitNs, long nowNs) {
        OwnershipHandle ownership = entry.ownership();
        if (ownership.unwatchIfIdle()) {
            busy.remove(ownership);
        } else if (ownership.nextGeneration() || entry.sinceNs() == Nanos.NEVER) {
            busy.remove(ownership);
            watched.add(new Watched(ownership, nowNs));
        } else {
            if (nowNs - entry.sinceNs() >= limitNs) {
                busy.add(ownership);
                ownership.noteLongAction();
            }
            watched.add(entry);
        }
    }
}
