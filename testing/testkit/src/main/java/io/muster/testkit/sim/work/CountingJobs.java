package io.muster.testkit.sim.work;

import io.muster.InternalBuilder;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.work.Boundary;
import io.muster.testkit.sim.world.SimProcess;
import io.muster.testkit.sim.world.VirtualScheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The periodic jobs of the generated application on one broker, on the product's own job code. Each run works through its items, and reacts
 * to the end of its ownership in one of the ways that applications do. Not thread-safe.
 */
final class CountingJobs {
    private static final int ITEMS = 3;
    private static final long ITEM_NS = 250 * BrokerWork.MS;
    private static final Duration PAUSE = Duration.ofSeconds(4);

    private enum Style {
        LETS_EXCEPTIONS_ESCAPE,
        CATCHES_REFUSALS,
        RESTORES_THE_INTERRUPT,
        POLLS_VALIDITY
    }

    private final WorkHost host;
    private final SimProcess process;
    private final SimCheckpoints checkpoints;
    private final JobRuns runs;
    private final GuardedActions actions;
    private final WorkBugs bugs;
    private final VirtualScheduler scheduler;
    private final Map<Partition, Job> jobs = new HashMap<>();
    private final Set<Fiber> fibers = new LinkedHashSet<>();

    CountingJobs(WorkHost host, SimWork work, GuardedActions actions, VirtualScheduler scheduler) {
        this.host = host;
        this.process = host.process();
        this.checkpoints = work.checkpoints();
        this.runs = checkpoints.jobRuns();
        this.actions = actions;
        this.bugs = work.bugs();
        this.scheduler = scheduler;
        process.on(SimProcess.Turn.KILLED, () -> List.copyOf(fibers).forEach(Fiber::abort));
    }

    void lead(Ownership ownership) {
        if (checkpoints.isEnabled() && JobRuns.hasJob(ownership.partition())) {
            Job job = jobs.computeIfAbsent(ownership.partition(), _ -> new Job());
            job.granted = ownership;
            call(() -> job.workload.lead(bugs.givenToJob(ownership)));
        }
    }

    void release(Ownership ownership) {
        Job job = jobs.get(ownership.partition());
        if (job != null) {
            call(() -> job.workload.release(ownership, Duration.ZERO));
        }
    }

    private static void call(Boundary.Call call) {
        try {
            call.make();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private final class Job {
        private final Workload workload = InternalBuilder.simulatedJob(
                scheduler.through(this::attempt),
                PAUSE,
                process::nowNs,
                interrupt -> process.after(0, interrupt),
                this::run);

        private @Nullable Ownership granted;
        private @Nullable Fiber fiber;

        /** No run begins while the log is to come to rest. */
        private void attempt(Runnable attempt) {
            if (fiber == null && checkpoints.isSteady() && GuardedActions.mayBegin(Objects.requireNonNull(granted))) {
                Fiber started = new Fiber();
                fiber = started;
                fibers.add(started);
                runs.fibers().add(started);
                started.start(() -> {
                    try {
                        attempt.run();
                    } finally {
                        fiber = null;
                        fibers.remove(started);
                        runs.fibers().remove(started);
                    }
                });
            }
        }

        private void run(Ownership ownership) throws Exception {
            Partition partition = ownership.partition();

            Style style =
                    Style.values()[(int) ((partition.resourceId() + partition.number()) / 5 % Style.values().length)];
            Runnable ends = actions.observe(Objects.requireNonNull(granted));
            int left = ITEMS;
            try {
                for (int item = 0; item < ITEMS && sleep(); item++) {
                    left -= doItem(ownership, style) ? 1 : 0;
                }
            } catch (InterruptedException e) {
                if (style == Style.LETS_EXCEPTIONS_ESCAPE) {
                    throw e;
                }
                Thread.currentThread().interrupt();
            } finally {
                runs.ended(partition, process.nowNs(), left);
                if (!process.isDead()) {
                    ends.run();
                }
            }
        }

        /** Returns false if the item was skipped. */
        private boolean doItem(Ownership ownership, Style style) throws Exception {
            // A run that skips items during a suspension, and then goes on, is done by the documented rule.
            while (style == Style.CATCHES_REFUSALS && ownership.isSuspended()) {
                if (!sleep()) {
                    return false;
                }
            }
            try {
                return switch (style) {
                    case RESTORES_THE_INTERRUPT -> true;
                    case POLLS_VALIDITY -> ownership.isValid();
                    case LETS_EXCEPTIONS_ESCAPE, CATCHES_REFUSALS -> ownership.guard(() -> true);
                };
            } catch (NotOwnerException e) {
                if (style == Style.LETS_EXCEPTIONS_ESCAPE) {
                    throw e;
                }
                return false;
            }
        }

        /** Returns false if the process has ended. */
        private boolean sleep() throws InterruptedException {
            Fiber own = Objects.requireNonNull(fiber);
            process.after(ITEM_NS, () -> host.input(own::resume));
            boolean goesOn = own.suspend();
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return goesOn;
        }
    }
}
