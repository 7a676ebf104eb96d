package io.muster.it.applications;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.Credentials;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.it.Certificates;
import io.muster.it.compat.Cli;
import io.muster.it.compat.Nodes;
import io.muster.it.jvm.JvmNode;
import io.muster.rpc.v1.CheckpointInfo;
import io.muster.rpc.v1.ListCheckpointsRequest;
import io.muster.testkit.cluster.TestCluster;
import io.muster.testkit.process.NodeHosts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints on real nodes. */
class CheckpointClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    @TempDir
    Path dir;

    private final Owners owners = new Owners();

    /** Appends "+" to the checkpoint in {@code release}, and does not wait for that save. */
    private static final class Owners implements Workload {
        private final Map<Integer, Ownership> newest = new ConcurrentHashMap<>();
        private final Map<Ownership, String> read = new ConcurrentHashMap<>();

        @Override
        public void lead(Ownership ownership) {
            read.put(ownership, text(ownership));
            newest.put(ownership.partition().number(), ownership);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {
            ownership.saveCheckpoint((text(ownership) + "+").getBytes(UTF_8));
        }

        private static String text(Ownership ownership) {
            return new String(ownership.checkpoint().orElse(new byte[0]), UTF_8);
        }

        Ownership of(int partition) {
            return await().atMost(TIMEOUT)
                    .until(() -> newest.get(partition), owner -> owner != null && owner.isValid());
        }

        /** What the successor of {@code previous} has read in its {@code lead}. */
        String readAfter(Ownership previous) {
            int partition = previous.partition().number();
            await().atMost(TIMEOUT).until(() -> newest.get(partition) != previous);
            return read.getOrDefault(newest.get(partition), "");
        }
    }

    private static void save(Ownership ownership, String value) {
        assertThat(ownership.saveCheckpoint(value.getBytes(UTF_8))).succeedsWithin(TIMEOUT);
    }

    /** The long election timeout keeps the controller in office after it has lost its majority. */
    @Test
    @Tag("applications-4")
    void aControllerWithoutAMajorityListsOnlyWhatItMarksAsStale() throws Exception {
        Map<String, String> slow = Map.of("quorum.election.timeout.ms", "8000", "broker.session.timeout.ms", "20000");
        try (Nodes cluster = Nodes.prepare(dir, 3, 0, id -> owners, slow).startAll()) {
            cluster.create("orders", 1, 1);
            save(owners.of(0), "cursor-41");
            int controller = cluster.controllerId();
            try (MusterAdmin admin = cluster.node(controller).admin()) {
                Callable<Boolean> isStale = () -> admin.listCheckpoints(ListCheckpointsRequest.getDefaultInstance())
                        .toCompletableFuture()
                        .get()
                        .getStale();
                assertThat(isStale.call()).isFalse();

                cluster.nodes().stream().filter(node -> node.id() != controller).forEach(JvmNode::kill);
                await().atMost(TIMEOUT).until(isStale);
                Cli strict = cluster.run("checkpoints", "list", "--values", "--timeout", "1s");

                assertThat(strict.code()).as(strict.all()).isNotZero();
                assertThat(strict.out()).doesNotContain("cursor-41");
                assertThat(isStale.call()).as("it still answers").isTrue();
            }
        }
    }

    @Test
    @Tag("faults-2")
    void brokerOnlyNodesHandOverWithTlsAndOnlyOperatorsChangeValues() throws Exception {
        Certificates certificates = Certificates.issue(dir.resolve("tls"), 3, NodeHosts.LOOPBACK);
        String anna = certificates.config(Certificates.ANNA);
        String bob = certificates.config(Certificates.BOB);
        try (Credentials operator = Credentials.read(Path.of(anna));
                Nodes cluster = Nodes.prepare(dir, 1, 2, id -> owners, certificates.required(Map.of()))) {
            cluster.connectWith(operator);
            cluster.startAll();
            assertThat(run(cluster, anna, "brokers cordon 1").code()).isZero();
            cluster.create("orders", 1, 2);
            Ownership first = owners.of(0);
            assertThat(first.nodeId()).isGreaterThan(1);
            save(first, "cursor-41");
            for (JvmNode node : cluster.nodes()) {
                try (MusterAdmin admin = node.admin()) {
                    assertThat(read(admin, "orders", 0)).contains("cursor-41");
                    assertThat(read(admin, "absent", 0)).isEmpty();
                    assertThatExceptionOfType(MusterException.class)
                            .isThrownBy(() -> read(admin, "orders", 1))
                            .withMessageContaining("has partitions 0 to 0");
                }
            }

            cluster.node(first.nodeId()).stop();
            assertThat(owners.readAfter(first)).isEqualTo("cursor-41+");

            Ownership second = owners.of(0);
            assertThat(run(cluster, bob, "checkpoints list --values").out()).contains("orders/0", "cursor-41+");
            assertThat(List.of("checkpoints list", "history --kind CHECKPOINT", "history"))
                    .allSatisfy(command -> {
                        Cli result = run(cluster, bob, command);
                        assertThat(result.code()).as(result.all()).isZero();
                        assertThat(result.out()).doesNotContain("cursor-41");
                        assertThat(result.out().contains("Owners saved")).isEqualTo(command.contains("--kind"));
                    });
            assertThat(Cli.ok("log dump -c", cluster.node(1).config()))
                    .contains("orders/0  checkpoint of 9 bytes")
                    .doesNotContain("cursor-41");
            assertThat(Cli.ok("log dump -o json -c", cluster.node(1).config())).doesNotContain("Y3Vyc29yLTQx");
            assertThat(run(cluster, anna, "checkpoints set orders/0 7").err()).contains("resources pause orders");
            run(cluster, anna, "resources pause orders");
            assertThat(Stream.of("checkpoints set orders/0 7", "checkpoints clear orders"))
                    .allMatch(command -> run(cluster, bob, command).err().contains("viewer"));
            cluster.awaitThat(
                    "the partition is released",
                    () -> run(cluster, anna, "checkpoints set orders/0 --base64 Nw==")
                                    .code()
                            == 0);
            assertThat(run(cluster, anna, "health").out()).doesNotContain("restore");
            run(cluster, anna, "resources resume orders");
            assertThat(owners.readAfter(second)).isEqualTo("7");
        }
    }

    private static Optional<String> read(MusterAdmin admin, String resource, int partition) {
        return Answers.await(admin.readCheckpoint(resource, partition)).map(value -> new String(value, UTF_8));
    }

    @Test
    @Tag("applications-4")
    void aMemberReadsTheCheckpointOfOnePartition() {
        try (Muster muster = Muster.dev(owners)) {
            MusterAdmin admin = muster.admin();
            assertThat(read(admin, "orders", 0)).isEmpty();
            assertThat(read(admin, "orders", 7)).isEmpty();
            Answers.await(admin.ensureResource("orders", ResourceSpec.of(5, 1)));
            save(owners.of(1), "one");
            save(owners.of(3), "");

            assertThat(IntStream.range(0, 5)
                            .mapToObj(p -> read(admin, "orders", p).orElse("none")))
                    .containsExactly("none", "one", "none", "", "none");
            ListCheckpointsRequest inPages =
                    ListCheckpointsRequest.newBuilder().setPageSize(1).build();
            assertThat(Answers.await(admin.listCheckpoints(inPages)).getCheckpointsList())
                    .map(CheckpointInfo::getPartition)
                    .containsExactly(1, 3);
            for (int outside : new int[] {5, -1, Integer.MIN_VALUE, Integer.MAX_VALUE}) {
                assertThatExceptionOfType(MusterException.class)
                        .isThrownBy(() -> read(admin, "orders", outside))
                        .withMessage("There is no partition orders/" + outside + "; orders has partitions 0 to 4.");
            }
            for (String name : List.of("", "no name")) {
                assertThatExceptionOfType(MusterException.class)
                        .isThrownBy(() -> read(admin, name, 1))
                        .matches(e -> e.code() == ErrorCode.INVALID_ARGUMENT);
            }
        }
    }

    private static Cli run(Nodes cluster, String config, String words) {
        return Cli.run(words, "--config", config, "--bootstrap", cluster.bootstrap());
    }

    @Test
    @Tag("applications-4")
    void theSuccessorOfAKilledControllerReadsTheAcknowledgedSave() {
        try (TestCluster cluster = TestCluster.start(3, id -> owners)) {
            cluster.create("orders", 3, 2);
            Ownership onController = Stream.of(0, 1, 2)
                    .map(owners::of)
                    .filter(owner -> owner.nodeId() == cluster.controller())
                    .findAny()
                    .orElseThrow();
            Ownership other = owners.of((onController.partition().number() + 1) % 3);
            save(onController, "acknowledged");

            cluster.kill(onController.nodeId());
            save(other, "through the election");

            assertThat(owners.readAfter(onController)).startsWith("acknowledged");
        }
    }

    @Test
    @Tag("applications-4")
    void aDevClusterStoresMoreLargeValuesThanOnePageLists() {
        int partitions = 300;
        try (Muster muster = Muster.dev(owners)) {
            Answers.await(muster.admin().ensureResource("orders", ResourceSpec.of(partitions, 1)));
            await().atMost(TIMEOUT).until(() -> owners.newest.size() == partitions);
            CompletableFuture<?>[] saves = owners.newest.values().stream()
                    .map(owner -> owner.saveCheckpoint(
                                    largeValue(owner.partition().number()))
                            .toCompletableFuture())
                    .toArray(CompletableFuture[]::new);
            assertThat(CompletableFuture.allOf(saves)).succeedsWithin(TIMEOUT);

            List<CheckpointInfo> listed = Answers.await(muster.admin()
                            .listCheckpoints(ListCheckpointsRequest.newBuilder()
                                    .setWithValues(true)
                                    .build()))
                    .getCheckpointsList();

            assertThat(listed).hasSize(partitions);
            for (int p = 0; p < partitions; p++) {
                assertThat(listed.get(p).getValue().toByteArray()).isEqualTo(largeValue(p));
            }
        }
    }

    /** Leaves room for the byte that {@code release} appends. */
    private static byte[] largeValue(int partition) {
        return Arrays.copyOf(Integer.toString(partition).getBytes(UTF_8), Ownership.MAX_CHECKPOINT_BYTES - 1);
    }
}
