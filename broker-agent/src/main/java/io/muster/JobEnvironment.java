package io.muster;

import io.muster.task.Threads;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The clocks of a periodic job, and the threads that interrupt its runs. The simulator replaces them.
 *
 * @param nanoClock monotonic nanoseconds
 */
record JobEnvironment(InstantSource clock, LongSupplier nanoClock, Executor interrupts) {
    static final JobEnvironment SYSTEM = new JobEnvironment(
            InstantSource.system(), System::nanoTime, task -> Threads.startOrRun("muster-interrupt", true, task));
}
