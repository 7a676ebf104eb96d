package io.muster.controller.runtime;

import io.muster.controller.loop.DecisionMaker;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Time and threads for a {@link ControllerRuntime}, given by a shell or by a simulation.
 *
 * @param nanoClock monotonic nanoseconds
 * @param wallClock milliseconds since 1970
 * @param loop runs what belongs to the decision loop, in order, never inside the caller's call
 * @param wakeLoop asks for {@link ControllerRuntime#poll} soon; from any thread
 * @param wakeLiveness asks for {@link ControllerRuntime#tick} soon; from any thread
 * @param maker evaluates commands
 */
public record Environment(
        LongSupplier nanoClock,
        LongSupplier wallClock,
        Executor loop,
        Runnable wakeLoop,
        Runnable wakeLiveness,
        DecisionMaker maker) {}
