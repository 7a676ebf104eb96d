package io.muster.testkit.sim.node;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What the application of one process has shown of its version, independently of its rollout gate. Not thread-safe. */
public final class WorkRecord {
    /** No timeout of a call is shorter. */
    private static final long TIMEOUT_MIN_NS = 1_000_000_000L;

    private final LongSupplier clock;
    private final Map<Long, Long> callsSinceNs = new HashMap<>();
    private final Map<Ownership, Long> leadingSinceNs = new HashMap<>();
    private long longestLeadershipNs;
    private @Nullable Long startedNs;
    private boolean mayHaveFailed;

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
        callsSinceNs.put(call.id(), clock.getAsLong());
        if (call.kind() == CallbackKind.RELEASE) {
            longestLeadershipNs = Math.max(longestLeadershipNs, age(leadingSinceNs.remove(call.ownership())));
        }
    }

    void returned(Callback call, boolean hasThrown) {
        mayHaveFailed |= age(callsSinceNs.remove(call.id())) >= TIMEOUT_MIN_NS || hasThrown;
        if (call.kind() == CallbackKind.LEAD && !hasThrown) {
            leadingSinceNs.put(call.ownership(), clock.getAsLong());
        }
    }

    /** The application has declared a failure, or a job has thrown. */
    void failed() {
        mayHaveFailed = true;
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
        return mayHaveFailed || callsSinceNs.values().stream().anyMatch(since -> age(since) >= TIMEOUT_MIN_NS);
    }
}
