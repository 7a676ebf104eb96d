package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;

import io.muster.Muster;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** A declared singleton that runs for each second of the wall clock, as a scheduled method does for its ticks. A skipped tick is a lost write. */
final class CalendarJob extends Application {
    private final NavigableSet<Long> ticks = new ConcurrentSkipListSet<>();

    CalendarJob() {
        super("calendar-job", ResourceSpec.of(1, 1));
    }

    @Override
    void declareOn(Muster.Builder member, Node node, Map<String, Workload> workloads) {
        member.singleton(name, startOn(node));
    }

    @Override
    Workload startOn(Node node) {
        AtomicLong tick = new AtomicLong();
        Workloads.Schedule eachSecond = last -> {
            tick.set(last.due().getEpochSecond() + 1);
            return Instant.ofEpochSecond(tick.get());
        };
        return recorded(Workloads.periodicWithCheckpoint(
                node.own(Executors.newSingleThreadScheduledExecutor()),
                eachSecond,
                ownership -> run(ownership, tick.get())));
    }

    private void run(Ownership ownership, long tick) throws Exception {
        ledger.guarded(ownership, () -> {
            if (!ticks.add(tick)) {
                ledger.suffered(Measure.REPEATED_WORK, ownership + " repeats a tick");
            }
            work(300);
        });
    }

    @Override
    boolean canBeDeleted() {
        return false;
    }

    @Override
    long lostWrites() {
        return super.lostWrites() + (ticks.isEmpty() ? 0 : ticks.last() - ticks.first() + 1 - ticks.size());
    }
}
