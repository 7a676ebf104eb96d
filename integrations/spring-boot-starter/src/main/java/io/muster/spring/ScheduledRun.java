package io.muster.spring;

import io.muster.agent.Ownership;
import java.util.concurrent.Callable;

/**
 * The run of a {@code @Scheduled(scheduler = "muster")} method, for a method that must not act after another node has taken over:
 *
 * <pre>{@code
 * ScheduledRun run = ScheduledRun.current();
 * for (Invoice invoice : due) {
 *     run.guard(() -> store.markSent(invoice, run.epoch()));
 * }
 * }</pre>
 *
 * <p>It cannot save a checkpoint, because that holds the job's last run. Thread-safe, so the method may pass it to other threads.
 *
 * <p>The application fails to start, with the reason, if:
 *
 * <ul>
 *   <li>the method is asynchronous, reactive or suspending, or has only an initial delay;
 *   <li>it has several schedules, and one is not a cron expression;
 *   <li>its bean is not a singleton, or is declared with a type that lacks the method;
 *   <li>it is the application's only work, and is not visible during auto-configuration: its bean comes after
 *       {@code MusterAutoConfiguration}, or its {@code scheduler} needs a bean or a placeholder configurer;
 *   <li>a {@code SchedulingConfigurer}, or a subclass of Spring's annotation processor, replaces its task;
 *   <li>the application defines its own {@code Muster} bean.
 * </ul>
 *
 * <p>Such methods do not run with {@code muster.enabled=false} or in a test slice. The error handler and the task decorator of the
 * application's scheduler do not apply to them, and the actuator lists them without their last and next run. A job takes
 * {@code shutdown.timeout.ms} as its release timeout when it is created; after a change, run {@code muster resources alter --release-timeout}.
 *
 * @since 0.6.0
 */
public final class ScheduledRun {
    private static final ThreadLocal<ScheduledRun> CURRENT = new ThreadLocal<>();

    private final Ownership ownership;

    private ScheduledRun(Ownership ownership) {
        this.ownership = ownership;
    }

    /**
     * The run on this thread.
     *
     * @throws IllegalStateException if Muster's scheduler has not called the method
     */
    public static ScheduledRun current() {
        ScheduledRun run = CURRENT.get();
        if (run == null) {
            throw new IllegalStateException(
                    "This thread runs no @Scheduled method with scheduler = \"muster\". Call ScheduledRun.current() in that method, and pass"
                            + " the result to other threads. In a test, call the method through ScheduledRun.runAs.");
        }
        return run;
    }

    /** Calls {@code method} as a run under this ownership. A unit test passes a {@code FakeOwnership} of the testkit. */
    public static void runAs(Ownership ownership, Runnable method) {
        ScheduledRun outer = CURRENT.get();
        CURRENT.set(new ScheduledRun(ownership));
        try {
            method.run();
        } finally {
            if (outer == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(outer);
            }
        }
    }

    /** The fencing token; see {@link Ownership#epoch}. All runs of one owner have the same. */
    public long epoch() {
        return ownership.epoch();
    }

    /**
     * Runs one step if this node still owns the job; see {@link Ownership#guard}.
     *
     * @throws io.muster.agent.NotOwnerException if it does not, or is handing the job over. However the method then ends, the run is neither done nor a
     *     failure, and is repeated.
     */
    public <T> T guard(Callable<T> step) throws Exception {
        return ownership.guard(step);
    }
}
