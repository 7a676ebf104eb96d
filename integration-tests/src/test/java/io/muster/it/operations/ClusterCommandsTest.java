package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.ports.FreePorts;
import io.muster.it.compat.Cli;
import io.muster.it.compat.Nodes;
import io.muster.it.jvm.JvmNode;
import io.muster.rpc.v1.DescribeQuorumReply;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command line against a live cluster: answers, exit codes, and bad input that must change nothing. */
@Tag("applications-4")
class ClusterCommandsTest {
    @TempDir
    static Path dir;

    private static Nodes cluster;

    @BeforeAll
    static void start() {
        cluster = Nodes.prepare(dir, 3, 1, Nodes.STABLE_LEADER).startAll();
        cluster.create("orders", 12, 2);
        cluster.awaitAllLedBy(1, 2, 3, 4);
        cluster.awaitThat(
                "the log of node 1 has the resource",
                () -> Cli.run("log dump -c", cluster.node(1).config()).out().contains("orders"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void brokersListShowsEveryBrokerAsJson() {
        Cli result = cluster.run("brokers", "list", "-o", "json");
        assertThat(result.code()).as(result.all()).isZero();
        assertThat(result.out().replace(" ", "")).contains("\"brokers\":[", "\"id\":1", "\"state\":\"UNFENCED\"");
    }

    @Test
    void anyNodeFindsTheController() {
        for (JvmNode node : cluster.nodes()) {
            Cli result = Cli.of("quorum", "status", "--bootstrap", node.endpoint(), "-o", "json");
            assertThat(result.code()).as(result.all()).isZero();
            assertThat(result.out()).contains("\"leaderId\"", "\"highWatermark\"", "\"currentVoters\"");
        }
    }

    @Test
    void tablesAndStatusAreReadable() {
        for (List<String> command : List.of(
                List.of("quorum", "status"),
                List.of("quorum", "replication"),
                List.of("brokers", "list"),
                List.of("brokers", "describe", "1"),
                List.of("resources", "list"),
                List.of("resources", "describe", "orders"),
                List.of("partitions", "list", "--resource", "orders", "--broker", "1"))) {
            Cli result = cluster.run(command.toArray(String[]::new));
            assertThat(result.code()).as(command + " " + result.all()).isZero();
            assertThat(result.out()).as(command.toString()).isNotBlank();
            assertThat(result.err()).as(command.toString()).isBlank();
        }
        assertThat(cluster.run("quorum", "status").out()).contains("LeaderId", "LeaderEpoch", "HighWatermark");
        assertThat(cluster.run("quorum", "replication").out()).contains("NodeId", "Lag", "Status");
    }

    @Test
    void historyTellsWhyFromTheLogOfTheRunningController() {
        Cli orders = cluster.run("history", "--resource", "orders", "--limit", "1000");
        assertThat(orders.code()).as(orders.all()).isZero();
        assertThat(orders.out()).contains("RESOURCE_CHANGE", "created with 12 partitions of 2 replicas");
        assertThat(orders.err()).contains("the log is complete, from offset 0");

        Cli json = cluster.run("history", "--broker", "4", "--limit", "0", "--since", "1h", "-o", "json");
        assertThat(json.code()).as(json.all()).isZero();
        assertThat(json.out().replace("\\u003e", ">"))
                .containsPattern("\"changes\": \\[\\s+\\{")
                .contains("BROKER_REGISTERED", "FENCED -> UNFENCED");

        Cli described = cluster.run("partitions", "describe", "orders/3");
        assertThat(described.code()).as(described.all()).isZero();
        assertThat(described.out()).contains("LeaderEpoch", "Ownership:", "created, leader ");

        Cli unknown = cluster.run("history", "--partition", "orders/12");
        assertThat(unknown.code()).isEqualTo(1);
        assertThat(unknown.err()).contains("orders has partitions 0 to 11").doesNotContain("Exception");
    }

    @Test
    void aResourceLives() {
        assertThat(cluster.run("resources", "create", "life", "--partitions", "4", "--replicas", "3")
                        .code())
                .isZero();
        Cli again = cluster.run("resources", "create", "life", "--partitions", "4", "--replicas", "3");
        assertThat(again.code()).isEqualTo(1);
        assertThat(again.err()).contains("life").contains("exists").doesNotContain("Exception");
        Cli list = cluster.run("partitions", "list", "--resource", "life", "-o", "json");
        assertThat(list.out().replace(" ", "")).contains("\"resource\":\"life\"", "\"leaderEpoch\":\"", "\"ready\":[");
        assertThat(cluster.run("resources", "delete", "life").code()).isZero();
        assertThat(cluster.run("resources", "describe", "life").code()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "bad/name, 1, 1, name",
        "'', 1, 1, name",
        "zero, 0, 1, partitions",
        "huge, 1000000000, 1, partitions",
        "wide, 1, 9, brokers",
        "none, 1, 0, replicas"
    })
    void aBadResourceIsRefusedAndChangesNothing(String name, String partitions, String replicas, String word) {
        DescribeQuorumReply before = cluster.quorum();
        Cli result = cluster.run("resources", "create", name, "--partitions", partitions, "--replicas", replicas);
        assertThat(result.code()).as(result.all()).isIn(1, 2);
        assertThat(result.err()).contains(word).doesNotContain("Exception");
        assertThat(result.err().strip().lines().count()).as(result.err()).isLessThanOrEqualTo(3);
        cluster.assertUnchangedSince(before);
    }

    @Test
    void aHugeOrStrangeNameIsRefused() {
        for (String name : List.of("x".repeat(10_000), "caf\u00e9", "..")) {
            Cli result = cluster.run("resources", "create", name, "--partitions", "1", "--replicas", "1");
            assertThat(result.code()).as(result.all()).isIn(1, 2);
            assertThat(result.err()).contains("name").doesNotContain("Exception");
        }
    }

    @Test
    void nobodyAtBootstrapIsExitThree() {
        int port = new FreePorts(new Random()).next();
        Cli result = Cli.of("brokers", "list", "--bootstrap", "127.0.0.1:" + port, "--timeout", "3s");
        assertThat(result.code()).as(result.all()).isEqualTo(3);
        assertThat(result.err()).contains("127.0.0.1:" + port).doesNotContain("Exception");
    }

    @Test
    void usageErrorsAreExitTwo() {
        assertThat(Cli.of("brokers", "list", "--nonsense").code()).isEqualTo(2);
        assertThat(Cli.of("nonsense").code()).isEqualTo(2);
        assertThat(cluster.run("resources", "create", "x", "--partitions", "many")
                        .code())
                .isEqualTo(2);
    }

    @Test
    void theLogOfARunningNodeCanBeRead() {
        Cli result = Cli.of("log", "dump", "-c", cluster.node(1).config().toString());
        assertThat(result.code()).as(result.all()).isZero();
        assertThat(result.out()).contains("BROKER_REGISTERED", "orders");
    }

    @Test
    void theLogOfARunningNodeHoldsWhatALogCanShow() {
        Cli result = Cli.of("log", "verify", "-c", cluster.node(1).config().toString());
        assertThat(result.code()).as(result.all()).isZero();
        assertThat(result.out()).contains("invariant 4", "invariant 5", "no violation found");
    }

    @Test
    void noQuorumIsSaidInTime(@TempDir Path other) {
        try (Nodes lonely = Nodes.prepare(other, 3, 0)) {
            lonely.node(1).start();
            Cli result = Cli.of("brokers", "list", "--bootstrap", lonely.node(1).endpoint(), "--timeout", "2s");
            assertThat(result.code()).as(result.all()).isIn(4, 5);
            assertThat(result.err()).doesNotContain("Exception");
        }
    }
}
