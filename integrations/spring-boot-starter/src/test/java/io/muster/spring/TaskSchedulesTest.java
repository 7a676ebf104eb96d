package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Workloads.Run;
import io.muster.Workloads.Schedule;
import io.muster.agent.work.ScheduleKind;
import io.muster.spring.TaskSchedules.Expression;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

class TaskSchedulesTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private static Instant at(String time) {
        return Instant.parse("2030-01-01T" + time + ":00Z");
    }

    @ParameterizedTest
    @CsvSource({
        // due, start, end, then the next time of: cron, fixed rate, fixed delay
        "01:00, 01:00, 01:10, 02:00, 02:00, 02:10",
        "01:00, 01:00, 02:10, 03:00, 02:00, 03:10", // longer than its interval
        "01:00, 01:55, 02:05, 02:00, 02:00, 03:05", // late after a failover
        "01:00, 05:30, 05:40, 06:00, 06:00, 06:40" // after an outage
    })
    void hourlySchedulesContinueFromTheLastRun(
            String due, String start, String end, String cron, String rate, String delay) {
        Run last = new Run(at(due), at(start), at(end));

        assertThat(TaskSchedules.cron(List.of(new Expression("@hourly", "UTC"))).next(last))
                .isEqualTo(at(cron));
        assertThat(TaskSchedules.fixedRate(HOUR, () -> Instant.MIN).next(last)).isEqualTo(at(rate));
        assertThat(TaskSchedules.fixedDelay(HOUR, () -> Instant.MIN).next(last)).isEqualTo(at(delay));
    }

    @Test
    void noProcessRunsWithinItsInitialDelay() {
        Schedule schedule = TaskSchedules.fixedDelay(HOUR, () -> at("03:00"));

        assertThat(schedule.first(at("02:55"))).isEqualTo(at("03:00"));
        assertThat(schedule.next(new Run(at("01:00"), at("01:00"), at("01:00"))))
                .isEqualTo(at("03:00"));
        assertThat(schedule.next(new Run(at("03:00"), at("03:00"), at("03:00"))))
                .isEqualTo(at("04:00"));
    }

    @ParameterizedTest
    @CsvSource({
        "0 30 2 * * *, 2030-03-29T12:00:00Z",
        "0 30 2 * * *, 2030-10-25T12:00:00Z",
        "0 30 * * * *, 2030-03-30T22:00:00Z",
        "0 30 * * * *, 2030-10-26T22:00:00Z"
    })
    void summerTimeIsAsOnOneNode(String expression, Instant since) {
        CronTrigger trigger = new CronTrigger(expression, ZoneId.of("Europe/Berlin"));
        Schedule schedule = TaskSchedules.cron(List.of(new Expression(expression, "Europe/Berlin")));
        SimpleTriggerContext oneNode = new SimpleTriggerContext(Clock.fixed(since, ZoneOffset.UTC));
        Instant due = schedule.first(since);
        for (int run = 0; run < 6; run++) {
            assertThat(due).isEqualTo(trigger.nextExecution(oneNode));
            Instant start = Objects.requireNonNull(due).plusMillis(3);
            Instant end = start.plusSeconds(90);
            oneNode.update(due, start, end);
            due = schedule.next(new Run(due, start, end));
        }
    }

    /** As docs/scheduled-jobs.md says. */
    @ParameterizedTest
    @CsvSource({
        "2030-03-30T01:30:00Z, 2030-04-01T00:30:00Z", // none on 31 March
        "2030-10-27T00:30:00Z, 2030-10-27T01:30:00Z" // two on 27 October
    })
    void halfPastTwoIsSkippedInSpringAndRepeatedInAutumn(Instant last, Instant next) {
        Schedule schedule = TaskSchedules.cron(List.of(new Expression("0 30 2 * * *", "Europe/Berlin")));

        assertThat(schedule.next(new Run(last, last, last))).isEqualTo(next);
    }

    @Test
    void onlyAnExpressionWithoutAZoneFollowsTheOneThatItIsGiven() {
        var both = (ScheduleKind.Cron)
                TaskSchedules.cron(List.of(new Expression("0 0 6 * * *", ""), new Expression("0 0 9 * * *", "UTC")));
        ZoneId berlin = ZoneId.of("Europe/Berlin");

        assertThat(both.describe()).isEqualTo("cron 0 0 6 * * *; 0 0 9 * * * (UTC)");
        assertThat(both.lacksZone()).isTrue();
        assertThat(both.next(at("01:00"), at("01:00"), at("01:00"), berlin)).isEqualTo(at("05:00"));
        assertThat(both.next(at("05:00"), at("05:00"), at("05:00"), berlin)).isEqualTo(at("09:00"));
    }
}
