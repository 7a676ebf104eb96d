package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.client.Answers;
import io.muster.client.locate.NodeQuestions;
import io.muster.client.transport.Channels;
import io.muster.error.MusterException;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.net.Loopback;
import io.muster.node.config.NodeConfig;
import io.muster.node.config.NodeConfigReader;
import io.muster.rpc.v1.ListPartitionsRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("gate")
class MusterNodeTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    @TempDir
    Path dir;

    @Test
    void oneNodeStartsWorksStopsAndStartsAgain() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 0)) {
            cluster.start(1);
            assertThat(cluster.node(1).awaitUnfenced(SOON)).isTrue();
            cluster.create("orders", 10, 1);
            await().atMost(SOON).until(() -> cluster.led() == 10);
            assertThat(get(cluster.httpPort(1), "/readyz?verbose"))
                    .contains("[+]broker_unfenced ok")
                    .contains("passed");
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(get(cluster.httpPort(1), "/rolloutz?verbose"))
                            .contains("[+]broker_unfenced ok", "[+]gate ok", "passed"));
            assertThat(get(cluster.httpPort(1), "/livez")).isEqualTo("ok\n");
            String metrics = get(cluster.httpPort(1), "/metrics");
            assertThat(Promtool.complaints(metrics)).isEmpty();
            assertThat(metrics)
                    .contains("muster_raft_state{state=\"leader\"} 1")
                    .containsPattern("muster_metadata_last_applied_offset [1-9]")
                    .contains("muster_controller_active 1");
            cluster.stop(1);
            assertThat(cluster.led()).isZero();

            cluster.start(1);
            assertThat(cluster.node(1).awaitUnfenced(SOON)).isTrue();
            await().atMost(SOON).until(() -> cluster.led() == 10);
            cluster.delete("orders");
            await().atMost(SOON).until(() -> cluster.led() == 0);
            assertThat(cluster.failures).isEmpty();
        }
    }

    @Test
    void aVoterWhoseFileNamesNoServersStartsAndKnowsWhetherItCanStop() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 0)) {
            Path file = cluster.config(1);
            Files.writeString(file, Files.readString(file).replaceAll("controller.quorum.bootstrap.servers=.*", ""));
            cluster.nodes.put(1, MusterNode.start(NodeConfigReader.read(file), new LedPartitions(), exit -> {}));
            assertThat(cluster.node(1).awaitUnfenced(SOON)).isTrue();
            assertThat(get(cluster.httpPort(1), "/can-stop"))
                    .as("the controller answered")
                    .contains("the quorum would lose its majority: 0 of 1 voters would be left");
        }
    }

    @Test
    void nodesAtIpv6AddressesFindEachOther() throws Exception {
        assumeTrue(Loopback.hasIpv6(), "there is no IPv6 here");
        try (LocalCluster cluster = new LocalCluster(dir, 2, 0)) {
            for (int id = 1; id <= 2; id++) {
                Path file = cluster.config(id);
                Files.writeString(file, Files.readString(file).replace("127.0.0.1", "[::1]"));
                NodeConfig config = NodeConfigReader.read(file);
                cluster.nodes.put(id, MusterNode.start(config, new LedPartitions(), exit -> {}));
            }
            for (MusterNode node : cluster.nodes.values()) {
                assertThat(node.awaitUnfenced(SOON)).isTrue();
            }
            assertThat(cluster.node(1).image().broker(2).orElseThrow().endpoint())
                    .isEqualTo("[::1]:" + cluster.rpcPort(2));
            for (int id = 1; id <= 2; id++) {
                int port = cluster.rpcPort(id);
                await().atMost(SOON)
                        .until(() -> new NodeQuestions(Channels.plain())
                                .ask(new HostPort("::1", port), 2_000)
                                .filter(node -> node.getControllerId() > 0)
                                .filter(node ->
                                        node.getController().equals("[::1]:" + cluster.rpcPort(node.getControllerId())))
                                .isPresent());
            }
            assertThat(get("[::1]:" + cluster.httpPort(1), "/readyz?verbose")).contains("[+]facts_agree ok");
        }
    }

    @Test
    void factsThatDifferAreToldByReadyzAndByTheController() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1)) {
            cluster.start(1);
            assertThat(cluster.node(1).awaitUnfenced(SOON)).isTrue();
            NodeConfig other = NodeConfigReader.read(
                    cluster.config(2),
                    Map.of(
                            "controller.quorum.bootstrap.servers",
                            "127.0.0.1:" + cluster.rpcPort(1) + ",127.0.0.1:" + cluster.rpcPort(2)));
            cluster.nodes.put(2, MusterNode.start(other, new LedPartitions(), exit -> {}));
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(get(cluster.httpPort(2), "/readyz?verbose"))
                            .contains("[!]facts_agree warning: The bootstrap server 127.0.0.1:" + cluster.rpcPort(2)
                                    + " is node 2, which is not a voter"));
            assertThat(cluster.node(2).awaitUnfenced(SOON))
                    .as("it is told and forbids nothing")
                    .isTrue();
            assertThat(cluster.describe(2).getDifferencesList()).hasSize(1);
        }
    }

    @Test
    void aForcedFormatLeavesNothingOfWhatANodeWrote() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 0)) {
            cluster.start(1);
            assertThat(cluster.node(1).awaitUnfenced(SOON)).isTrue();
            cluster.create("orders", 4, 1);
            await().atMost(SOON).until(() -> cluster.led() == 4);
            cluster.stop(1);
            Path data = dir.resolve("data-1");
            assertThat(data.resolve("leads.underway")).exists();
            cluster.reformat(1);
            try (Stream<Path> left = Files.list(data)) {
                assertThat(left.map(file -> file.getFileName().toString()))
                        .containsExactlyInAnyOrder("lock", "meta.properties", "raft");
            }
            assertThat(data.resolve("raft")).isEmptyDirectory();
        }
    }

    @Test
    void aPartitionThatNoBrokerCanLeadShowsItsErrorAndRecoversByItself() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1)) {
            cluster.start(1, 2);
            for (MusterNode node : cluster.nodes.values()) {
                assertThat(node.awaitUnfenced(SOON)).isTrue();
            }
            cluster.work(1).broken = 7;
            cluster.work(2).broken = 7;
            cluster.create("orders", 10, 1);
            Set<String> reasons = new HashSet<>();
            await().atMost(SOON).untilAsserted(() -> {
                reasons.add(Answers.await(cluster.admin().listPartitions(ListPartitionsRequest.getDefaultInstance()))
                        .getPartitions(7)
                        .getReason());
                assertThat(reasons)
                        .filteredOn(reason -> reason.matches("Broker [12] failed to lead it.*damaged.*"))
                        .hasSize(2);
            });
            await().atMost(SOON).until(() -> cluster.led() == 9);

            cluster.work(1).broken = -1;
            cluster.work(2).broken = -1;
            await().atMost(SOON).until(() -> cluster.led() == 10);
        }
    }

    @Test
    void workOfADeadNodeMovesToTheOthers() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 3, 1)) {
            cluster.start(1, 2, 3, 4);
            for (MusterNode node : cluster.nodes.values()) {
                assertThat(node.awaitUnfenced(SOON)).isTrue();
            }
            cluster.create("orders", 60, 2);
            await().atMost(SOON).until(() -> cluster.led() == 60);

            cluster.kill(4);
            await().atMost(SOON).until(() -> cluster.led() == 60);
            cluster.start(4);
            await().atMost(SOON).until(() -> isFullyReady(cluster, "orders"));

            int controller = cluster.controller();
            cluster.kill(controller);
            await().atMost(SOON).until(() -> cluster.led() == 60);
            cluster.start(controller);
            await().atMost(SOON).until(() -> isFullyReady(cluster, "orders"));

            cluster.stop(cluster.controller());
            await().atMost(SOON).until(() -> cluster.led() == 60);
            assertThat(cluster.failures).isEmpty();
        }
    }

    @Test
    void votersThatAreNoBrokersLeadBrokersThatAreNoVoters() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 3, 2, "controller")) {
            cluster.start(1, 2, 3, 4, 5);
            for (MusterNode node : cluster.nodes.values()) {
                assertThat(node.awaitUnfenced(SOON)).isTrue();
            }
            cluster.create("orders", 20, 2);
            await().atMost(SOON).until(() -> cluster.led() == 20);

            int first = cluster.controller();
            cluster.kill(first);
            await().atMost(SOON)
                    .until(() -> cluster.describe(4).getAppliedOffset() > 0 && cluster.controller() != first);
            int second = cluster.controller();
            int follower = 6 - first - second;
            await().atMost(SOON)
                    .until(() ->
                            cluster.describe(follower).getController().equals("127.0.0.1:" + cluster.rpcPort(second)));
            cluster.kill(5);
            await().atMost(SOON).until(() -> cluster.led() == 20);
            assertThat(cluster.failures).isEmpty();
        }
    }

    @Test
    @Tag("trust-8")
    void aVoterWhoseDirectoryWasFormattedAnewVotesOnlyUnderANewId() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 3, 0)) {
            cluster.start(1, 2, 3);
            for (MusterNode node : cluster.nodes.values()) {
                assertThat(node.awaitUnfenced(SOON)).isTrue();
            }
            cluster.create("orders", 6, 2);
            cluster.kill(3);
            cluster.reformat(3);
            cluster.start(3);
            await().atMost(SOON).until(() -> cluster.describe(3).getRaftVotersCount() == 3);
            assertThat(cluster.describe(3).getRaftId()).startsWith("3-");
            await().atMost(SOON).until(() -> cluster.led() == 6);
            assertThat(cluster.failures).isEmpty();
        }
    }

    @Test
    void whatKeepsANodeFromStartingIsToldInASentence() {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 0)) {
            assertThat(refusal(cluster, Map.of("log.dir", dir.resolve("absent").toString())))
                    .contains("is not formatted", "muster storage format");
            assertThat(refusal(cluster, Map.of("node.id", "2", "controller.quorum.voters", "2@127.0.0.1:1")))
                    .contains("formatted for node id 1");
            cluster.start(1);
            assertThat(refusal(cluster, Map.of())).contains("in use by another process");
            StorageDirectory.format(dir.resolve("other"), LocalCluster.CLUSTER_ID, 1, false);
            assertThat(refusal(cluster, Map.of("log.dir", dir.resolve("other").toString())))
                    .contains("Cannot listen on listener", "choose another");
        }
    }

    private static String refusal(LocalCluster cluster, Map<String, String> overrides) {
        NodeConfig config = NodeConfigReader.read(cluster.config(1), overrides);
        return String.valueOf(catchThrowableOfType(
                        MusterException.class, () -> MusterNode.start(config, new LedPartitions(), exit -> {}))
                .getMessage());
    }

    private static boolean isFullyReady(LocalCluster cluster, String name) {
        return Answers.await(cluster.admin().describeResource(name))
                        .getResource()
                        .getUnderReplicated()
                == 0;
    }

    private static String get(int port, String path) throws Exception {
        return get("127.0.0.1:" + port, path);
    }

    private static String get(String address, String path) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://" + address + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
