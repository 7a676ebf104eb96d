package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.InternalBuilder;
import io.muster.Workloads;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.metadata.image.JobRecord;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CheckpointResults;
import io.muster.rpc.v1.CheckpointSave;
import io.muster.rpc.v1.JobState;
import io.muster.rpc.v1.SessionDown;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The real job code on an agent. A job runs on the test's thread, and plays what happens to its broker meanwhile. */
class AgentJobTest {
    private AgentRig rig = new AgentRig();
    private Runnable attempt = () -> {};
    private Workloads.Job job = _ -> {};
    private int runs;

    private final ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(0) {
        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
            attempt = task;
            return schedule(() -> {}, 1, TimeUnit.DAYS);
        }
    };

    private final Workload workload =
            InternalBuilder.simulatedJob(scheduler, Duration.ofDays(1), () -> rig.nowNs, Runnable::run, ownership -> {
                runs++;
                job.run(ownership);
            });

    @AfterEach
    void stopScheduler() {
        scheduler.shutdownNow();
    }

    private JobState runOnce(Workloads.Job body) throws Exception {
        return runOnce(rig.leading(1, ME, 2).owned(), body);
    }

    /** Returns what the run has saved. */
    private JobState runOnce(Ownership ownership, Workloads.Job body) throws Exception {
        job = body;
        workload.lead(ownership);
        attempt.run();
        return JobRecord.parse(store().getValue().toStringUtf8()).orElseThrow().state();
    }

    private CheckpointSave store() {
        List.copyOf(rig.changed).forEach(changed -> rig.core.ownershipChanged(changed, rig.nowNs));
        rig.renewAfterReconnect();
        CheckpointSave save;
        do {
            save = lastSent();
            rig.down(SessionDown.newBuilder()
                    .setCheckpointResults(CheckpointResults.newBuilder().addStored(save.getSequence()))
                    .build());
        } while (!save.equals(lastSent()));
        return save;
    }

    private CheckpointSave lastSent() {
        return rig.sent.stream()
                .flatMap(message -> message.getCheckpointSaves().getSavesList().stream())
                .toList()
                .getLast();
    }

    private void revoke() {
        rig.apply(rig.log.change(
                "orders", edit -> edit.leader(PartitionState.NONE).releasing(ME)));
    }

    private static void swallowRefusal(Ownership ownership) throws Exception {
        try {
            ownership.guard(() -> null);
        } catch (NotOwnerException e) {
            // One bad item must not stop the rest.
        }
    }

    private static void assertCutShort(JobState saved) {
        assertThat(saved.getCutShortRuns()).isOne();
        assertThat(saved.getLastSuccessMs()).isZero();
        assertThat(saved.getFailures()).isZero();
    }

    @Test
    void aRunThatSwallowsARefusalIsCutShort() throws Exception {
        assertCutShort(runOnce(ownership -> {
            revoke();
            swallowRefusal(ownership);
        }));
    }

    @Test
    void aRunThatThrowsSomethingElseAfterARefusalIsNoFailure() throws Exception {
        assertCutShort(runOnce(ownership -> {
            revoke();
            swallowRefusal(ownership);
            throw new IllegalStateException("89 invoices were not sent");
        }));
    }

    @Test
    void aRunThatReturnsInSpiteOfAnInterruptIsCutShort() throws Exception {
        assertCutShort(runOnce(_ -> rig.pass(3_500)));
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void aRunWhoseWorkersFindTheOwnershipInvalidIsCutShort() throws Exception {
        assertCutShort(runOnce(ownership -> {
            revoke();
            try (ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor()) {
                workers.submit(ownership::isValid).get();
            }
        }));
    }

    @Test
    void aRunIsDoneAlthoughAMonitorFindsTheOwnershipInvalid() throws Exception {
        try (ExecutorService monitor = Executors.newSingleThreadExecutor()) {
            monitor.submit(() -> {}).get();
            JobState saved = runOnce(ownership -> {
                revoke();
                assertThat(isValidOn(monitor, ownership)).isFalse();
            });
            assertThat(saved.getOutcome()).isEqualTo(JobState.Outcome.SUCCEEDED);
        }
    }

    private static boolean isValidOn(Executor thread, Ownership ownership) {
        return CompletableFuture.supplyAsync(ownership::isValid, thread).join();
    }

    @Test
    void aRunThatGoesOnAfterASuspensionIsDone() throws Exception {
        rig = new AgentRig(Settings.DEFAULTS.with(BrokerKeys.LEASE_GRACE_MS, 10_000L));

        JobState saved = runOnce(ownership -> {
            rig.pass(2_100);
            assertThat(ownership.isSuspended()).isTrue();
            swallowRefusal(ownership);
            rig.renewAfterReconnect();
            ownership.guard(() -> null);
        });

        assertThat(saved.getOutcome()).isEqualTo(JobState.Outcome.SUCCEEDED);
    }

    @Test
    void aWrappedOwnershipKeepsItsInterrupts() throws Exception {
        Ownership granted = rig.leading(1, ME, 2).owned();
        Ownership wrapped = (Ownership) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Ownership.class},
                (_, method, args) -> method.invoke(granted, args));

        assertCutShort(runOnce(wrapped, _ -> rig.pass(3_500)));
    }

    @Test
    void theFirstRepeatBeginsAtOnceAndLaterOnesBackOff() throws Exception {
        Workloads.Job lapses = _ -> rig.pass(3_500);
        runOnce(lapses);
        leadAgain();
        assertThat(runOnce(rig.owned(), lapses).getCutShortRuns()).isEqualTo(2);
        leadAgain();
        job = _ -> {};
        workload.lead(rig.owned());

        attempt.run();
        assertThat(runs).isEqualTo(2);
        rig.passWithLease(1_000);
        attempt.run();

        assertThat(runs).isEqualTo(3);
        assertThat(store().getValue().toStringUtf8()).contains("SUCCEEDED").doesNotContain("cut_short");
    }

    private void leadAgain() {
        List.copyOf(rig.changed).forEach(changed -> rig.core.ownershipChanged(changed, rig.nowNs));
        rig.finishCalls();
        assertThat(rig.owned().isValid()).isTrue();
    }
}
