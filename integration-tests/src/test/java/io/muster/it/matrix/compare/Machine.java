package io.muster.it.matrix.compare;

import io.muster.it.matrix.Experiment.Demand;
import java.util.concurrent.Semaphore;

/** Admits as many experiments side by side as the processors carry, in the order of their arrival. Thread-safe. */
final class Machine {
    private static final int SHARES = 8 * Math.max(2, Runtime.getRuntime().availableProcessors());

    private final Semaphore free = new Semaphore(SHARES, true);

    /** Clusters that start together would starve each other. */
    final Semaphore starting = new Semaphore(1, true);

    private static int shares(Demand demand) {
        return switch (demand) {
            case NONE -> 0;
            case LIGHT -> 1;
            case HEAVY -> 5;
            case ALL -> SHARES;
        };
    }

    void reserve(Demand demand) throws InterruptedException {
        free.acquire(shares(demand));
    }

    void release(Demand demand) {
        free.release(shares(demand));
    }
}
