package io.muster.agent.core.port;

import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.broker.BrokerLimits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The open entries of this process, their limits, and the entry that gets the calls for each partition. Thread-safe; the agent's thread takes
 * no lock here.
 */
public final class ElectionEntries {
    /** Each entry costs up to four log entries, so this keeps short-lived locks out of the metadata log. */
    public static final int PER_MINUTE_MAX = 600;

    private static final long MINUTE_NS = Duration.ofMinutes(1).toNanos();

    private final Map<String, ElectionEntry> open = new ConcurrentSkipListMap<>();
    private final Map<Partition, ElectionEntry> attached = new ConcurrentHashMap<>();
    private final Deque<Long> recentNs = new ArrayDeque<>();
    private long lastId;
    private volatile boolean hasEnded;

    /**
     * A new entry, which the caller passes to the agent. It has already left if the agent has ended.
     *
     * @throws IllegalStateException if the name has an open entry
     * @throws MusterException OVERLOADED beyond the limits
     */
    public synchronized ElectionEntry open(String name, Workload workload, long nowNs) {
        if (open.containsKey(name)) {
            throw new IllegalStateException(
                    "This member has already entered the election " + name + "; close that candidacy first.");
        }
        while (!recentNs.isEmpty() && nowNs - recentNs.getFirst() >= MINUTE_NS) {
            recentNs.removeFirst();
        }
        if (open.size() >= BrokerLimits.ENTRIES_MAX) {
            throw beyondLimit(name, "takes part in " + BrokerLimits.ENTRIES_MAX + " elections");
        }
        if (recentNs.size() >= PER_MINUTE_MAX) {
            throw beyondLimit(name, "has entered " + PER_MINUTE_MAX + " times in the last minute");
        }
        recentNs.addLast(nowNs);
        ElectionEntry entry = new ElectionEntry(name, ++lastId, workload);
        open.put(name, entry);
        if (hasEnded) {
            close(entry);
        }
        return entry;
    }

    private static MusterException beyondLimit(String name, String use) {
        return new MusterException(
                ErrorCode.OVERLOADED,
                "Cannot enter the election " + name + ": this member " + use
                        + ", which is the limit. An election suits a long-lived role. For a lock on each key, route"
                        + " the keys to the partitions of a resource.");
    }

    /** Frees the name and wakes the waiting threads. Idempotent. */
    public void close(ElectionEntry entry) {
        open.remove(entry.name(), entry);
        entry.leave();
    }

    /** The agent has ended. */
    public void end() {
        hasEnded = true;
        open.values().forEach(this::close);
    }

    /** By name. */
    public List<ElectionEntry> open() {
        return List.copyOf(open.values());
    }

    public void attach(Partition partition, ElectionEntry entry) {
        attached.put(partition, entry);
    }

    public void detach(Partition partition) {
        attached.remove(partition);
    }

    /** The entry that gets the calls for the partition; null if the member's own workload does. */
    public @Nullable ElectionEntry of(Partition partition) {
        return attached.isEmpty() ? null : attached.get(partition);
    }
}
