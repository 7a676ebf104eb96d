package io.muster.it.quorum;

import static io.muster.it.ProcessCluster.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.transport.Channels;
import io.muster.it.Certificates;
import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Script;
import io.muster.it.Witness;
import io.muster.metadata.storage.FileTree;
import io.muster.security.Identity;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator lets nodes vote, replaces a lost disk, and takes a voter out, while the cluster runs. */
@Tag("quorum-1")
class VotersIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    private String servers = "";
    private Map<String, String> operator = Map.of();

    /** Changes lines of a config file; an empty value removes the line. */
    static void configure(NodeProcess node, Map<String, String> changes) throws IOException {
        Map<String, String> lines = new LinkedHashMap<>();
        for (String line : Files.readAllLines(node.config())) {
            lines.put(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
        }
        lines.putAll(changes);
        Files.write(
                node.config(),
                lines.entrySet().stream()
                        .filter(line -> !line.getValue().isEmpty())
                        .map(line -> line.getKey() + "=" + line.getValue())
                        .toList());
    }

    private Distribution.Result quorum(String... command) {
        List<String> words =
                Stream.concat(Stream.of("quorum"), Stream.of(command)).collect(Collectors.toList());
        words.addAll(List.of("--bootstrap", servers, "--timeout", "40s"));
        return Distribution.run(LIMIT, operator, words.toArray(new String[0]));
    }

    private void done(String sentence, String... command) {
        Distribution.Result result = quorum(command);
        assertThat(result.exitCode()).as(result.all()).isZero();
        assertThat(result.out()).contains(sentence);
    }

    @Test
    @Tag("trust-9")
    void oneVoterBecomesThreeAndEachOfThemCanBeReplaced() throws Exception {
        Certificates certificates = Certificates.issue(dir.resolve("certificates"), 3, NodeHosts.LOOPBACK);
        operator = Map.of("MUSTER_CONFIG", certificates.config(Certificates.ANNA));
        try (Identity anna = certificates.identity(Certificates.ANNA);
                ProcessCluster cluster =
                        ProcessCluster.prepare(dir, 1, 2, witness.nodeArgs(), certificates.required(PATIENT))) {
            cluster.connectWith(Channels.tls(anna));
            servers = IntStream.rangeClosed(1, 3)
                    .mapToObj(id -> cluster.node(id).endpoint())
                    .collect(Collectors.joining(","));
            for (NodeProcess node : cluster.nodes()) {
                configure(node, Map.of("controller.quorum.bootstrap.servers", servers));
                node.start();
            }
            cluster.awaitUnfenced(1, 2, 3);
            cluster.create("orders", 12, 2);
            assertThat(quorum("add-voter", "2").err()).contains("Node 2 has no controller role");

            for (int id = 2; id <= 3; id++) {
                NodeProcess node = cluster.node(id);
                node.stop();
                configure(
                        node,
                        Map.of(
                                "process.roles",
                                "controller,broker",
                                "quorum.listener",
                                "127.0.0.1:" + cluster.freePort()));
                node.start();
                cluster.awaitUnfenced(1, 2, 3); // it waits to be added, and its broker works
                done("Node " + id + " joined the quorum", "add-voter", Integer.toString(id));
            }
            done("FailuresLeft", "status");
            assertThat(cluster.node(2).metrics()).contains("ratis_log_worker_flush_time");
            assertThat(quorum("add-voter", "3").out()).contains("Node 3 is already a voter");

            assertThat(Distribution.run(LIMIT, operator, "features", "describe", "--bootstrap", servers)
                            .out())
                    .contains("controller,broker")
                    .doesNotContain("unpackaged");

            // the only one that was there from the start, with its disk
            cluster.node(1).kill();
            cluster.awaitAllLedByAsking(2, 3);
            cluster.create("without-the-first", 4, 2);
            assertThat(quorum("remove-voter", "2").err()).contains("would have no majority");
            FileTree.delete(cluster.node(1).dir());
            cluster.format(cluster.node(1));
            cluster.node(1).start(); // by its config it is the only voter, and could decide alone
            cluster.awaitThat(
                    "voter 1 replaces itself",
                    () -> cluster.node(1).output().contains("Node 1 rejoined the quorum with a new directory"));
            cluster.awaitUnfenced(1, 2, 3);

            done("Node 2 was removed from the quorum", "remove-voter", "2");
            assertThat(cluster.node(2).awaitExit(40)).as(cluster.node(2).tail()).isNotZero();
            assertThat(cluster.node(2).output()).contains("removed from the quorum", "process.roles=broker");
            configure(cluster.node(2), Map.of("process.roles", "broker", "quorum.listener", ""));
            cluster.node(2).start();
            cluster.awaitUnfenced(1, 2, 3);

            cluster.nodes().forEach(NodeProcess::kill);
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2, 3);
            cluster.create("after-all", 4, 2);
            witness.seesAllServedByOneOwner(cluster);
            assertThat(quorum("status").out())
                    .contains("1@127.0.0.1", "3@127.0.0.1")
                    .doesNotContain("2@127.0.0.1");
            Distribution.Result history =
                    Distribution.run(LIMIT, operator, "history", "--limit", "0", "--bootstrap", servers);
            assertThat(history.out()).contains("Node 3 joined the quorum");
        }
    }

    /** Three voters become five, and the first three go; their config files name them still. */
    @Test
    @Tag("trust-10")
    @Tag("trust-11")
    void allFirstVotersAreReplacedAndNoOldFileBringsThemBack() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 3, witness.nodeArgs(), PATIENT)) {
            servers = cluster.nodes().stream().map(NodeProcess::endpoint).collect(Collectors.joining(","));
            for (NodeProcess node : cluster.nodes()) {
                configure(node, Map.of("controller.quorum.bootstrap.servers", servers));
                if (!cluster.isVoter(node.id())) {
                    configure(
                            node,
                            Map.of(
                                    "process.roles",
                                    "controller,broker",
                                    "quorum.listener",
                                    "127.0.0.1:" + cluster.freePort()));
                }
                node.start();
            }
            cluster.awaitUnfenced(1, 2, 3, 4, 5, 6);
            cluster.create("orders", 12, 2);
            done("Node 4 joined the quorum", "add-voter", "4");
            done("Node 5 joined the quorum", "add-voter", "5");
            awaitVoters(cluster, 1, 2, 3, 4, 5);
            done("Node 1 was removed from the quorum", "remove-voter", "1");
            done("Node 2 was removed from the quorum", "remove-voter", "2");
            Distribution.Result replaced = quorum("replace-voter", "3", "6");
            assertThat(replaced.exitCode()).as(replaced.all()).isZero();
            // The second is the reply to a retry.
            assertThat(replaced.out()).containsAnyOf("node 6 joined the quorum", "Node 6 is already a voter");

            cluster.nodes().forEach(NodeProcess::destroy);
            List<String> votes = List.of(vote(cluster.node(1)), vote(cluster.node(2)), vote(cluster.node(3)));
            List<Integer> logSizes = Stream.of(1, 2, 3)
                    .map(id -> cluster.node(id).output().length())
                    .toList();
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(4, 5, 6);
            awaitVoters(cluster, 4, 5, 6);
            for (int id = 1; id <= 3; id++) {
                NodeProcess old = cluster.node(id);
                assertThat(old.awaitExit(60)).as(old.tail()).isEqualTo(1);
                assertThat(old.output().substring(logSizes.get(id - 1)))
                        .contains("was removed from the quorum")
                        .doesNotContain("This node is the controller");
                assertThat(vote(old))
                        .as("node %d has neither stood for election nor voted", id)
                        .isIn("", votes.get(id - 1));
            }
            cluster.awaitAllLedBy(4, 5, 6);
            witness.seesAllServedByOneOwner(cluster);
        }
    }

    /** The Raft vote on the disk of a stopped node, with its term; empty if it has not voted in its latest term. */
    private static String vote(NodeProcess node) throws IOException {
        try (Stream<Path> files = Files.walk(node.dir())) {
            String meta = Files.readString(
                    files.filter(file -> file.endsWith("raft-meta")).findFirst().orElseThrow());
            String candidate = Script.found("(?m)^votedFor=(.*)", meta).get(0);
            return candidate.isEmpty()
                    ? ""
                    : candidate + " in term "
                            + Script.found("(?m)^term=(.*)", meta).get(0);
        }
    }

    /** Whenever the controller dies, the command says what became of it, and can simply be repeated. */
    @Test
    @Tag("trust-9")
    void aVoterIsAddedAndRemovedWhileControllersAreKilled() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 1, witness.nodeArgs(), PATIENT)) {
            servers = cluster.nodes().stream().map(NodeProcess::endpoint).collect(Collectors.joining(","));
            cluster.nodes().forEach(node -> node.setHostProgram(StallingVoter.class));
            NodeProcess fourth = cluster.node(4);
            configure(
                    fourth,
                    Map.of("process.roles", "controller,broker", "quorum.listener", "127.0.0.1:" + cluster.freePort()));
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2, 3, 4);
            cluster.create("orders", 12, 2);
            for (StallingVoter.Step step : StallingVoter.Step.values()) {
                whileTheControllerDies(cluster, step, "add-voter", "4");
                awaitVoters(cluster, 1, 2, 3, 4);
                whileTheControllerDies(cluster, step, "remove-voter", "4");
                awaitVoters(cluster, 1, 2, 3);
                fourth.awaitExit(40);
                FileTree.delete(fourth.dir());
                cluster.format(fourth);
                fourth.start();
                cluster.awaitUnfenced(1, 2, 3, 4);
            }

            witness.seesAllServedByOneOwner(cluster);
        }
    }

    /** Kills the controller after it has proposed the entry of {@code step}, and before any follower has accepted it. */
    private void whileTheControllerDies(ProcessCluster cluster, StallingVoter.Step step, String... command)
            throws Exception {
        Path stall = Files.createFile(step.file(dir));
        CompletableFuture<Distribution.Result> first = CompletableFuture.supplyAsync(() -> quorum(command));
        cluster.awaitThat("the change reaches " + step, () -> Files.size(stall) > 0 || first.isDone());
        assertThat(first).as("%s is in progress at %s", command[0], step).isNotDone();
        NodeProcess controller = cluster.node(
                Integer.parseInt(Script.found("(\\d+)", Files.readString(stall)).get(0)));
        controller.kill();
        Files.delete(stall);

        Distribution.Result result = first.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(result.all()).doesNotContain("Exception");
        controller.start();
        cluster.awaitUnfenced(1, 2, 3);
        if (result.exitCode() != 0) {
            done("ode 4 ", command);
        }
    }

    private static void awaitVoters(ProcessCluster cluster, Integer... ids) {
        cluster.awaitThat(
                "the voters are " + List.of(ids),
                () -> cluster.quorum().getCurrentVotersList().stream()
                        .map(voter -> voter.getNodeId())
                        .sorted()
                        .toList()
                        .equals(List.of(ids)));
    }
}
