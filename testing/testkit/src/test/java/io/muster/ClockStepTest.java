package io.muster;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Workloads.Run;
import io.muster.agent.core.port.JobPort;
import io.muster.agent.work.ScheduleKind;
import io.muster.testkit.FakeOwnership;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A step of the wall clock does not change the time until the next run of an interval. */
class ClockStepTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final AtomicReference<Duration> error = new AtomicReference<>(Duration.ZERO);
    private final InstantSource clock = () -> Instant.now().plus(error.get());

    private static final class Hourly implements Workloads.Schedule, ScheduleKind.Interval {
        @Override
        public String describe() {
            return "hourly";
        }

        @Override
        public Instant first(Instant since) {
            return since;
        }

        @Override
        public Instant next(Run last) {
            return last.due().plus(HOUR);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-100_000, -120, 120, 100_000})
    void duringARunAndBetweenTwo(int seconds) {
        for (Timetable timetable : new Timetable[] {new CalendarTimetable(new Hourly()), new PauseTimetable(HOUR)}) {
            LedJob job = new LedJob(
                    FakeOwnership.of("report", 0, 7),
                    JobPort.DETACHED,
                    timetable,
                    null,
                    new JobEnvironment(clock, System::nanoTime, Runnable::run),
                    asked -> {});
            job.open(null);
            assertThat(job.untilDue()).isZero();
            LedJob.Started run = job.begin();

            error.updateAndGet(now -> now.plusSeconds(seconds));
            job.ended(run, null);
            assertThat(job.untilDue()).isCloseTo(HOUR, Duration.ofSeconds(30));

            error.updateAndGet(now -> now.plusSeconds(seconds));
            assertThat(job.untilDue()).isCloseTo(HOUR, Duration.ofSeconds(30));
        }
    }
}
