package io.muster.agent.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Follower;
import io.muster.agent.Ownership;
import io.muster.agent.Ownership.Hold;
import io.muster.agent.Partition;
import io.muster.agent.Preparation;
import io.muster.agent.ReplicaView;
import io.muster.agent.ResourceDetails;
import io.muster.agent.Workload;
import io.muster.agent.core.lease.TestLeases;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.DropPermit;
import io.muster.agent.core.port.ElectionEntries;
import io.muster.agent.core.port.PreparationHandle;
import io.muster.agent.core.readyset.ViewDelivery;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("gate")
class CallbackRunnerTest {
    private final AtomicLong clock = new AtomicLong();
    private final CountDownLatch open = new CountDownLatch(1);
    private final List<String> began = new CopyOnWriteArrayList<>();
    private final Map<Long, String> returned = new ConcurrentHashMap<>();
    private final List<String> measured = new CopyOnWriteArrayList<>();
    private final CallbackRunner runner = new CallbackRunner(
            new Application(new Slow(), new ElectionEntries()),
            1,
            1,
            true,
            clock::get,
            (kind, waitedNs, ranNs, failed) -> measured.add(kind + (failed ? " failed" : "")),
            LeadMarks.inMemory(),
            (callback, failure) -> returned.put(callback.id(), failure == null ? "ok" : failure.toString()));
    private final CompletableFuture<Integer> copy = new CompletableFuture<>();
    private final List<Duration> timesLeft = new CopyOnWriteArrayList<>();
    private long nextId = 1;

    /** Blocks on resources named "slow", throws on those named "broken". */
    private final class Slow implements Workload {
        private void call(String what, Partition partition) throws Exception {
            began.add(what + " " + partition);
            if (partition.resource().equals("slow")) {
                open.await();
            }
            if (partition.resource().equals("broken")) {
                throw new AssertionError("broken");
            }
        }

        @Override
        public void prepare(Partition partition) throws Exception {
            call("prepare", partition);
        }

        @Override
        public void replicasChanged(ReplicaView view) throws Exception {
            call("replicasChanged", view.partition());
        }

        @Override
        public @Nullable CompletionStage<?> prepareAsync(Preparation preparation) throws Exception {
            if (!preparation.partition().resource().equals("async")) {
                return null;
            }
            preparation.onCancel(() -> copy.completeExceptionally(new IOException("stopped")));
            began.add("copy");
            return copy.thenApply(bytes -> bytes);
        }

        @Override
        public void lead(Ownership ownership) throws Exception {
            call("lead", ownership.partition());
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) throws Exception {
            timesLeft.add(timeLeft);
            call("release", ownership.partition());
        }

        @Override
        public void beforeRelease(Ownership ownership, Duration timeLeft) throws Exception {
            call("beforeRelease", ownership.partition());
        }

        @Override
        public void propertiesChanged(Partition partition, Map<String, String> properties) throws Exception {
            call("propertiesChanged", partition);
        }

        @Override
        public void drop(Partition partition) throws Exception {
            call("drop", partition);
        }
    }

    private record Named(Partition partition) implements Ownership {
        @Override
        public int nodeId() {
            return 1;
        }

        @Override
        public ResourceDetails resource() {
            return new ResourceDetails(partition.resource(), 1, 1, false, Map.of(), Map.of());
        }

        @Override
        public void giveUp(String reason) {}

        @Override
        public long epoch() {
            return 1;
        }

        @Override
        public long validUntilNanos() {
            return 0;
        }

        @Override
        public boolean isValid() {
            return true;
        }

        @Override
        public <T> T guardAndConfirm(Callable<T> action) throws Exception {
            return guard(action);
        }

        @Override
        public boolean isSuspended() {
            return false;
        }

        @Override
        public boolean awaitValid(Duration timeout) {
            return true;
        }

        @Override
        public void reportLoad(double load) {}

        @Override
        public Optional<byte[]> checkpoint() {
            return Optional.empty();
        }

        @Override
        public CompletionStage<Void> saveCheckpoint(byte[] value) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Hold hold() {
            return () -> {};
        }

        @Override
        public <T> T guard(Callable<T> action) throws Exception {
            return action.call();
        }
    }

    private Callback run(CallbackKind kind, String resource, int number) {
        Partition partition = new Partition(resource, resource.hashCode(), number);
        long id = nextId++;
        Callback callback = switch (kind) {
            case PREPARE -> new Callback.Prepare(id, new PreparationHandle(partition, Map.of(), each -> {}));
            case LEAD -> new Callback.Lead(id, new Named(partition));
            case BEFORE_RELEASE -> new Callback.BeforeRelease(id, new Named(partition), Duration.ofSeconds(5));
            case RELEASE -> new Callback.Release(id, new Named(partition), Duration.ofSeconds(5));
            case DROP -> new Callback.Drop(id, partition, new DropPermit(TestLeases.lease(() -> 0, Long.MAX_VALUE)));
            case REPLICAS_CHANGED ->
                new Callback.ReplicasChanged(
                        id,
                        partition,
                        OptionalLong.empty(),
                        new ViewDelivery(
                                new ReplicaView(partition, new Follower(1, 1, 1, 1), null, List.of(), 1),
                                false,
                                false));
            case PROPERTIES_CHANGED -> new Callback.PropertiesChanged(id, partition, OptionalLong.empty(), Map.of());
        };
        runner.run(callback);
        return callback;
    }

    private void cancel(Callback callback) {
        Callback.Prepare prepare = (Callback.Prepare) callback;
        prepare.preparation().cancel();
        runner.cancel(prepare);
    }

    /** Fills the lane with calls of one resource that hang, up to its cap, and leaves more waiting. */
    private void saturate(CallbackKind kind) {
        for (int i = 0; i < 20; i++) {
            run(kind, "slow", i);
        }
        for (int hanging = 1; hanging <= 8; hanging++) {
            int expected = hanging;
            await().until(() -> began.size() >= expected);
            clock.addAndGet(Lane.SLOW_AFTER_NS + 1);
            runner.look();
        }
    }

    @AfterEach
    void close() {
        open.countDown();
        runner.close();
    }

    @Test
    void makesEveryKindOfCallOfAReplica() {
        for (CallbackKind kind : EnumSet.complementOf(EnumSet.of(CallbackKind.REPLICAS_CHANGED))) {
            run(kind, "orders", 0);
        }
        await().until(() -> returned.size() == 6);
        assertThat(began)
                .containsExactlyInAnyOrder(
                        "prepare orders/0",
                        "propertiesChanged orders/0",
                        "lead orders/0",
                        "beforeRelease orders/0",
                        "release orders/0",
                        "drop orders/0");
        assertThat(returned.values()).containsOnly("ok");
    }

    @Test
    void whateverIsThrownIsAnAnswer() {
        run(CallbackKind.PREPARE, "broken", 0);
        run(CallbackKind.PREPARE, "orders", 1);
        await().until(() -> returned.size() == 2);
        assertThat(returned.get(1L)).contains("broken");
        assertThat(returned.get(2L)).isEqualTo("ok");
        assertThat(measured).contains("PREPARE failed", "PREPARE");
    }

    @Test
    void slowPrepareDoesNotStandInTheWayOfRelease() {
        run(CallbackKind.PREPARE, "slow", 0);
        run(CallbackKind.PREPARE, "slow", 1);
        run(CallbackKind.RELEASE, "orders", 2);
        await().untilAsserted(() -> assertThat(returned).containsKey(3L));
    }

    @Test
    void leadsThatHangDoNotDelayARelease() {
        saturate(CallbackKind.LEAD);

        Callback release = run(CallbackKind.RELEASE, "orders", 3);

        await().untilAsserted(() -> assertThat(returned).containsKey(release.id()));
    }

    @ParameterizedTest
    @EnumSource
    void oneResourceDoesNotStarveAnother(CallbackKind kind) {
        saturate(kind);

        IntStream.range(0, 50).forEach(number -> run(kind, "orders", number));

        await().until(() -> returned.size() == 50);
        runner.look();
        assertThat(runner.delayed()).isEqualTo(12);
        open.countDown();
        await().until(() -> returned.size() == 70 && runner.delayed() == 0);
    }

    @Test
    void aCancelledPrepareIsInterruptedOrNeverMade() {
        Callback running = run(CallbackKind.PREPARE, "slow", 0);
        Callback queued = run(CallbackKind.PREPARE, "slow", 1);
        await().until(() -> began.size() == 1);

        cancel(queued);
        cancel(running);

        await().until(() -> returned.size() == 2);
        assertThat(returned.get(running.id())).contains("InterruptedException");
        assertThat(began).containsExactly("prepare slow/0");
        assertThat(measured).containsExactly("PREPARE");
    }

    @Test
    void anAsynchronousPrepareHoldsNoThreadAndEndsWithItsStage() {
        Callback call = run(CallbackKind.PREPARE, "async", 0);
        await().until(() -> began.size() == 1 && runner.running() == 0);
        assertThat(returned).isEmpty();

        copy.complete(1);

        assertThat(returned).containsEntry(call.id(), "ok");
    }

    @Test
    void anAsynchronousPrepareHangsWhenItMakesNoProgress() {
        PreparationHandle preparation = ((Callback.Prepare) run(CallbackKind.PREPARE, "async", 0)).preparation();
        await().until(() -> began.size() == 1 && runner.running() == 0);
        clock.addAndGet(11 * Lane.SLOW_AFTER_NS);
        preparation.reportProgress(1, 2);
        assertThat(runner.hung()).isZero();

        clock.addAndGet(11 * Lane.SLOW_AFTER_NS);

        assertThat(runner.hung()).isOne();
    }

    @Test
    void aReleaseThatWaitedForAThreadHasLessTimeLeft() {
        run(CallbackKind.RELEASE, "slow", 0);
        run(CallbackKind.RELEASE, "slow", 1);
        await().until(() -> began.size() == 1);

        clock.addAndGet(2 * Lane.SLOW_AFTER_NS);

        await().untilAsserted(
                        () -> assertThat(timesLeft).containsExactly(Duration.ofSeconds(5), Duration.ofSeconds(3)));
    }

    @Test
    void aProxyThatKnowsOnlyPrepareStillInterceptsIt() throws Exception {
        Workload proxy = (Workload) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Workload.class}, (self, method, arguments) -> {
                    began.add(method.getName());
                    return null;
                });
        Partition partition = new Partition("orders", 1, 0);
        PreparationHandle preparation = new PreparationHandle(partition, Map.of(), each -> {});

        assertThat(new Application(proxy, new ElectionEntries())
                        .call(new Callback.Prepare(1, preparation))
                        .get())
                .isNull();

        assertThat(began).endsWith("prepare");
    }

    @Test
    void anAsynchronousPrepareHearsOfItsCancellation() {
        Callback call = run(CallbackKind.PREPARE, "async", 0);
        await().until(() -> began.size() == 1);

        cancel(call);

        await().untilAsserted(() -> assertThat(returned.get(call.id())).isEqualTo("java.io.IOException: stopped"));
    }

    @Test
    void callsThatHangNoLongerCountAndAreShown() {
        for (int i = 0; i < 5; i++) {
            run(CallbackKind.LEAD, "slow", i);
        }
        for (int hanging = 1; hanging <= 5; hanging++) {
            int expected = hanging;
            await().until(() -> began.size() >= expected);
            assertThat(runner.running()).isEqualTo(expected);
            clock.addAndGet(Lane.SLOW_AFTER_NS + 1);
            runner.look();
        }
        assertThat(runner.hung()).isZero();
        clock.addAndGet(10 * Lane.SLOW_AFTER_NS);
        assertThat(runner.hung()).isEqualTo(5);
    }

    /** Nobody but the runner itself looks. */
    @Test
    void callsThatWaitBehindAHangingOneAreMadeInTime() {
        run(CallbackKind.LEAD, "slow", 0);
        run(CallbackKind.LEAD, "slow", 1);
        await().until(() -> began.size() == 1);
        clock.addAndGet(Lane.SLOW_AFTER_NS + 1);

        await().untilAsserted(() -> assertThat(began).hasSize(2));
    }

    @Test
    void laneGrowsNoFurtherThanItsCap() {
        saturate(CallbackKind.LEAD);

        assertThat(runner.running()).isEqualTo(8);
        assertThat(runner.waiting()).isEqualTo(12);
    }

    @Test
    void thousandsOfCallsAllReturn() {
        for (int i = 0; i < 5_000; i++) {
            run(CallbackKind.LEAD, "orders", i);
            run(CallbackKind.PREPARE, "orders", i);
        }
        await().until(() -> returned.size() == 10_000);
        await().until(() -> runner.running() == 0);
        assertThat(runner.waiting()).isZero();
    }

    @Test
    void aLaneThatGetsNoThreadTriesAgain() {
        Deque<Runnable> given = new ArrayDeque<>();
        boolean[] none = {true};
        Executor threads = task -> {
            if (none[0]) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            given.add(task);
        };
        List<String> made = new ArrayList<>();
        Lane lane = new Lane(1, 1, clock::get, threads, (callback, waitedNs) -> made.add(callback.toString()));
        Partition partition = new Partition("orders", 1, 0);
        lane.add(new Callback.PropertiesChanged(1, partition, OptionalLong.empty(), Map.of()));
        assertThat(lane.waiting()).isEqualTo(1);
        none[0] = false;
        lane.pump();
        given.remove().run();
        assertThat(made).hasSize(1);
    }
}
