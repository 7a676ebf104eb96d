package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.agent.core.AgentRig.MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.core.lease.SuspendAwareClock;
import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.task.Threads;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scheduler stops an application's thread inside a guard's clock read. The parameter counts its reads of the system's clocks. */
class StoppedGuardTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final AgentRig rig =
            new AgentRig(Settings.DEFAULTS.with(BrokerKeys.LEASE_GRACE_MS, 10_000L)).leading(1, ME);
    private final Ownership ownership = rig.owned();
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private final CompletableFuture<Boolean> continues = new CompletableFuture<>();
    private volatile @Nullable Thread application;
    private int readsLeft;
    private long sleptNs;

    StoppedGuardTest() {
        rig.clock = new SuspendAwareClock(
                () -> read(rig.nowNs), () -> read((rig.nowNs + sleptNs) / MS), () -> read(rig.nowNs + sleptNs));
    }

    private long read(long value) {
        if (Thread.currentThread() == application && --readsLeft == 0) {
            stopped.complete(true);
            continues.join();
        }
        return value;
    }

    private <T> Future<T> stopAt(int read, Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        Thread thread = Threads.daemon("application", task);
        readsLeft = read;
        application = thread;
        thread.start();
        assertThat(stopped).succeedsWithin(TIMEOUT);
        return task;
    }

    private static void completes(Runnable otherThread) {
        assertThat(CompletableFuture.runAsync(otherThread)).succeedsWithin(TIMEOUT);
    }

    @AfterEach
    void continueApplication() {
        continues.complete(true);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void renewalsContinue(int read) {
        rig.freeze(250); // the guard is the first to find that all clocks must be compared
        Future<String> guard = stopAt(read, () -> ownership.guard(() -> "acted"));

        completes(() -> rig.passWithLease(10_000));

        assertThat(rig.leaseEvents).isEmpty();
        assertThat(ownership.isValid()).isTrue();
        continueApplication();
        assertThat(guard).succeedsWithin(TIMEOUT).isEqualTo("acted");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void noGuardSucceedsAfterASuspendThatTheStoppedThreadHasSeenFirst(int read) {
        sleptNs = 5_000 * MS;
        Future<String> guard = stopAt(read, () -> ownership.guard(() -> "acted"));

        completes(() -> assertThatThrownBy(() -> ownership.guard(() -> "acted")).isInstanceOf(NotOwnerException.class));

        continueApplication();
        assertThatThrownBy(() -> guard.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .hasCauseInstanceOf(NotOwnerException.class);
        assertThat(rig.clock.getAsLong() - rig.nowNs).as("it counts once").isEqualTo(sleptNs);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void aSuspendedOwnershipResumes(int read) {
        rig.pass(2_500);
        rig.freeze(250);
        Future<Boolean> check = stopAt(read, ownership::isSuspended);

        completes(() -> {
            rig.renewAfterReconnect();
            rig.passWithLease(20_000);
        });

        continueApplication();
        assertThat(check).succeedsWithin(TIMEOUT);
        assertThat(ownership.isValid())
                .as("the late thread has not ended the tenure")
                .isTrue();
    }
}
