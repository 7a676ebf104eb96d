package io.muster.agent.work;

import io.muster.agent.core.port.PreparationHandle;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The calls of {@code prepareAsync} that have returned and whose stage has not completed, and cancel actions that run. Thread-safe. */
final class PendingStages {
    private static final long RECOUNT_NS = 1_000_000_000L;

    /** The progress that was seen first at {@code sinceNs}. */
    private record Seen(PreparationHandle call, long done, long sinceNs) {}

    private final Map<CompletableFuture<?>, Seen> pending = new HashMap<>();
    private long nextCountNs = Long.MIN_VALUE;
    private int count;

    synchronized void add(PreparationHandle preparation, CompletableFuture<?> stage, long nowNs) {
        pending.put(stage, new Seen(preparation, preparation.done(), nowNs));
        var unused = stage.whenComplete((result, failure) -> remove(stage));
    }

    private synchronized void remove(CompletableFuture<?> stage) {
        pending.remove(stage);
    }

    /** How many have made no progress for {@code ns}; counted at most once a second. */
    synchronized int withoutProgress(long ns, long nowNs) {
        if (nowNs >= nextCountNs) {
            nextCountNs = nowNs + RECOUNT_NS;
            pending.replaceAll((stage, seen) -> seen.call().done() == seen.done()
                    ? seen
                    : new Seen(seen.call(), seen.call().done(), nowNs));
            count = (int) pending.values().stream()
                    .filter(seen -> nowNs - seen.sinceNs() > ns)
                    .count();
        }
        return count;
    }
}
