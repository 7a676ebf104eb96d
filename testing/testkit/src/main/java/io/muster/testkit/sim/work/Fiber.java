package io.muster.testkit.sim.work;

import io.muster.logging.SafeLogger;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Blocking code in virtual time. It has a thread of its own, which runs only while the simulator's thread waits for it, so a seed repeats
 * exactly. Not thread-safe otherwise.
 */
final class Fiber {

    private final Semaphore fibersTurn = new Semaphore(0);
    private final Semaphore simulatorsTurn = new Semaphore(0);
    private boolean isAborted;
    private boolean hasEnded;
    private @Nullable Throwable failure;

    /** Runs {@code code} until it suspends or returns. */
    void start(Runnable code) {
        Thread.ofVirtual().name("muster-simulated-job").start(() -> {
            try {
                SafeLogger.quietly(code);
            } catch (Throwable e) {
                failure = e;
            } finally {
                hasEnded = true;
                simulatorsTurn.release();
            }
        });
        await();
    }

    /** On the fiber: lets the simulation go on until {@link #resume}. An interrupt stays set. Returns false if the code is to end. */
    boolean suspend() {
        if (!isAborted) {
            simulatorsTurn.release();
            fibersTurn.acquireUninterruptibly();
        }
        return !isAborted;
    }

    void resume() {
        if (!hasEnded) {
            fibersTurn.release();
            await();
        }
    }

    /** For a fiber whose process or simulation has ended. */
    void abort() {
        isAborted = true;
        resume();
    }

    private void await() {
        simulatorsTurn.acquireUninterruptibly();
        if (failure != null && !isAborted) {
            throw new AssertionError("a simulated job has failed: " + failure, failure);
        }
    }
}
