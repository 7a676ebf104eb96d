package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;

import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** A singleton that often looks whether today's run is recorded, and otherwise runs and records it. A day has two seconds. */
final class DailyJob extends Application {
    private static final Duration DAY = Duration.ofSeconds(2);

    private final Set<Long> started = ConcurrentHashMap.newKeySet();
    private final Set<Long> finished = ConcurrentHashMap.newKeySet();

    DailyJob() {
        super("daily-job", ResourceSpec.of(1, 1));
    }

    @Override
    Workload startOn(Node node) {
        ScheduledExecutorService scheduler = node.own(Executors.newSingleThreadScheduledExecutor());
        return recorded(Workloads.periodic(scheduler, Duration.ofMillis(200), this::runOncePerDay));
    }

    private void runOncePerDay(Ownership ownership) throws Exception {
        long today = System.nanoTime() / DAY.toNanos();
        if (!finished.contains(today)) {
            ledger.guarded(ownership, () -> {
                if (!started.add(today)) {
                    ledger.suffered(Measure.REPEATED_WORK, ownership + " repeats the run of a day");
                }
                work(600);
                finished.add(today);
            });
        }
    }
}
