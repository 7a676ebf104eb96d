package io.muster.it.faults;

import io.muster.it.history.FaultPeriod;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Detects when the test process does not run, as on a suspended virtual machine. It observes no commits then, so that time is no evidence
 * against the quorum. One thread calls {@link #tick}; any may read.
 */
final class Stalls {
    /** Far above the scheduling delay of a busy machine, which must not excuse a gap. */
    private static final Duration THRESHOLD = Duration.ofSeconds(2);

    private final Set<Integer> voters;
    private final List<FaultPeriod> periods = new CopyOnWriteArrayList<>();
    private long lastTickNanos;

    Stalls(Set<Integer> voters, long nowNanos) {
        this.voters = voters;
        this.lastTickNanos = nowNanos;
    }

    /** To be called several times a second by a thread that never waits for a node. */
    void tick(long nowNanos) {
        if (nowNanos - lastTickNanos > THRESHOLD.toNanos()) {
            periods.add(new FaultPeriod("stall of the test process", lastTickNanos, nowNanos, voters, Set.of()));
        }
        lastTickNanos = nowNanos;
    }

    /** Each stall as a fault of all voters. */
    List<FaultPeriod> periods() {
        return List.copyOf(periods);
    }
}
