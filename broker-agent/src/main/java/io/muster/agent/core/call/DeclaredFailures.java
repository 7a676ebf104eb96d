package io.muster.agent.core.call;

import io.muster.agent.Partition;
import io.muster.agent.core.base.Nanos;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The replica failures that the application has declared and the agent's thread has not handled yet, at most one per partition. Thread-safe. */
public final class DeclaredFailures {
    public record Failure(Partition partition, boolean dataLost, String reason) {}

    private final Map<Partition, Failure> pending = new LinkedHashMap<>();
    private volatile long sinceNs = Nanos.NEVER;

    public synchronized void add(Failure failure, long nowNs) {
        pending.merge(
                failure.partition(), failure, (first, next) -> next.dataLost() && !first.dataLost() ? next : first);
        sinceNs = Math.min(sinceNs, nowNs);
    }

    public synchronized boolean contains(Partition partition) {
        return pending.containsKey(partition);
    }

    public synchronized List<Failure> take() {
        List<Failure> all = List.copyOf(pending.values());
        pending.clear();
        sinceNs = Nanos.NEVER;
        return all;
    }

    /** When the oldest was declared; {@link Nanos#NEVER} if there is none. */
    public long sinceNs() {
        return sinceNs;
    }
}
