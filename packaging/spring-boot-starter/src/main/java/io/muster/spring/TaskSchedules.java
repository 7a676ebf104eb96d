package io.muster.spring;

import io.muster.Workloads.Run;
import io.muster.Workloads.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** Spring's three kinds of schedule, as functions of the last run. Missed times become one run. Stateless. */
final class TaskSchedules {
    private TaskSchedules() {}

    /**
     * As on one node, a tick during a run is skipped. A late run skips only the ticks that it would have skipped on time, or a failover would
     * cost the next tick too.
     */
    static Schedule cron(List<Trigger> triggers) {
        return last -> {
            Instant after = latest(last.start(), last.due().plus(Duration.between(last.start(), last.end())));
            return triggers.stream()
                    .map(trigger -> trigger.nextExecution(new SimpleTriggerContext(after, after, after)))
                    .filter(Objects::nonNull)
                    .min(Comparator.naturalOrder())
                    .orElse(null);
        };
    }

    /** @param earliest the end of this process's initial delay */
    static Schedule fixedDelay(Duration delay, Instant earliest) {
        return new Interval(earliest) {
            @Override
            Instant after(Run last) {
                return last.end().plus(delay);
            }
        };
    }

    /** @param earliest the end of this process's initial delay */
    static Schedule fixedRate(Duration period, Instant earliest) {
        return new Interval(earliest) {
            @Override
            Instant after(Run last) {
                long missed = Duration.between(last.due(), last.start()).dividedBy(period);
                return last.due().plus(period.multipliedBy(missed + 1));
            }
        };
    }

    private abstract static class Interval implements Schedule {
        private final Instant earliest;

        Interval(Instant earliest) {
            this.earliest = earliest;
        }

        abstract Instant after(Run last);

        @Override
        public Instant first(Instant since) {
            return latest(since, earliest);
        }

        @Override
        public Instant next(Run last) {
            return latest(after(last), earliest);
        }
    }

    private static Instant latest(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }
}
