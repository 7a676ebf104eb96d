package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.metadata.image.MetadataImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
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
            new Tenure(clock::get, new Lease(clock::get, Long.MAX_VALUE / 2, 0), 0),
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
                public void jobEnded(OwnershipHandle ownership, @Nullable String failure) {}
            });

    private boolean agrees() {
        return handle.requestHandOver(clock::get, true);
    }

    /** Returns when the task waits at the gate. */
    private static <T> FutureTask<T> delayed(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task);
        thread.start();
        await().pollInterval(Duration.ofMillis(2)).until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }

    private FutureTask<String> delayedAction() {
        return delayed(() -> handle.guard(() -> "ran"));
    }

    private Ownership.Hold holdOnAnotherThread() throws Exception {
        FutureTask<Ownership.Hold> task = new FutureTask<>(handle::hold);
        new Thread(task).start();
        return task.get();
    }

    @Test
    void theNextJobOfALoopDoesNotStart() {
        Ownership.Hold job = handle.hold();
        assertThat(agrees()).isFalse();
        clock.addAndGet(60 * SECOND);
        assertThat(agrees()).isFalse();

        FutureTask<String> next = delayed(() -> {
            job.close();
            return handle.guard(() -> "ran");
        });

        assertThat(agrees()).isTrue();
        assertThat(agrees()).as("each agreement is reported once").isFalse();
        handle.close();
        assertThatThrownBy(next::get).hasCauseInstanceOf(NotOwnerException.class);
        assertThat(handle.isDrained()).isTrue();
    }

    @Test
    void shortActionsAreNotDelayedWhileALongOneRuns() throws Exception {
        handle.hold();
        for (int second = 0; second < 100; second++) {
            assertThat(agrees()).isFalse();
            assertThat(handle.delaysActions()).isFalse();
            assertThat(handle.guard(() -> "ran")).isEqualTo("ran");
            clock.addAndGet(SECOND);
        }
    }

    @Test
    void overlappingActionsAreDrained() throws Exception {
        Ownership.Hold first = handle.hold();
        assertThat(agrees()).isFalse();
        Ownership.Hold second = holdOnAnotherThread();
        first.close();
        delayedAction();
        assertThat(agrees()).isFalse();

        second.close();

        assertThat(agrees()).isTrue();
        handle.close();
    }

    @Test
    void aNestedGuardIsNotDelayed() throws Exception {
        Ownership.Hold first = handle.hold();
        assertThat(agrees()).isFalse();

        handle.guard(() -> {
            first.close();
            assertThat(handle.delaysActions()).isTrue();
            return handle.guard(() -> "inner");
        });

        assertThat(agrees()).isTrue();
    }

    @Test
    void aDrainThatMeetsALongActionEndsAndBacksOff() throws Exception {
        Ownership.Hold running = handle.hold();
        assertThat(agrees()).isFalse();
        int drains = 0;
        for (int action = 0; action < 200; action++) { // each takes 3 s, and overlaps the next
            Ownership.Hold next = holdOnAnotherThread();
            running.close();
            running = next;
            drains += handle.delaysActions() ? 1 : 0;
            clock.addAndGet(3 * SECOND);
            assertThat(handle.delaysActions()).isFalse();
            assertThat(agrees()).isFalse();
        }
        assertThat(drains).isBetween(5, 12);

        running.close();
        assertThat(agrees()).isTrue();
    }

    @Test
    void withoutARevokeTheSameOwnershipResumes() throws Exception {
        assertThat(agrees()).isTrue();
        FutureTask<String> action = delayedAction();

        clock.addAndGet(SECOND);

        assertThat(agrees()).as("it rests first").isFalse();
        assertThat(action.get()).isEqualTo("ran");
        clock.addAndGet(SECOND);
        assertThat(agrees()).isTrue();
    }

    @Test
    void aWithdrawalDoesNotEndAReportedAgreement() {
        assertThat(agrees()).isTrue();
        handle.withdrawHandOverRequest();
        assertThat(handle.delaysActions()).isTrue();
    }

    @Test
    void beforeReleaseGuardsWhileTheNextJobStaysOut() throws Exception {
        Ownership.Hold job = handle.hold();
        assertThat(agrees()).isFalse();
        clock.addAndGet(60 * SECOND);
        job.close();
        FutureTask<String> next = delayedAction();
        assertThat(agrees()).isTrue();

        handle.beginFinishing();

        assertThatThrownBy(next::get)
                .as("at once, so that the worker can be joined")
                .hasCauseInstanceOf(NotOwnerException.class);
        assertThat(handle.guard(() -> "flushed")).isEqualTo("flushed");
    }

    @Test
    void aRefusedWorkerStaysRefused() throws Exception {
        handle.noteLongAction();
        assertThat(agrees()).isTrue();
        FutureTask<String> retrying = delayed(() -> {
            assertThatThrownBy(handle::hold).isInstanceOf(NotOwnerException.class);
            clock.addAndGet(60 * SECOND);
            return handle.guard(() -> "ran");
        });

        handle.beginFinishing();

        assertThatThrownBy(retrying::get).hasCauseInstanceOf(NotOwnerException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDispatchersFurtherHoldIsAwaitedOnlyIfTheOwnershipRunsLongActions(boolean runsLongActions) {
        if (runsLongActions) {
            handle.noteLongAction();
        }
        Ownership.Hold first = handle.hold();
        assertThat(agrees()).isFalse();
        Ownership.Hold second = handle.hold();
        first.close();
        handle.hold();

        second.close();

        assertThat(agrees()).isEqualTo(!runsLongActions);
    }

    @Test
    void overlappingLongActionsAreNeverDelayed() throws Exception {
        Ownership.Hold running = handle.hold();
        assertThat(agrees()).isFalse();
        for (int action = 0; action < 50; action++) {
            Ownership.Hold next = holdOnAnotherThread();
            clock.addAndGet(SECOND);
            running.close();
            running = next;
            assertThat(handle.delaysActions()).isFalse();
        }
    }

    @Test
    void shortActionsContinueDuringBeforeRelease() throws Exception {
        assertThat(agrees()).isTrue();
        FutureTask<String> request = delayedAction();

        handle.beginFinishing();

        assertThat(request.get()).isEqualTo("ran");
    }

    @RepeatedTest(20)
    void noActionRunsAfterTheAgreement() throws Exception {
        AtomicInteger running = new AtomicInteger();
        AtomicInteger done = new AtomicInteger();
        AtomicBoolean hasAgreed = new AtomicBoolean();
        AtomicBoolean ranLate = new AtomicBoolean();
        List<FutureTask<?>> loops = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            FutureTask<?> loop = new FutureTask<>(() -> {
                while (true) {
                    handle.guard(() -> {
                        running.incrementAndGet();
                        ranLate.compareAndSet(false, hasAgreed.get());
                        Thread.yield();
                        done.incrementAndGet();
                        return running.decrementAndGet();
                    });
                }
            });
            loops.add(loop);
            new Thread(loop).start();
        }
        await().pollInterval(Duration.ofMillis(1)).until(() -> done.get() > 100);

        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(this::agrees);

        hasAgreed.set(true);
        assertThat(running).hasValue(0);
        handle.close();
        loops.forEach(loop -> assertThatThrownBy(loop::get).hasCauseInstanceOf(NotOwnerException.class));
        assertThat(ranLate).isFalse();
    }
}
