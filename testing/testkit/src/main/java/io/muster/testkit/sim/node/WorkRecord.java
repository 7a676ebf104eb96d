package io.muster.testkit.sim.node;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.port.Callback;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What the application of one process has shown of its version, independently of its rollout gate. Not thread-safe. */
public final class WorkRecord {
    /** No timeout of a call is shorter. */
    private static final long TIMEOUT_MIN_NS = 1_000_000_000L;

    private record Running(String resource, long sinceNs) {}

    private final LongSupplier clock;
    private final Map<Long, Running> calls = new HashMap<>();
    private final Map<Ownership, Long> leadingSinceNs = new HashMap<>();
    /** By name, because the calls for a deleted resource delay those for its successor. */
    private final Set<String> troubled = new HashSet<>();

    private long longestLeadershipNs;
    private @Nullable Long startedNs;

    /** @param clock that of the agent */
    WorkRecord(LongSupplier clock) {
        this.clock = clock;
    }

    void started() {
        startedNs = clock.getAsLong();
    }

    /** True if the process is at least that old. */
    public boolean hasRunFor(long ns) {
        return age(startedNs) >= ns;
    }

    void called(Callback call) {
        calls.put(call.id(), new Running(call.partition().resource(), clock.getAsLong()));
        if (call instanceof Callback.Release release) {
            longestLeadershipNs = Math.max(longestLeadershipNs, age(leadingSinceNs.remove(release.ownership())));
        }
    }

    void returned(Callback call, boolean hasThrown) {
        if (isLate(Objects.requireNonNull(calls.remove(call.id()))) || hasThrown) {
            failed(call.partition());
        }
        if (call instanceof Callback.Lead lead && !hasThrown) {
            leadingSinceNs.put(lead.ownership(), clock.getAsLong());
        }
    }

    /** The application has declared a failure, or a job has thrown. */
    void failed(Partition partition) {
        troubled.add(partition.resource());
    }

    private boolean isLate(Running call) {
        return age(call.sinceNs()) >= TIMEOUT_MIN_NS;
    }

    private long age(@Nullable Long sinceNs) {
        return sinceNs == null ? 0 : clock.getAsLong() - sinceNs;
    }

    /** True if {@code release} was not called for that long after some {@code lead} had returned. */
    public boolean hasLedFor(long ns) {
        return longestLeadershipNs >= ns || leadingSinceNs.values().stream().anyMatch(since -> age(since) >= ns);
    }

    /** False if nothing has thrown, been given up or taken long enough to miss a timeout. */
    public boolean mayHaveFailed() {
        return !troubled.isEmpty() || calls.values().stream().anyMatch(this::isLate);
    }

    /** The same for one resource. */
    boolean mayHaveFailed(String resource) {
        return troubled.contains(resource)
                || calls.values().stream().anyMatch(call -> call.resource().equals(resource) && isLate(call));
    }
}
