package io.muster.agent.core.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.lease.TestLeases;
import io.muster.metadata.image.MetadataImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The owner's side of an optional move, with real threads and a clock that the test moves. */
class HandOverGateTest {
    private static final long SECOND = 1_000_000_000;

    private final AtomicLong clock = new AtomicLong();
    private final OwnershipHandle handle = new OwnershipHandle(
            new Partition("jobs", 3, 0),
            42,
            TestLeases.tenure(clock::get, TestLeases.lease(clock::get, Long.MAX_VALUE / 2)),
            new OwnershipHandle.Host() {
                @Override
                public int nodeId() {
                    return 1;
                }

                @Override
                public MetadataImage image() {
                    return MetadataImage.EMPTY;
                }

                @Override
                public void changed(OwnershipHandle ownership) {}

                @Override
                public void reportsLoad(OwnershipHandle ownership) {}

                @Override
                public void acts(OwnershipHandle ownership) {}

                @Override
                public void jobChanged(OwnershipHandle ownership, JobUpdate job) {}
            });

    private final HandOverGate gate = handle.gate(clock::get, true);

    private boolean agrees() {
        return gate.request(Duration.ofSeconds(10));
    }

    private void passMs(long ms) {
        clock.addAndGet(ms * 1_000_000);
    }

    /** A job ends before the request. */
    private void runJob() {
        try (Ownership.Hold job = handle.hold()) {
            handle.actions().sample(clock.get());
            handle.actions().sample(clock.addAndGet(5 * SECOND));
        }
    }

    /** Each action begins just before the previous one ends. Returns the one that still runs. */
    private Ownership.Hold overlap(Ownership.Hold first, int count, long eachMs, Runnable check) {
        Ownership.Hold running = first;
        for (int i = 0; i < count; i++) {
            Ownership.Hold next = handle.hold();
            running.close();
            running = next;
            check.run();
            assertThat(handle.delaysActions()).isFalse();
            assertThat(agrees()).isFalse();
            passMs(eachMs);
        }
        return running;
    }

    /** Returns when the task waits at the gate. */
    private static <T> FutureTask<T> delayed(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task);
        thread.start();
        await().pollInterval(Duration.ofMillis(2)).until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }

    private FutureTask<?> delayedAction() {
        return delayed(handle::hold);
    }

    @Test
    void theNextJobOfALoopDoesNotStart() {
        Ownership.Hold job = handle.hold();
        assertThat(agrees()).isFalse();
        clock.addAndGet(60 * SECOND);
        assertThat(agrees()).isFalse();

        FutureTask<?> next = delayed(() -> {
            job.close();
            return handle.hold();
        });

        assertThat(agrees()).isTrue();
        assertThat(agrees()).as("each agreement is reported once").isFalse();
        handle.refuseActions();
        assertThatThrownBy(next::get).hasCauseInstanceOf(NotOwnerException.class);
        assertThat(handle.hasDrained()).isTrue();
    }

    @Test
    void shortActionsAreNotDelayedWhileALongOneRuns() throws Exception {
        handle.hold();
        for (int second = 0; second < 100; second++) {
            assertThat(agrees()).isFalse();
            assertThat(handle.delaysActions()).isFalse();
            assertThat(gate.offers()).isFalse();
            assertThat(handle.guard(() -> "ran")).isEqualTo("ran");
            clock.addAndGet(SECOND);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {20, 1_500, 10_000})
    void overlappingActionsWithinTheLimitAreOfferedAndNeverDelayed(long eachMs) {
        Ownership.Hold first = handle.hold();
        assertThat(agrees()).isFalse();
        assertThat(gate.offers()).isFalse();

        overlap(first, 3, eachMs, () -> {});
        assertThat(gate.offers()).isTrue();
        passMs(1);
        assertThat(gate.offers())
                .as("the running action is longer than any that has ended")
                .isFalse();
    }

    @Test
    void overlappingActionsBeyondTheLimitPostponeTheMoveButNotForEver() {
        Ownership.Hold running = handle.hold();
        assertThat(agrees()).isFalse();
        running = overlap(running, 20, 11_000, () -> assertThat(gate.offers()).isFalse());
        running = overlap(running, 3, 3_000, () -> assertThat(gate.offers()).isFalse());

        overlap(running, 2, 3_000, () -> {});
        assertThat(gate.offers()).isTrue();
    }

    @Test
    void anEventLoopThatClosesASlowHoldIsNotDelayed() {
        Ownership.Hold slow = handle.hold();
        assertThat(agrees()).isFalse();
        passMs(2_000);
        handle.hold().close();
        slow.close();

        assertThat(handle.delaysActions()).isFalse();
        assertThat(gate.offers()).isTrue();
    }

    @Test
    void aLongHoldWithNestedHoldsIsAJob() {
        Ownership.Hold job = handle.hold();
        assertThat(agrees()).isFalse();
        passMs(60_000);
        handle.hold().close();
        job.close();

        assertThat(agrees()).isTrue();
        assertThat(handle.delaysActions()).isTrue();
    }

    @Test
    void aSlowRequestDoesNotDelayOtherThreads() {
        Ownership.Hold slow = handle.hold();
        assertThat(agrees()).isFalse();
        CompletableFuture.runAsync(() -> {
                    handle.hold().close();
                    passMs(2_000);
                    slow.close();
                })
                .join();

        assertThat(handle.delaysActions()).isFalse();
    }

    @Test
    void theNextJobOnAnotherThreadDoesNotStartBesideRequests() {
        Ownership.Hold job = handle.hold();
        assertThat(agrees()).isFalse();
        passMs(60_000);
        Ownership.Hold request = handle.hold();
        CompletableFuture.runAsync(request::close).join();
        CompletableFuture.runAsync(job::close, task -> new Thread(task).start()).join();
        assertThat(agrees()).isTrue();

        assertThat(handle.delaysActions()).as("this thread runs requests").isFalse();
        FutureTask<?> next = delayedAction();
        handle.refuseActions();
        assertThatThrownBy(next::get).hasCauseInstanceOf(NotOwnerException.class);
    }

    @Test
    void aJobBesideRequestsDoesNotDelayTheirThreads() throws Exception {
        handle.guard(() -> {
            assertThat(agrees()).isFalse();
            return handle.guard(() -> "a request");
        });
        FutureTask<?> worker = delayed(() -> {
            handle.guard(() -> {
                passMs(60_000);
                handle.guard(() -> "a step");
                handle.hold().close();
                return handle.hold();
            });
            return handle.guard(() -> "the next job");
        });

        assertThat(agrees()).isTrue();
        assertThat(handle.guard(() -> "served")).isEqualTo("served");
        handle.refuseActions();
        assertThatThrownBy(worker::get).hasCauseInstanceOf(NotOwnerException.class);
    }

    @Test
    void aSlowRequestAmongOthersLeadsToAnOfferWhichWaitsForItsTurn() throws Exception {
        handle.guard(() -> {
            assertThat(agrees()).isFalse();
            passMs(2_000);
            handle.hold().close();
            return handle.hold();
        });

        assertThat(agrees()).isFalse();
        assertThat(gate.offers()).isTrue();
    }

    @Test
    void oneJobDoesNotDelayTheRequestsAfterIt() {
        runJob();
        handle.hold().close();
        passMs(10_000);

        assertThat(agrees()).isTrue();
        assertThat(handle.delaysActions()).isFalse();
    }

    @Test
    void aDeclaredJobWaitsEvenIfTheOwnerIsQuiet() throws Exception {
        assertThat(agrees()).isTrue();
        FutureTask<Boolean> run = delayed(handle::admitsJob);

        handle.beginPlannedHandOver();
        handle.beginFinishing();
        assertThat(run.get()).isFalse();
        assertThat(handle.guard(() -> "flushed")).isEqualTo("flushed");
    }

    @Test
    void withoutARevokeTheSameOwnershipResumes() throws Exception {
        runJob();
        assertThat(agrees()).isTrue();
        FutureTask<String> action = delayed(() -> handle.guard(() -> "ran"));

        passMs(1_000);
        assertThat(agrees()).as("it rests first").isFalse();
        assertThat(action.get()).isEqualTo("ran");
        runJob();
        assertThat(agrees()).isTrue();
    }

    @Test
    void aWithdrawalDoesNotEndAReportedAgreement() {
        runJob();
        assertThat(agrees()).isTrue();
        gate.withdraw();
        assertThat(handle.delaysActions()).isTrue();
    }

    @Test
    void beforeReleaseGuardsWhileTheNextJobOnAnotherThreadStaysOut() throws Exception {
        Ownership.Hold job = handle.hold();
        assertThat(agrees()).isFalse();
        passMs(60_000);
        job.close();
        FutureTask<?> next = delayedAction();
        assertThat(agrees()).isTrue();

        handle.beginFinishing();
        assertThatThrownBy(next::get)
                .as("at once, so that the worker can be joined")
                .hasCauseInstanceOf(NotOwnerException.class);
        assertThat(handle.guard(() -> "flushed")).isEqualTo("flushed");
    }

    @Test
    void aRefusedWorkerStaysRefused() {
        runJob();
        assertThat(agrees()).isTrue();
        FutureTask<String> retrying = delayed(() -> {
            assertThatThrownBy(handle::hold).isInstanceOf(NotOwnerException.class);
            passMs(60_000);
            return handle.guard(() -> "ran");
        });

        handle.beginFinishing();
        assertThatThrownBy(retrying::get).hasCauseInstanceOf(NotOwnerException.class);
    }

    @RepeatedTest(20)
    void noActionRunsAfterTheRelease() {
        AtomicInteger done = new AtomicInteger();
        AtomicBoolean isReleased = new AtomicBoolean();
        AtomicBoolean ranLate = new AtomicBoolean();
        List<FutureTask<?>> loops = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            FutureTask<?> loop = new FutureTask<>(() -> {
                while (true) {
                    handle.guard(() -> {
                        Thread.yield();
                        ranLate.compareAndSet(false, isReleased.get());
                        return done.incrementAndGet();
                    });
                }
            });
            loops.add(loop);
            new Thread(loop).start();
        }
        await().pollInterval(Duration.ofMillis(1)).until(() -> done.get() > 100);
        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> agrees() || gate.offers());

        handle.refuseActions();
        while (!handle.hasDrained()) {
            Thread.onSpinWait();
        }
        isReleased.set(true);
        loops.forEach(loop -> assertThatThrownBy(loop::get).hasCauseInstanceOf(NotOwnerException.class));
        assertThat(ranLate).isFalse();
    }
}
