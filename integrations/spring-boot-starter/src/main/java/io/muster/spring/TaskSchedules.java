package io.muster.spring;

import io.muster.Workloads.Run;
import io.muster.Workloads.Schedule;
import io.muster.agent.work.ScheduleKind;
import io.muster.text.Lengths;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.util.StringUtils;

/** Spring's three kinds of schedule, as functions of the last run. Missed times become one run. Stateless. */
final class TaskSchedules {
    private TaskSchedules() {}

    /** @param zone empty for the default one */
    record Expression(String text, String zone) {
        @Nullable
        Instant tickAfter(Instant time, ZoneId defaultZone) {
            ZoneId used = zone.isEmpty()
                    ? defaultZone
                    : StringUtils.parseTimeZoneString(zone).toZoneId();
            return new CronTrigger(text, used).nextExecution(new SimpleTriggerContext(time, time, time));
        }

        String describe() {
            return zone.isEmpty() ? text : text + " (" + zone + ")";
        }
    }

    static Schedule cron(List<Expression> expressions) {
        return new Cron(expressions);
    }

    private record Cron(List<Expression> expressions) implements Schedule, ScheduleKind.Cron {
        @Override
        public String describe() {
            return expressions.stream().map(Expression::describe).collect(Collectors.joining("; ", "cron ", ""));
        }

        @Override
        public boolean lacksZone() {
            return expressions.stream().anyMatch(expression -> expression.zone().isEmpty());
        }

        @Override
        public @Nullable Instant next(Run last) {
            return next(last.due(), last.start(), last.end(), ZoneId.systemDefault());
        }

        /**
         * As on one node, a tick during a run is skipped. A late run skips only the ticks that it would have skipped on time, or a failover
         * would cost the next tick too.
         */
        @Override
        public @Nullable Instant next(Instant due, Instant start, Instant end, ZoneId defaultZone) {
            Instant after = latest(start, due.plus(Duration.between(start, end)));
            return expressions.stream()
                    .map(expression -> expression.tickAfter(after, defaultZone))
                    .filter(Objects::nonNull)
                    .min(Comparator.naturalOrder())
                    .orElse(null);
        }
    }

    /** The end of an initial delay that begins now. It moves with a step of the wall clock. */
    static Supplier<Instant> endOf(Duration initialDelay) {
        long startNs = System.nanoTime();
        return initialDelay.isZero()
                ? () -> Instant.MIN
                : () -> Instant.now().minusNanos(System.nanoTime() - startNs).plus(initialDelay);
    }

    /** @param earliest the end of this process's initial delay */
    static Schedule fixedDelay(Duration delay, Supplier<Instant> earliest) {
        return new Interval("fixed delay " + Lengths.compact(delay), earliest) {
            @Override
            Instant after(Run last) {
                return last.end().plus(delay);
            }
        };
    }

    /** @param earliest the end of this process's initial delay */
    static Schedule fixedRate(Duration period, Supplier<Instant> earliest) {
        return new Interval("fixed rate " + Lengths.compact(period), earliest) {
            @Override
            Instant after(Run last) {
                long missed = Duration.between(last.due(), last.start()).dividedBy(period);
                return last.due().plus(period.multipliedBy(missed + 1));
            }
        };
    }

    private abstract static class Interval implements Schedule, ScheduleKind.Interval {
        private final String text;
        private final Supplier<Instant> earliest;

        Interval(String text, Supplier<Instant> earliest) {
            this.text = text;
            this.earliest = earliest;
        }

        abstract Instant after(Run last);

        @Override
        public String describe() {
            return text;
        }

        @Override
        public Instant first(Instant since) {
            return latest(since, earliest.get());
        }

        @Override
        public Instant next(Run last) {
            return latest(after(last), earliest.get());
        }
    }

    private static Instant latest(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }
}
