package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;

import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/** {@code lead} opens a store, guarded actions write to it, and {@code release} closes it without waiting for them. */
final class ClosingStore extends Application {
    private static final long REQUEST_MS = 100;

    private final int writers;
    private final long actionMs;
    private final long pauseMs;

    private ClosingStore(String name, ResourceSpec spec, int writers, long actionMs, long pauseMs) {
        super(name, spec);
        this.writers = writers;
        this.actionMs = actionMs;
        this.pauseMs = pauseMs;
    }

    /** Its requests overlap without a gap. */
    static Application forRequests() {
        return new ClosingStore("closes-store", ResourceSpec.of(12, 2), 2, REQUEST_MS, 0);
    }

    /** Its jobs take just under a second. */
    static Application forJobs() {
        return new ClosingStore("closes-job-store", ResourceSpec.of(4, 1), 1, 800, 50);
    }

    @Override
    Workload startOn(Node node) {
        return workload(ownership -> {
            ledger.led(ownership);
            AtomicBoolean isClosed = new AtomicBoolean();
            Node.Step write = () -> {
                work(actionMs);
                if (isClosed.get()) {
                    ledger.suffered(Measure.RELEASED_UNDER_ACTIONS, "a write of " + ownership + " met a closed store");
                }
            };
            Node.Step request = () -> ledger.guarded(ownership, write);
            IntStream.range(0, writers).forEach(i -> node.repeat(i * actionMs / writers, pauseMs, request));
            return () -> isClosed.set(true);
        });
    }

    @Override
    boolean hasOnlyShortActions() {
        return actionMs <= REQUEST_MS;
    }
}
