package io.muster.agent.core.report;

import io.muster.agent.core.port.PreparationHandle;
import io.muster.rpc.v1.Heartbeat;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Adds the progress of running calls of {@code prepare} to a heartbeat, once a second. Not thread-safe, but for {@link #add}. */
final class ProgressReports {
    private static final long INTERVAL_NS = 1_000_000_000L;
    private static final int MAX_PER_HEARTBEAT = 1_000;

    private final Queue<PreparationHandle> reporting = new ConcurrentLinkedQueue<>();
    private long nextNs = Long.MIN_VALUE;

    /** The application has reported progress for the first time. Any thread may call this. */
    void add(PreparationHandle preparation) {
        reporting.add(preparation);
    }

    void fill(Heartbeat.Builder heartbeat, long nowNs) {
        if (nowNs >= nextNs && !reporting.isEmpty()) {
            nextNs = nowNs + INTERVAL_NS;
            reporting.removeIf(PreparationHandle::hasEnded);
            reporting.stream().limit(MAX_PER_HEARTBEAT).forEach(each -> heartbeat.addPreparing(each.progress()));
        }
    }
}
