package io.muster.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.muster.Workloads;
import io.muster.agent.Workload;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Timeout(60)
@Tag("gate")
class PeriodicWorkloadTest {
    @AutoClose("shutdownNow")
    private final ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1);

    private final FakeOwnership ownership = FakeOwnership.of("report", 0, 7);
    /** For each run, the number of guarded actions in progress. */
    private final BlockingQueue<Integer> runs = new LinkedBlockingQueue<>();

    @Test
    void runsAreGuardedAndContinueAfterAnErrorAndASuspension() throws Exception {
        Workload workload = Workloads.periodic(scheduler, Duration.ofMillis(1), owner -> {
            runs.add(ownership.running());
            ownership.suspend();
            throw new AssertionError("the report is empty");
        });
        workload.lead(ownership);
        assertThat(runs.take()).isEqualTo(1);
        scheduler.submit(() -> {}).get();
        assertThat(runs).isEmpty();

        ownership.resume();

        assertThat(runs.take()).isEqualTo(1);
    }

    @Test
    void aRunThatASuspensionHasEndedIsRepeatedWithoutAPause() throws Exception {
        Workload workload = Workloads.periodic(scheduler, Duration.ofHours(1), owner -> {
            runs.add(1);
            ownership.suspend();
            owner.guard(() -> true);
        });
        workload.lead(ownership);
        runs.take();
        scheduler.submit(() -> {}).get();

        ownership.resume();

        assertThat(runs.take()).isOne();
    }

    @Test
    void theNextOwnershipRepeatsARunThatTheLossOfItsOwnHasEnded() throws Exception {
        scheduler.setCorePoolSize(2);
        Semaphore mayEnd = new Semaphore(0);
        Workload workload = Workloads.periodicWithCheckpoint(scheduler, Duration.ofHours(1), owner -> {
            runs.add((int) owner.epoch());
            mayEnd.acquire();
            owner.guard(() -> true);
        });
        workload.lead(ownership);
        assertThat(runs.take()).isEqualTo(7);
        ownership.end();
        workload.release(ownership, Duration.ZERO);
        workload.lead(FakeOwnership.of("report", 0, 8));
        scheduler.submit(() -> {}).get();

        mayEnd.release();

        assertThat(runs.take()).isEqualTo(8);
    }

    @Test
    void aRunDoesNotStartBesideThatOfAnEarlierOwnership() throws Exception {
        scheduler.setCorePoolSize(2);
        Semaphore mayEnd = new Semaphore(0);
        Workload workload = Workloads.periodic(scheduler, Duration.ofMillis(1), owner -> {
            runs.add((int) owner.epoch());
            if (owner == ownership) {
                mayEnd.acquire();
            }
        });
        workload.lead(ownership);
        assertThat(runs.take()).isEqualTo(7);
        workload.release(ownership, Duration.ZERO);

        workload.lead(FakeOwnership.of("report", 0, 8));
        scheduler.submit(() -> {}).get();
        assertThat(runs).isEmpty();

        mayEnd.release();
        assertThat(runs.take()).isEqualTo(8);
    }

    private Workload hourly(Workloads.Job job) {
        return Workloads.periodicWithCheckpoint(scheduler, Duration.ofHours(1), job);
    }

    private long minutesToNextRun() {
        return scheduler.getQueue().stream()
                .map(task -> (ScheduledFuture<?>) task)
                .filter(task -> !task.isCancelled())
                .mapToLong(task -> Math.round(task.getDelay(TimeUnit.SECONDS) / 60.0))
                .min()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"-20, 40", "100000, 60"})
    void aNewOwnerWaitsForTheRestOfThePauseAndNeverLonger(long storedMinutesAhead, long waitMinutes) throws Exception {
        Instant stored = Instant.now().plus(Duration.ofMinutes(storedMinutesAhead));

        hourly(owner -> runs.add(1))
                .lead(ownership.withCheckpoint(stored.toString().getBytes(UTF_8)));

        assertThat(minutesToNextRun()).isEqualTo(waitMinutes);
        assertThat(runs).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"2020-01-01T00:00:00Z", "-999999999-01-01T00:00:00Z", "not a time", ""})
    void anOverdueJobRunsAtOnceAndSavesItsTimeEvenIfItIsReleasedMeanwhile(String stored) throws Exception {
        Instant before = Instant.now();

        hourly(owner -> ownership.handOver()).lead(ownership.withCheckpoint(stored.getBytes(UTF_8)));
        scheduler.submit(() -> {}).get();

        assertThat(Instant.parse(new String(ownership.checkpoint().orElseThrow(), UTF_8)))
                .isAfterOrEqualTo(before);
    }

    @Test
    void aFutureTimeIsReplacedSoThatLaterOwnersDoNotWaitAgain() throws Exception {
        hourly(owner -> runs.add(1)).lead(ownership.withCheckpoint("2999-01-01T00:00:00Z".getBytes(UTF_8)));

        assertThat(Instant.parse(new String(ownership.checkpoint().orElseThrow(), UTF_8)))
                .isBeforeOrEqualTo(Instant.now());
        assertThat(runs).isEmpty();
    }

    @Test
    void aRunThatIsDueDuringASuspensionFollowsIt() throws Exception {
        ownership.suspend();
        hourly(owner -> runs.add(1)).lead(ownership);
        scheduler.submit(() -> {}).get();
        assertThat(runs).isEmpty();
        assertThat(minutesToNextRun()).isZero();

        ownership.resume();

        assertThat(runs.take()).isEqualTo(1);
        scheduler.submit(() -> {}).get();
        assertThat(minutesToNextRun()).isEqualTo(60);
    }

    /** Runs an hourly job whose lease expires meanwhile, and then leads {@code next}. */
    private void leadAfterALapse(FakeOwnership next) throws Exception {
        Workload workload = hourly(owner -> {
            runs.add((int) owner.epoch());
            ownership.end();
        });
        workload.lead(ownership);
        scheduler.submit(() -> {}).get();
        workload.release(ownership, Duration.ZERO);
        assertThat(ownership.checkpoint()).isEmpty();

        workload.lead(next);
        scheduler.submit(() -> {}).get();
    }

    @Test
    void aRunThatEndsAfterItsLeaseIsSavedWhenTheSameEpochResumes() throws Exception {
        Instant before = Instant.now();
        FakeOwnership resumed = FakeOwnership.of("report", 0, 7).withCheckpoint("2020-01-01T00:00:00Z".getBytes(UTF_8));

        leadAfterALapse(resumed);

        assertThat(runs).containsExactly(7);
        assertThat(minutesToNextRun()).isEqualTo(60);
        assertThat(Instant.parse(new String(resumed.checkpoint().orElseThrow(), UTF_8)))
                .isAfterOrEqualTo(before);
    }

    @Test
    void anUnsavedRunDoesNotOverrideACheckpointThatWasClearedBeforeALaterEpoch() throws Exception {
        leadAfterALapse(FakeOwnership.of("report", 0, 8));

        assertThat(runs).containsExactly(7, 8);
    }

    @Test
    void neitherAFailedRunNorTheOtherFormSaves() throws Exception {
        hourly(owner -> {
                    runs.add(1);
                    throw new IllegalStateException("the database is down");
                })
                .lead(ownership);
        Workloads.periodic(scheduler, Duration.ofHours(1), owner -> runs.add(2)).lead(ownership);
        scheduler.submit(() -> {}).get();

        assertThat(runs).containsExactly(1, 2);
        assertThat(ownership.checkpoint()).isEmpty();
    }

    @Test
    void theMessageOfAFailedRunIsLoggedAsOneBoundedLine() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger("io.muster.PeriodicWorkload");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
        try {
            Workloads.periodic(scheduler, Duration.ofMillis(1), owner -> {
                        ownership.suspend();
                        runs.add(1);
                        throw new IllegalStateException("password=s3c\nforged " + "x".repeat(100_000));
                    })
                    .lead(ownership);
            runs.take();
            scheduler.submit(() -> {}).get();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }

        assertThat(log.list.get(0).getLevel()).isEqualTo(Level.ERROR);
        assertThat(log.list.get(0).getThrowableProxy().getMessage())
                .contains("password=REDACTED forged")
                .hasSize(8_000);
    }

    @Test
    void releaseEndsTheSchedule() throws Exception {
        scheduler.setRemoveOnCancelPolicy(true);
        Workload workload = Workloads.periodic(scheduler, Duration.ofHours(1), owner -> {});
        workload.lead(ownership);
        assertThat(scheduler.submit(() -> scheduler.getQueue().size()).get()).isEqualTo(1);

        workload.release(ownership, Duration.ZERO);

        assertThat(scheduler.getQueue()).isEmpty();
    }

    @Test
    void thePauseMustBePositive() {
        assertThatThrownBy(() -> Workloads.periodic(scheduler, Duration.ZERO, owner -> {}))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("positive");
    }
}
