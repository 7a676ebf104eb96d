package io.muster.controller.liveness;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the result of a scan of all brokers for a moment, so that the number of scans does not grow with that of commands. Not thread-safe. */
final class RecentScan<T> {
    private static final long KEPT_NS = 15_000_000;

    private @Nullable T result;
    private long scannedNs;

    T get(long nowNs, Supplier<T> scan) {
        if (result == null || nowNs - scannedNs >= KEPT_NS) {
            result = scan.get();
            scannedNs = nowNs;
        }
        return result;
    }
}
