package io.muster.testkit.sim.nemesis;

import io.muster.testkit.sim.world.EventQueue;
import java.util.SplittableRandom;

/**
 * Schedules the faults of a round. Later actions of a fault, such as its end, run only while the round lasts, because
 * the end of the round repairs everything at once. Not thread-safe.
 */
final class FaultRound {
    private static final long MS = 1_000_000;

    private final EventQueue queue;
    private final SplittableRandom random;
    private long number;
    private boolean permanent;

    FaultRound(EventQueue queue, SplittableRandom random) {
        this.queue = queue;
        this.random = random;
    }

    /** Starts a new round; pending actions of the last one are dropped. */
    void next() {
        number++;
    }

    /** From now on, {@link #repairWithin} repairs nothing. */
    void makePermanent() {
        permanent = true;
    }

    /** Schedules a repair that would need a person. */
    void repairWithin(long maxMs, Runnable repair) {
        if (!permanent) {
            within(maxMs, repair);
        }
    }

    /** Runs an action at a random moment within this time. */
    void within(long maxMs, Runnable action) {
        after(random.nextLong(maxMs * MS), action);
    }

    void after(long delayNs, Runnable action) {
        long mine = number;
        queue.after(delayNs, () -> {
            if (mine == number) {
                action.run();
            }
        });
    }
}
