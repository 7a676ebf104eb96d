package io.muster.agent.core.port;

import java.util.concurrent.atomic.AtomicReference;

/**
 * The load reports of one ownership. Each value counts for the time until the next, so the rate of reports does not matter. Thread-safe and
 * lock-free, so that reporting never delays the agent.
 */
final class ReportedLoad {
    /** {@code mean} covers the {@code spanNs} before {@code endNs}, and {@code newest} holds from then on. */
    private record Window(double mean, long spanNs, long endNs, double newest) {
        static Window from(double load, long nowNs) {
            return new Window(load, 0, nowNs, load);
        }

        Window with(double load, long nowNs) {
            long heldNs = nowNs - endNs;
            if (heldNs <= 0) { // another thread may have read the clock later
                return new Window(spanNs == 0 ? load : mean, spanNs, endNs, load);
            }
            // Not a sum of products, which could overflow, and would round a constant load.
            double share = (double) heldNs / (spanNs + heldNs);
            return new Window(mean + share * (newest - mean), spanNs + heldNs, nowNs, load);
        }
    }

    private final AtomicReference<Window> window;

    ReportedLoad(double first, long nowNs) {
        window = new AtomicReference<>(Window.from(first, nowNs));
    }

    void report(double load, long nowNs) {
        window.updateAndGet(old -> old.with(load, nowNs));
    }

    /** The mean since the last call, or since the first report. */
    double takeMean(long nowNs) {
        Window taken = window.getAndUpdate(old -> Window.from(old.newest(), nowNs));
        return taken.with(taken.newest(), nowNs).mean();
    }
}
