package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannelBuilder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.error.MusterException;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.node.LocalCluster;
import io.muster.node.config.NodeConfigReader;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.CreateResourceRequest;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("gate")
class MusterTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    @TempDir
    Path dir;

    private static final class Names implements Workload {
        final Set<String> led = ConcurrentHashMap.newKeySet();
        volatile @Nullable Ownership last;
        volatile String problem = "";

        @Override
        public String unhealthyReason() {
            return problem;
        }

        @Override
        public void lead(Ownership ownership) {
            last = ownership;
            led.add(ownership.partition().toString());
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {
            led.remove(ownership.partition().toString());
        }
    }

    @Test
    void aKillDuringTheHandOverKeepsTheDirectoryLockedUntilTheFlushEnds() throws Exception {
        CountDownLatch flushing = new CountDownLatch(1);
        CountDownLatch killed = new CountDownLatch(1);
        CompletableFuture<Boolean> outlivedTheMember = new CompletableFuture<>();
        DataDirectory data = DataDirectory.buffered(Files.createDirectory(dir.resolve("app")), () -> {
            flushing.countDown();
            outlivedTheMember.complete(killed.await(3, TimeUnit.SECONDS));
        });
        try (LocalCluster cluster = new LocalCluster(dir, 1, 0);
                Muster muster = Muster.builder(cluster.config(1))
                        .data(data)
                        .onFailure(exit -> {})
                        .handlesAll()
                        .join(new Names())) {
            assertThat(muster.awaitUnfenced(SOON)).isTrue();
            CompletableFuture<Void> handOver = CompletableFuture.runAsync(muster::handOver);
            flushing.await();

            muster.kill();
            killed.countDown();

            handOver.get();
            assertThat(outlivedTheMember.get()).isFalse();
        }
    }

    @Test
    void aMemberJoinsIsGivenWorkKnowsWhoLeadsAndLeaves() throws Exception {
        Names names = new Names();
        try (LocalCluster cluster = new LocalCluster(dir, 1, 0)) {
            Path config = cluster.config(1);
            try (Muster muster = Muster.builder(config)
                    .set("broker.endpoints", "client=h:9")
                    .onFailure(exit -> {})
                    .handlesAll()
                    .join(names)) {
                assertThat(muster.awaitUnfenced(SOON)).isTrue();
                assertThat(muster.leaderOf("orders", 0)).isEmpty();
                createOrders(config);
                await().atMost(SOON).until(() -> names.led.equals(Set.of("orders/0", "orders/1")));
                assertThat(muster.nodeId()).isEqualTo(1);
                assertThat(muster.routes().resources()).containsExactly("orders");
                assertThat(muster.routes().partitionsOf("orders")).isEqualTo(2);
                assertThat(muster.leaderOf("orders", 1)).hasValueSatisfying(leader -> {
                    assertThat(leader.nodeId()).isEqualTo(1);
                    assertThat(leader.epoch()).isPositive();
                    assertThat(leader.endpoints()).isEqualTo(Map.of("client", "h:9"));
                });
            }
            assertThat(names.led).isEmpty();
        }
    }

    @Test
    void aMemberThatIsNoVoterKnowsTheRoutesOfTheWholeCluster() throws Exception {
        Names names = new Names();
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1)) {
            cluster.start(1);
            cluster.awaitUnfenced();
            cluster.create("orders", 2, 1);
            try (Muster muster = Muster.builder(cluster.config(2))
                    .onFailure(exit -> {})
                    .handlesAll()
                    .join(names)) {
                assertThat(muster.awaitUnfenced(SOON)).isTrue();
                assertThat(muster.routes().partitionsOf("orders")).isEqualTo(2);
                await().atMost(SOON) // one of them may be moving here
                        .until(() -> muster.leaderOf("orders", 0).isPresent()
                                && muster.leaderOf("orders", 1).isPresent());
            }
        }
    }

    @Test
    void aProgramWaitsForTheBrokersThatItsReplicasNeed() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1);
                Muster first = Muster.builder(cluster.config(1))
                        .onFailure(exit -> {})
                        .handlesAll()
                        .join(new Names())) {
            assertThat(first.awaitBrokers(1, SOON)).isTrue();
            assertThat(first.awaitBrokers(2, Duration.ZERO)).isFalse();
            try (Muster second = Muster.builder(cluster.config(2))
                    .onFailure(exit -> {})
                    .handlesAll()
                    .join(new Names())) {
                assertThat(first.awaitBrokers(2, SOON)).isTrue();
                assertThat(second.awaitBrokers(2, SOON)).isTrue();
                Answers.await(second.admin().ensureResource("orders", ResourceSpec.of(4, 2)));
            }
            first.close();
            assertThat(first.awaitBrokers(1, SOON)).isFalse();
        }
    }

    @Test
    void aWrongConfigIsRefused() {
        Path absent = dir.resolve("absent.properties");
        assertThatThrownBy(() -> Muster.join(absent, new Names()))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining("no such file");
    }

    @Test
    void aClusterForDevelopmentDoesNotWaitForAnUnhealthyWorkload() throws Exception {
        Names names = new Names();
        names.problem = "the store is not open yet";
        try (Muster muster = Muster.dev(names)) {
            assertThat(muster.state()).isNotEqualTo(MemberState.ACTIVE);
            names.problem = "";
            assertThat(muster.awaitUnfenced(SOON)).isTrue();
        }
    }

    @Test
    void aClusterForDevelopmentIsOneLine() throws Exception {
        Names names = new Names();
        try (Muster muster = Muster.dev(names)) {
            assertThat(muster.state()).isEqualTo(MemberState.ACTIVE);
            muster.admin()
                    .ensureResource("orders", ResourceSpec.of(3, 1))
                    .toCompletableFuture()
                    .join();
            await().atMost(SOON).until(() -> names.led.size() == 3);
            Ownership ownership = Objects.requireNonNull(names.last);
            assertThat(ownership.nodeId()).isEqualTo(muster.nodeId());
            assertThat(ownership.resource().partitions()).isEqualTo(3);
            assertThat(muster.state()).isEqualTo(MemberState.ACTIVE);
            assertThat(muster.health()).isEqualTo(new Health(true, List.of(), List.of()));
            assertThat(muster.admin()).isSameAs(muster.admin());

            Map<String, String> opened = Map.of("http", "127.0.0.1:4711");
            muster.announce(opened);
            await().atMost(SOON)
                    .until(() -> muster.leaderOf("orders", 0)
                            .filter(leader -> leader.endpoints().equals(opened))
                            .isPresent());
        }
        assertThat(names.led).isEmpty();
    }

    @Test
    void aProgramBringsUpItsClusterWithoutAFile() throws Exception {
        Names names = new Names();
        List<String> states = new CopyOnWriteArrayList<>();
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        try (LocalCluster cluster = new LocalCluster(dir, 1, 0)) {
            Muster.Builder builder = Muster.builder()
                    .formatIfBlank("6f1c6c0e-53b5-4a57-9d0e-2f9a7a2d8f10")
                    .onState((from, to, reason) -> {
                        states.add(from + " -> " + to);
                        throw new IllegalStateException("the program's own fault");
                    })
                    .meterRegistry(meters)
                    .onFailure(exit -> {});
            for (String line : Files.readAllLines(cluster.config(1))) {
                builder.set(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
            }
            Path data = dir.resolve("new");
            try (Muster muster =
                    builder.set("log.dir", data.toString()).handlesAll().join(names)) {
                assertThat(muster.awaitUnfenced(SOON)).isTrue();
                assertThat(meters.getMeters())
                        .anyMatch(meter -> meter.getId().getName().startsWith("muster.agent"))
                        .anyMatch(meter -> meter.getId().getName().startsWith("ratis_log_worker"));
                assertThat(StorageDirectory.read(data).clusterId()).isEqualTo("6f1c6c0e-53b5-4a57-9d0e-2f9a7a2d8f10");
            }
            assertThat(meters.getMeters())
                    .extracting(meter -> meter.getId().getName())
                    .isEmpty();
            assertThat(states)
                    .startsWith("JOINING -> FENCED", "FENCED -> ACTIVE")
                    .endsWith("LEAVING -> STOPPED");
        }
    }

    @Test
    void aProgramThatLacksValuesIsToldAll() {
        assertThatThrownBy(
                        () -> Muster.builder().set("node.idd", "7").handlesAll().join(new Names()))
                .isInstanceOf(MusterException.class)
                .hasMessageStartingWith("The configuration of this program has ")
                .hasMessageContainingAll(
                        "given by the program: unknown key node.idd; did you mean node.id?",
                        "process.roles",
                        "log.dir");
    }

    @Test
    void aMemberThatDrainsLeadsNothingAndStays() throws Exception {
        Names names = new Names();
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1)) {
            cluster.start(1);
            cluster.awaitUnfenced();
            try (Muster muster = Muster.builder(cluster.config(2))
                    .onFailure(exit -> {})
                    .handlesAll()
                    .join(names)) {
                assertThat(muster.awaitUnfenced(SOON)).isTrue();
                cluster.create("orders", 4, 2);
                await().atMost(SOON).until(() -> names.led.size() == 2);

                assertThat(muster.drain(SOON)).isTrue();
                await().atMost(SOON).until(names.led::isEmpty);
                assertThat(muster.state()).isEqualTo(MemberState.ACTIVE);

                muster.endDrain();
                await().atMost(SOON).until(() -> names.led.size() == 2);
            }
        }
    }

    private static void createOrders(Path config) {
        var channel = ManagedChannelBuilder.forTarget(
                        NodeConfigReader.read(config).listener().toString())
                .usePlaintext()
                .build();
        try {
            var created = AdminServiceGrpc.newBlockingStub(channel)
                    .createResource(CreateResourceRequest.newBuilder()
                            .setName("orders")
                            .setPartitions(2)
                            .setReplicas(1)
                            .build());
            assertThat(created.getOffset()).isPositive();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aClosedDevelopmentMemberLeavesNothingBehind() {
        WeakReference<Workload> workload = developAndClose();
        await().atMost(SOON).until(() -> {
            System.gc();
            return workload.get() == null;
        });
    }

    private WeakReference<Workload> developAndClose() {
        Workload workload = new Names();
        Muster muster = Muster.dev(workload);
        Path data = muster.node().config().logDir();
        assertThat(data).exists();
        muster.close();
        assertThat(data.getParent()).doesNotExist();
        return new WeakReference<>(workload);
    }
}
