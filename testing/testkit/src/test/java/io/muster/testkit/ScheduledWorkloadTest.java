package io.muster.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.temporal.ChronoUnit.HOURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Workloads;
import io.muster.Workloads.Run;
import io.muster.Workloads.Schedule;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Workload;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Periodic jobs with a {@link Schedule}. */
@Timeout(60)
@Tag("gate")
class ScheduledWorkloadTest {
    @AutoClose("shutdownNow")
    private final ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1);

    private final FakeOwnership ownership = FakeOwnership.of("report", 0, 7);
    /** The epoch of each run. */
    private final BlockingQueue<Long> runs = new LinkedBlockingQueue<>();
    /** The argument of each call of the schedule. */
    private final BlockingQueue<Run> asked = new LinkedBlockingQueue<>();

    private final Schedule hourly = last -> {
        asked.add(last);
        return last.start().plus(1, HOURS);
    };

    private Workload hourly(Workloads.Job job) {
        return Workloads.periodicWithCheckpoint(scheduler, hourly, owner -> {
            runs.add(owner.epoch());
            job.run(owner);
        });
    }

    private FakeOwnership after(Object checkpoint) {
        return ownership.withCheckpoint(checkpoint.toString().getBytes(UTF_8));
    }

    private static Instant hoursAgo(int hours) {
        return Instant.now().minus(hours, HOURS);
    }

    private static String checkpoint(FakeOwnership of) {
        return new String(of.checkpoint().orElseThrow(), UTF_8);
    }

    private void awaitAttempt() throws Exception {
        scheduler.submit(() -> {}).get();
    }

    @Test
    void theFirstOwnerRunsNothingEarlyAndTheNextCountsFromTheSameTime() throws Exception {
        hourly(owner -> {}).lead(ownership);
        Run first = asked.take();

        hourly(owner -> {})
                .lead(FakeOwnership.of("report", 0, 8)
                        .withCheckpoint(ownership.checkpoint().orElseThrow()));

        assertThat(asked.take()).isEqualTo(first);
        awaitAttempt();
        assertThat(runs).isEmpty();
    }

    @Test
    void missedTimesBecomeOneRunThatCountsEvenIfItThrows() throws Exception {
        Instant since = hoursAgo(5);
        hourly(owner -> {
                    throw new AssertionError("the report is empty");
                })
                .lead(after("since " + since));
        asked.take();
        Run run = asked.take();
        awaitAttempt();

        assertThat(runs).containsExactly(7L);
        assertThat(run.due()).isEqualTo(since.plus(1, HOURS));
        assertThat(checkpoint(ownership)).isEqualTo(run.due() + " " + run.start() + " " + run.end());
    }

    @Test
    void anOwnerWhoseClockIsBehindKeepsTheLastRun() throws Exception {
        Instant ahead = Instant.now().plusSeconds(30);
        hourly(owner -> {}).lead(after(ahead));

        assertThat(asked.take()).isEqualTo(new Run(ahead, ahead, ahead));
        assertThat(checkpoint(ownership)).isEqualTo(ahead.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"2999-01-01T00:00:00Z", "+1000000000-01-01T00:00:00Z", "not a time", "since", ""})
    void aFarFutureOrUnreadableCheckpointStartsTheScheduleAgain(String stored) throws Exception {
        Instant before = Instant.now();
        hourly(owner -> {}).lead(after(stored));

        Instant since = asked.take().start();
        assertThat(since).isBetween(before, Instant.now());
        assertThat(checkpoint(ownership)).isEqualTo("since " + since);
        assertThat(runs).isEmpty();
    }

    @Test
    void aRunThatIsDueDuringASuspensionFollowsIt() throws Exception {
        ownership.suspend();
        hourly(owner -> {}).lead(after(hoursAgo(2)));
        awaitAttempt();
        assertThat(runs).isEmpty();

        ownership.resume();

        assertThat(runs.take()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunThatAHandOverCutsShortIsNotDone(boolean wraps) throws Exception {
        Instant last = hoursAgo(2);
        hourly(owner -> {
                    ownership.handOver();
                    try {
                        owner.guard(() -> true);
                    } catch (NotOwnerException e) {
                        throw wraps ? new IllegalStateException("the transaction has failed", e) : e;
                    }
                })
                .lead(after(last));
        awaitAttempt();

        assertThat(runs).containsExactly(7L);
        assertThat(checkpoint(ownership)).isEqualTo(last.toString());
    }

    @Test
    void aRunThatEndsAfterItsLeaseIsNotRepeatedAtTheSameEpoch() throws Exception {
        Workload workload = hourly(owner -> ownership.end());
        workload.lead(after(hoursAgo(2)));
        awaitAttempt();
        workload.release(ownership, Duration.ZERO);
        FakeOwnership resumed = FakeOwnership.of("report", 0, 7)
                .withCheckpoint(ownership.checkpoint().orElseThrow());

        workload.lead(resumed);
        awaitAttempt();

        assertThat(runs).containsExactly(7L);
        assertThat(checkpoint(resumed).split(" ", -1)).hasSize(3);
    }

    @Test
    void aScheduleThatThrowsIsAskedAgainAndOneThatEndsRunsNoMore() throws Exception {
        AtomicBoolean hasThrown = new AtomicBoolean();
        Schedule once = new Schedule() {
            @Override
            public Instant first(Instant since) {
                if (!hasThrown.getAndSet(true)) {
                    throw new IllegalStateException("the holidays are not loaded yet");
                }
                return since;
            }

            @Override
            public @Nullable Instant next(Run last) {
                asked.add(last);
                return null;
            }
        };
        Workloads.periodic(scheduler, once, owner -> runs.add(owner.epoch())).lead(ownership);
        asked.take();
        awaitAttempt();

        assertThat(runs).containsExactly(7L);
        assertThat(ownership.checkpoint()).isEmpty();
    }
}
