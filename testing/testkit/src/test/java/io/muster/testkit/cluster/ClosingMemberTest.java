package io.muster.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.MusterException;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ListCheckpointsRequest;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Application threads keep calling a real member while it closes. */
@Tag("applications-4")
@Timeout(120)
class ClosingMemberTest {
    private final Set<String> succeeded = ConcurrentHashMap.newKeySet();
    private final Set<String> failed = ConcurrentHashMap.newKeySet();
    private final Map<String, Throwable> undocumented = new ConcurrentHashMap<>();
    private final Set<String> notApplied = ConcurrentHashMap.newKeySet();
    private final AtomicInteger names = new AtomicInteger();

    private static final class Idle implements Workload {
        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    @Test
    void everyCallEndsAndNoAppliedChangeIsReportedAsRefused() throws Exception {
        try (TestCluster cluster = TestCluster.start(2, node -> new Idle())) {
            cluster.create("orders", 2, 1);
            for (int round = 0; round < 2; round++) {
                closeDuringCalls(cluster, 2, round == 1);
                cluster.restart(2);
                cluster.awaitActive();
            }
            closeDuringCalls(cluster, 1, false); // the controller
            cluster.restart(1);
            cluster.awaitActive();

            assertThat(succeeded).contains("create", "history", "local");
            assertThat(failed).contains("create", "history");
            assertThat(Answers.await(cluster.admin().listResources()).getResourcesList())
                    .extracting(ResourceInfo::getName)
                    .doesNotContainAnyElementsOf(notApplied);
            assertThat(undocumented).isEmpty();
        }
    }

    private void closeDuringCalls(TestCluster cluster, int id, boolean kills) throws Exception {
        Muster member = cluster.member(id);
        MusterAdmin admin = member.admin();
        Map<String, Callable<?>> calls = Map.of(
                "create", () -> create(admin),
                "create2", () -> create(admin),
                "status", () -> Answers.await(admin.describeStatus()),
                "checkpoints", () -> Answers.await(admin.listCheckpoints(ListCheckpointsRequest.getDefaultInstance())),
                "partitions", () -> Answers.await(admin.listPartitions(ListPartitionsRequest.getDefaultInstance())),
                "history", () -> Answers.await(admin.readHistory(ReadHistoryRequest.getDefaultInstance(), piece -> {})),
                "nodes", () -> Answers.await(admin.listNodes()),
                "local", () -> local(member));
        AtomicBoolean isOver = new AtomicBoolean();
        List<Thread> threads = new ArrayList<>();
        calls.forEach((name, call) -> threads.add(new Thread(() -> repeat(name, call, isOver), name)));
        threads.forEach(Thread::start);
        Thread.sleep(500);
        if (kills) {
            cluster.kill(id);
        } else {
            cluster.stop(id);
        }
        Thread.sleep(200);
        isOver.set(true);
        for (Thread thread : threads) {
            thread.join(15_000);
            assertThat(thread.isAlive()).as(thread.getName() + " hangs").isFalse();
        }
    }

    private static Object local(Muster member) throws InterruptedException {
        member.watch(change -> {}).close();
        member.announce(Map.of("http", "127.0.0.1:1"));
        return List.of(
                member.routes(),
                member.health(),
                member.state(),
                member.rolloutProblem(),
                member.awaitBrokers(1, Duration.ZERO),
                member.awaitOffset(Long.MAX_VALUE - 1, Duration.ofMillis(20)));
    }

    private Object create(MusterAdmin admin) {
        String name = "r" + names.incrementAndGet();
        try {
            return Answers.await(admin.createResource(CreateResourceRequest.newBuilder()
                    .setName(name)
                    .setPartitions(1)
                    .setReplicas(1)
                    .build()));
        } catch (MusterException e) {
            if (!e.code().isOutcomeUnknown()) {
                notApplied.add(name);
            }
            throw e;
        }
    }

    private void repeat(String name, Callable<?> call, AtomicBoolean isOver) {
        while (!isOver.get()) {
            try {
                call.call();
                Thread.sleep(10);
                succeeded.add(name);
            } catch (MusterException e) {
                failed.add(name);
                LockSupport.parkNanos(10_000_000);
            } catch (Exception e) {
                undocumented.put(name, e);
            }
        }
    }

    @Test
    void aClosedMemberNeitherStartsNorEndsADrainOfItsSuccessor() throws Exception {
        try (TestCluster cluster = TestCluster.start(2, node -> new Idle())) {
            cluster.create("orders", 4, 2);
            Muster closed = cluster.member(2);
            cluster.stop(2);
            cluster.restart(2);
            cluster.awaitActive();

            assertThat(closed.drain(Duration.ZERO)).isTrue();
            assertThat(Answers.await(cluster.admin().listOperations()).getOperationsList())
                    .isEmpty();

            assertThat(cluster.member(2).drain(Duration.ofSeconds(30))).isTrue();
            await().atMost(Duration.ofSeconds(30)).until(() -> hasCordonedBroker(cluster));
            closed.endDrain();
            assertThat(hasCordonedBroker(cluster)).isTrue();
        }
    }

    private static boolean hasCordonedBroker(TestCluster cluster) {
        return Answers.await(cluster.admin().listBrokers()).getBrokersList().stream()
                .anyMatch(BrokerInfo::getCordoned);
    }
}
