package io.muster.agent.work;

import io.muster.agent.core.PreparationHandle;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The calls of {@code prepareAsync} that have returned and whose stage has not completed. Thread-safe. */
final class PendingStages {
    private static final long RECOUNT_NS = 1_000_000_000L;

    /** The progress that was seen first at {@code sinceNs}. */
    private record Seen(long done, long sinceNs) {}

    private final Map<PreparationHandle, Seen> pending = new HashMap<>();
    private long nextCountNs = Long.MIN_VALUE;
    private int count;

    synchronized void add(PreparationHandle preparation, CompletableFuture<?> stage, long nowNs) {
        pending.put(preparation, new Seen(preparation.done(), nowNs));
        var unused = stage.thenRun(() -> remove(preparation));
    }

    private synchronized void remove(PreparationHandle preparation) {
        pending.remove(preparation);
    }

    /** How many have made no progress for {@code ns}; counted at most once a second. */
    synchronized int withoutProgress(long ns, long nowNs) {
        if (nowNs >= nextCountNs) {
            nextCountNs = nowNs + RECOUNT_NS;
            pending.replaceAll((call, seen) -> call.done() == seen.done() ? seen : new Seen(call.done(), nowNs));
            count = (int) pending.values().stream()
                    .filter(seen -> nowNs - seen.sinceNs() > ns)
                    .count();
        }
        return count;
    }
}
