package io.muster.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.muster.KeyedWorkload;
import io.muster.Workloads;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.routes.Routes;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("gate")
class KeyedWorkloadTest {
    private static final Duration OFTEN = Duration.ofMillis(1);
    private static final Duration ONCE = Duration.ofHours(1);
    private static final List<String> KEYS =
            IntStream.range(0, 40).mapToObj(i -> "customer-" + i).toList();

    private final FakeOwnership ownership = FakeOwnership.of("billing", 0, 7);
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final CountDownLatch unblocked = new CountDownLatch(1);

    @AfterEach
    void endTheWorkers() {
        ownership.end();
        unblocked.countDown();
    }

    private KeyedWorkload lead(KeyedWorkload workload, String... keys) {
        workload.setKeys(List.of(keys));
        workload.lead(ownership);
        return workload;
    }

    private static List<String> keysOf(int partition, int partitions) {
        return KEYS.stream()
                .filter(key -> Routes.partitionOf(key.getBytes(UTF_8), partitions) == partition)
                .toList();
    }

    private void assertQuiet() throws InterruptedException {
        assertThat(events.poll(300, TimeUnit.MILLISECONDS)).isNull();
    }

    @Test
    void onlyTheKeysOfTheOwnedPartitionRunAndEachStepIsGuarded() throws Exception {
        ownership.withPartitions(4);
        lead(
                Workloads.perKey(ONCE, (key, _) -> events.add(ownership.running() > 0 ? key : "unguarded")),
                KEYS.toArray(String[]::new));

        await().untilAsserted(() -> assertThat(events).containsExactlyInAnyOrderElementsOf(keysOf(0, 4)));
    }

    @Test
    void aChangeOfTheSetDoesNotDisturbTheKeysThatStay() throws Exception {
        KeyedWorkload workload = lead(Workloads.perKey(ONCE, (key, _) -> events.add(key)), "stays");
        assertThat(events.take()).isEqualTo("stays");

        workload.setKeys(List.of("stays", "new", "new"));

        assertThat(events.take()).isEqualTo("new");
        assertQuiet();
    }

    @Test
    void aKeyThatHangsOrFailsDelaysNoOther() {
        AtomicInteger steps = new AtomicInteger();
        AtomicInteger failures = new AtomicInteger();
        lead(
                Workloads.perKey(OFTEN, (key, _) -> {
                    switch (key) {
                        case "hangs" -> unblocked.await();
                        case "fails" -> throw new AssertionError("failure " + failures.incrementAndGet());
                        default -> steps.incrementAndGet();
                    }
                }),
                "hangs",
                "fails",
                "works");

        await().until(() -> steps.get() > 50 && failures.get() > 1);
        assertThat(failures.get()).as("with a backoff").isLessThan(5);
        assertThat(ownership.givenUpFor()).isEmpty();
    }

    @Test
    void aKeyThatIsAddedAgainWaitsForItsLastWorker() throws Exception {
        KeyedWorkload workload = lead(
                Workloads.perKey(ONCE, (_, mine) -> {
                    events.add("begins");
                    Uninterruptibles.awaitUninterruptibly(unblocked);
                    events.add("ends, valid: " + mine.isValid());
                }),
                "key");
        assertThat(events.take()).isEqualTo("begins");

        workload.remove("key");
        workload.add("key");
        assertQuiet();
        unblocked.countDown();

        assertThat(List.of(events.take(), events.take(), events.take()))
                .containsExactly("ends, valid: false", "begins", "ends, valid: true");
    }

    @Test
    void aRemovedKeyIsRefusedItsGuards() throws Exception {
        BlockingQueue<Ownership> given = new LinkedBlockingQueue<>();
        KeyedWorkload workload = lead(Workloads.perKey(ONCE, (_, mine) -> given.add(mine)), "key");
        Ownership mine = given.take();

        workload.remove("key");

        assertThatThrownBy(() -> mine.guard(() -> true)).isInstanceOf(NotOwnerException.class);
        assertThatThrownBy(mine::hold).isInstanceOf(NotOwnerException.class);
        assertThat(ownership.isValid()).isTrue();
    }

    @Test
    void aLongLivedWorkerIsInterruptedBetweenItsStepsAndAwaited() throws Exception {
        Semaphore stepEnds = new Semaphore(0);
        KeyedWorkload workload = lead(
                Workloads.perKey((_, mine) -> {
                    events.add("guarded actions: " + ownership.running());
                    try {
                        mine.guard(() -> {
                            events.add("step");
                            stepEnds.acquire();
                            return events.add("step ends");
                        });
                        Thread.sleep(ONCE);
                    } finally {
                        events.add("closes");
                        Uninterruptibles.awaitUninterruptibly(unblocked);
                    }
                }),
                "key");
        assertThat(List.of(events.take(), events.take())).containsExactly("guarded actions: 0", "step");

        ownership.handOver();
        Thread.ofVirtual().start(new FutureTask<>(() -> {
            workload.release(ownership, ONCE);
            return events.add("released");
        }));
        assertQuiet();
        stepEnds.release();
        assertThat(List.of(events.take(), events.take())).containsExactly("step ends", "closes");
        assertQuiet();
        unblocked.countDown();

        assertThat(events.take()).isEqualTo("released");
    }

    @Test
    void aStepThatOutlastsTheReleaseTimeoutIsInterrupted() throws Exception {
        KeyedWorkload workload = lead(
                Workloads.perKey(OFTEN, (_, _) -> {
                    try {
                        events.add("begins");
                        Thread.sleep(ONCE);
                    } finally {
                        events.add("ends");
                    }
                }),
                "key");
        assertThat(events.take()).isEqualTo("begins");

        ownership.handOver();
        workload.release(ownership, Duration.ofMillis(10));

        assertThat(events.take()).isEqualTo("ends");
        assertQuiet();
    }

    @Test
    void afterAGrowthTheKeysFollowTheirPartitions() throws Exception {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        KeyedWorkload workload = lead(Workloads.perKey(ONCE, (key, _) -> seen.add(key)), KEYS.toArray(String[]::new));
        await().until(() -> seen.size() == KEYS.size() && ownership.running() == 0);
        ownership.handOver();
        workload.release(ownership, Duration.ZERO);
        seen.clear();

        FakeOwnership grown = FakeOwnership.of("billing", 2, 8).withPartitions(3);
        workload.lead(grown);

        await().untilAsserted(() -> assertThat(seen).containsExactlyInAnyOrderElementsOf(keysOf(2, 3)));
        workload.release(grown, Duration.ZERO);
    }

    @Test
    void afterARestoreHasUndoneAGrowthTheKeysFollowTheirPartitions() throws Exception {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        ownership.withPartitions(5);
        KeyedWorkload workload = lead(Workloads.perKey(ONCE, (key, _) -> seen.add(key)), KEYS.toArray(String[]::new));
        await().until(() -> seen.size() == keysOf(0, 5).size() && ownership.running() == 0);
        ownership.handOver();
        workload.release(ownership, Duration.ZERO);
        seen.clear();

        FakeOwnership restored = FakeOwnership.of("billing", 2, 8).withPartitions(3);
        workload.lead(restored);

        await().untilAsserted(() -> assertThat(seen).containsExactlyInAnyOrderElementsOf(keysOf(2, 3)));
        workload.release(restored, Duration.ZERO);
    }

    @Test
    void badInputIsRefusedAndChangesNothing() throws Exception {
        KeyedWorkload workload = lead(Workloads.perKey(OFTEN, (key, _) -> events.add(key)), "key");

        assertThatThrownBy(() -> Workloads.perKey(Duration.ZERO, (_, _) -> {})).hasMessageContaining("positive");
        assertThatThrownBy(() -> workload.setKeys(Collections.singleton(null)))
                .isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> workload.lead(FakeOwnership.of("other", 0, 1)))
                .hasMessageContaining("create a workload for each resource");

        events.clear();
        assertThat(events.take()).isEqualTo("key");
    }
}
