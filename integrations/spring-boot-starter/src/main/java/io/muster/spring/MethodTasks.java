package io.muster.spring;

import io.micrometer.observation.ObservationRegistry;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.config.TriggerTask;
import org.springframework.util.StringValueResolver;

/**
 * The tasks of one scheduled method. Spring's own processor reads the annotations a second time, because the application's tasks do not say
 * which bean they belong to. Not thread-safe.
 */
final class MethodTasks {
    /** A shorter interval is not worth a log entry for each run. */
    private static final Duration STORED_INTERVAL_MIN = Duration.ofSeconds(10);

    /** It has no scheduler, so it runs nothing. */
    private final ScheduledTaskRegistrar registrar = new ScheduledTaskRegistrar();

    private final List<Task> tasks;
    private final List<TaskSchedules.Expression> crons;

    /** @throws IllegalStateException if the schedule is not supported */
    MethodTasks(ScheduledMethod method, Object bean, StringValueResolver values) {
        Parser parser = new Parser(registrar);
        parser.setEmbeddedValueResolver(values);
        method.annotations().forEach(annotation -> parser.read(annotation, method.method(), bean));
        tasks = parser.getScheduledTasks().stream().map(ScheduledTask::getTask).toList();
        crons = method.annotations().stream()
                .map(annotation -> new TaskSchedules.Expression(
                        resolve(annotation.cron(), values), resolve(annotation.zone(), values)))
                .filter(cron -> !cron.text().isEmpty() && !cron.text().equals(Scheduled.CRON_DISABLED))
                .toList();
        for (Task task : tasks) {
            boolean isInterval = tasks.size() == 1
                    && task instanceof IntervalTask interval
                    && !interval.getIntervalDuration().isZero()
                    && !interval.getIntervalDuration().isNegative();
            if (!isInterval && !(task instanceof TriggerTask)) {
                throw method.unsupported(
                        "it does not repeat. Give it a cron expression, or a positive fixed delay or rate");
            }
        }
    }

    private static String resolve(String attribute, StringValueResolver values) {
        return Objects.requireNonNullElse(values.resolveStringValue(attribute), "")
                .strip();
    }

    private static final class Parser extends ScheduledAnnotationBeanPostProcessor {
        Parser(ScheduledTaskRegistrar registrar) {
            super(registrar);
        }

        void read(Scheduled annotation, Method method, Object bean) {
            processScheduled(annotation, method, bean);
        }
    }

    List<Task> tasks() {
        return tasks;
    }

    /** The initial delay begins now. The method must not be disabled. */
    Workload workload(ScheduledExecutorService threads, @Nullable ObservationRegistry observations) {
        registrar.setObservationRegistry(observations);
        if (tasks.get(0) instanceof IntervalTask task) {
            Duration interval = task.getIntervalDuration();
            Supplier<Instant> earliest = TaskSchedules.endOf(task.getInitialDelayDuration());
            Workloads.Schedule schedule = task instanceof FixedRateTask
                    ? TaskSchedules.fixedRate(interval, earliest)
                    : TaskSchedules.fixedDelay(interval, earliest);
            return interval.compareTo(STORED_INTERVAL_MIN) < 0
                    ? Workloads.periodic(threads, schedule, this::run)
                    : Workloads.periodicWithCheckpoint(threads, schedule, this::run);
        }
        return Workloads.periodicWithCheckpoint(threads, TaskSchedules.cron(crons), this::run);
    }

    private void run(Ownership ownership) throws Exception {
        try {
            ScheduledRun.runAs(ownership, tasks.get(0).getRunnable());
        } catch (UndeclaredThrowableException e) { // it has no message for the cluster's health
            throw e.getCause() instanceof Exception checked ? checked : e;
        }
    }
}
