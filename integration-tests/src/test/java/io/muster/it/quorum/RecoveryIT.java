package io.muster.it.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.StoreNode;
import io.muster.it.Witness;
import io.muster.it.history.DataChecker;
import io.muster.it.history.DataEvent;
import io.muster.it.history.DataEvent.Kind;
import io.muster.it.store.StoreFiles;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.storage.FileTree;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The majority of the disks is lost. The commands are those of the pages that tell operators what to do, word for word. */
@Tag("quorum-3")
class RecoveryIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Pattern COMMAND = Pattern.compile("^\\s*(?:until )?muster ([^;\n]*)", Pattern.MULTILINE);

    @TempDir
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    private String servers = "";

    /** The commands of a page, in order. */
    private static List<String> commands(String page) throws IOException {
        Matcher found = COMMAND.matcher(
                Files.readString(Distribution.home().resolve("docs").resolve(page)));
        return found.results().map(match -> match.group(1)).toList();
    }

    /** Runs one command of a page on a node. */
    private Distribution.Result run(NodeProcess node, String command, Map<String, String> names) {
        Map<String, String> values = new HashMap<>(names);
        values.put("node.properties", node.config().toString());
        List<String> words = new ArrayList<>();
        for (String word : command.split(" ")) {
            words.add(values.getOrDefault(word, word));
        }
        return Distribution.run(LIMIT, Map.of("MUSTER_BOOTSTRAP", servers), words.toArray(new String[0]));
    }

    private static String done(Distribution.Result result) {
        assertThat(result.exitCode()).as(result.all()).isZero();
        return result.out();
    }

    private ProcessCluster start() throws IOException {
        ProcessCluster cluster = ProcessCluster.start(dir, 3, 1, witness.nodeArgs(), Map.of());
        servers = cluster.nodes().stream().map(NodeProcess::endpoint).collect(Collectors.joining(","));
        cluster.awaitUnfenced(1, 2, 3, 4);
        cluster.create("orders", 12, 2);
        return cluster;
    }

    @Test
    @Tag("trust-12")
    void oneDiskGoesOnAndTheOldOnesAreRefused() throws Exception {
        List<String> page = commands("lost-majority.md");
        assertThat(page).hasSize(4);
        try (ProcessCluster cluster = start()) {
            NodeProcess survivor = cluster.node(3);
            assertThat(run(survivor, page.get(1), Map.of()).err()).contains("in use by another process");
            survivor.stop();
            cluster.awaitAllLedByAsking(1, 2, 4);
            assertThat(run(survivor, page.get(1), Map.of()).err()).contains("The quorum is available: node");

            cluster.node(1).kill();
            cluster.node(2).kill();
            String clusterId = field(done(run(survivor, page.get(0), Map.of())), "ClusterId");
            assertThat(done(run(survivor, page.get(1), Map.of()))).contains("Node 3 is the only voter of generation");
            survivor.start();
            cluster.awaitAllLedByAsking(3, 4);
            witness.seesAllServedByOneOwner(cluster);
            assertThat(survivor.metrics()).contains("ratis_log_worker_flush_time");
            assertThat(done(run(survivor, page.get(2), Map.of()))).contains("FailuresLeft");
            for (PartitionInfo partition : cluster.partitions()) {
                assertThat(Generation.of(partition.getLeaderEpoch())).isPositive();
            }
            assertThat(done(run(survivor, "history --limit 0", Map.of())))
                    .contains("The quorum was recovered as generation");

            // The new quorum is away, and the old one finds its disks: broker 4 tells it of the recovery.
            survivor.stop();
            cluster.node(1).start();
            cluster.node(2).start();
            cluster.awaitThat(
                    "the old quorum loses its majority",
                    () -> !cluster.node(1).isAlive() || !cluster.node(2).isAlive());
            survivor.start();
            for (int id = 1; id <= 2; id++) {
                assertThat(cluster.node(id).awaitExit(40)).isNotZero();
                assertThat(cluster.node(id).output()).contains("The quorum was recovered without voter " + id);
            }
            // Both may have exited before the survivor listens. An empty voter must reach it at startup.
            cluster.awaitUnfenced(3);

            // One returns with its old disk, the other one with an empty one.
            FileTree.delete(cluster.node(1).dir());
            done(run(cluster.node(1), "storage format -c node.properties --cluster-id " + clusterId, Map.of()));
            for (int id = 1; id <= 2; id++) {
                cluster.node(id).start();
                cluster.awaitUnfenced(id);
                assertThat(done(run(survivor, page.get(3), Map.of("NODE_ID", Integer.toString(id)))))
                        .contains("Node " + id + " joined the quorum");
            }
            survivor.kill();
            cluster.awaitAllLedByAsking(1, 2, 4);
            cluster.create("after-all", 4, 2);
            // As the page warns: the brokers on the two old voters could not know better, and only their old epochs
            // give them away.
            assertThat(witness.overlaps())
                    .allMatch(
                            late -> late.node() <= 2 && Generation.of(late.epoch()) < Generation.of(late.rivalEpoch()));
        }
    }

    @Test
    @Tag("trust-13")
    void aClusterBeginsAgainWithItsBackup() throws Exception {
        List<String> page = commands("backup.md");
        assertThat(page).hasSize(5);
        Path file = dir.resolve("muster.backup");
        Map<String, String> names = Map.of("muster.backup", file.toString());
        try (ProcessCluster cluster = start()) {
            NodeProcess node = cluster.node(1);
            done(run(node, "resources create data --partitions 2 --replicas 4 --state durable", Map.of()));
            done(run(node, page.get(0), names));
            assertThat(run(node, page.get(0), names).err()).contains("exists and was left unchanged");
            assertThat(done(run(node, page.get(1), names))).contains("Resources:", "Partitions:");

            byte[] bytes = Files.readAllBytes(file);
            Path damaged = dir.resolve("damaged.backup");
            bytes[bytes.length / 2] ^= 1;
            Files.write(damaged, bytes);
            assertThat(run(node, page.get(1), Map.of("muster.backup", damaged.toString()))
                            .err())
                    .contains("damaged");

            cluster.create("later", 2, 1);
            List.of(1, 2, 3).forEach(id -> cluster.node(id).kill());
            assertThat(run(node, page.get(2), names).err()).contains("already formatted");
            for (int id = 1; id <= 3; id++) {
                FileTree.delete(cluster.node(id).dir());
            }
            done(run(node, page.get(2), names));
            node.start();
            cluster.awaitUnfenced(1, 4);
            assertThat(run(node, "resources resume data", Map.of()).err()).contains("no report from brokers");
            done(run(node, "resources resume data --accept-loss", Map.of()));
            assertThat(run(node, "health", Map.of()).out()).contains("Resource orders is paused");
            done(run(node, "resources resume orders", Map.of()));
            cluster.awaitAllLedByAsking(1, 4);
            assertThat(done(run(node, "resources list", Map.of())))
                    .contains("orders")
                    .doesNotContain("later");
        }
    }

    @Test
    @Tag("trust-13")
    void dataThatMovedOrWasCreatedSinceTheBackupSurvivesTheRestore() throws Exception {
        StoreFiles store = StoreNode.files(dir);
        List<String> moved = List.of("data-moved/0", "data-moved/1");
        List<String> all = List.of("data-moved/0", "data-moved/1", "data-newer/0");
        String backup = dir.resolve("muster.backup").toString();
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 1, 2, witness.nodeArgs(), Map.of())) {
            NodeProcess voter = cluster.node(1);
            servers = voter.endpoint();
            cluster.nodes().forEach(node -> node.setHostProgram(StoreNode.class));
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2, 3);
            setCordon(cluster, 1, true);
            setCordon(cluster, 3, true);
            createDurable(cluster, "data-moved", 2);
            awaitWrites(cluster, store, 2, moved);
            done(run(voter, "backup create FILE", Map.of("FILE", backup)));

            // Broker 2, which has the data according to the backup, is drained and scrapped.
            setCordon(cluster, 3, false);
            try (MusterAdmin admin = MusterAdmin.connect(cluster.bootstrap(), LIMIT)) {
                Answers.await(admin.startOperation(StartOperationRequest.newBuilder()
                        .setKind(OperationKind.DRAIN)
                        .addBrokers(2)
                        .build()));
            }
            createDurable(cluster, "data-newer", 1);
            awaitWrites(cluster, store, 3, all);
            cluster.node(2).kill();
            store.loseDisk(2);

            voter.kill();
            FileTree.delete(voter.dir());
            done(run(voter, "storage restore -c node.properties --from FILE", Map.of("FILE", backup)));
            voter.start();
            cluster.awaitUnfenced(1, 3);
            assertAllWritesAreOn(store, 3, all);
            Distribution.Result health = run(voter, "health", Map.of());
            assertThat(health.exitCode()).as(health.all()).isEqualTo(4);
            assertThat(health.out()).contains("data-moved", "paused");

            setCordon(cluster, 3, false); // the backup has restored the cordon
            done(run(voter, "partitions elect data-moved/0 --unclean --to 3", Map.of()));
            // The stored list of broker 1 shows that it has no newer copy.
            assertThat(done(run(voter, "partitions reassign data-moved/1 --replicas 3", Map.of())))
                    .contains("continues from the copy on broker 3");
            done(run(voter, "resources resume data-moved", Map.of()));
            awaitWrites(cluster, store, 3, moved);
            assertAllWritesAreOn(store, 3, all);
        }
    }

    private static void setCordon(ProcessCluster cluster, int broker, boolean isCordoned) {
        cluster.controller(stub -> stub.setBrokerCordon(SetBrokerCordonRequest.newBuilder()
                .setId(broker)
                .setCordoned(isCordoned)
                .build()));
    }

    private static void createDurable(ProcessCluster cluster, String name, int partitions) {
        cluster.create(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(1)
                .setStateKind(StateKind.STATE_DURABLE));
    }

    /** Waits until {@code leader} has acknowledged a new write to each of the partitions. */
    private static void awaitWrites(ProcessCluster cluster, StoreFiles store, int leader, List<String> partitions) {
        int earlier = store.events().size();
        cluster.awaitThat(
                "broker " + leader + " writes to " + partitions,
                () -> store.events().stream()
                        .skip(earlier)
                        .filter(event -> event.kind() == Kind.ACKNOWLEDGED && event.broker() == leader)
                        .map(DataEvent::partition)
                        .collect(Collectors.toSet())
                        .containsAll(partitions));
    }

    private static void assertAllWritesAreOn(StoreFiles store, int broker, List<String> partitions) {
        List<DataEvent> events = store.events();
        assertThat(DataChecker.checkWithoutLoss(events)).isEmpty();
        for (String partition : partitions) {
            BitSet copy = store.copies().getOrDefault(partition, Map.of()).getOrDefault(broker, new BitSet());
            assertThat(events)
                    .filteredOn(event -> event.kind() == Kind.ACKNOWLEDGED
                            && event.partition().equals(partition))
                    .isNotEmpty()
                    .allMatch(write -> copy.get((int) write.number()), "is on broker " + broker);
        }
    }

    private static String field(String facts, String name) {
        Matcher found =
                Pattern.compile("^" + name + ": +(.*)$", Pattern.MULTILINE).matcher(facts);
        assertThat(found.find()).as(facts).isTrue();
        return found.group(1);
    }
}
