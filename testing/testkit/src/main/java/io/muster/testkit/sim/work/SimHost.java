package io.muster.testkit.sim.work;

import io.muster.Candidacy;
import io.muster.agent.Workload;
import io.muster.agent.core.base.LocalData;
import io.muster.routes.Routes;
import io.muster.testkit.sim.world.SimProcess;
import io.muster.testkit.sim.world.SimWorld;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The process in which an application runs. Its scheduled tasks die with it, and wait while it is paused.
 *
 * @param process the process
 * @param world what is around it
 * @param scheduler runs tasks in virtual time, one at a time, on the run's thread
 * @param routes who leads what, as a member sees it
 * @param nanoClock replaces {@link System#nanoTime} in the process; starts at any value and drifts slightly
 * @param data takes what the application finds on its disk; counts only while it starts
 * @param elections enters one
 */
public record SimHost(
        SimProcess process,
        SimWorld world,
        ScheduledExecutorService scheduler,
        Supplier<Routes> routes,
        LongSupplier nanoClock,
        Consumer<LocalData> data,
        BiFunction<String, Workload, Candidacy> elections) {}
