package io.muster.quorum.durability;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Makes each step of Raft atomic. Ratis checks a leader's entries under the division's monitor, and appends them after it has left that
 * monitor. A vote, an election or another leader's commit in between would rest on a log that is about to change.
 *
 * <p>So a voter takes entries, votes, starts an election and follows a new term only under this lock. Take it before the division's monitor.
 * The monitor cannot serve instead, because a step that deposes a leader waits for threads that need it. Thread-safe.
 */
final class StepLock {
    private final ReentrantLock lock = new ReentrantLock();

    void run(Runnable step) {
        lock.lock();
        try {
            step.run();
        } finally {
            lock.unlock();
        }
    }

    /** Returns false at once if another step is in progress. */
    boolean tryRun(BooleanSupplier step) {
        if (!lock.tryLock()) {
            return false;
        }
        try {
            return step.getAsBoolean();
        } finally {
            lock.unlock();
        }
    }

    boolean isHeld() {
        return lock.isHeldByCurrentThread();
    }
}
