package io.muster.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.Answers;
import io.muster.client.Credentials;
import io.muster.client.MusterAdmin;
import io.muster.client.MusterClient;
import io.muster.client.ResourceSpec;
import io.muster.client.transport.Channels;
import io.muster.it.Artifact;
import io.muster.it.Certificates;
import io.muster.it.Distribution;
import io.muster.it.EarlierVersion;
import io.muster.it.EmbeddedJar;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.SavedCheckpoints;
import io.muster.it.SavedCheckpoints.Count;
import io.muster.it.SoakCluster;
import io.muster.it.compat.Javac;
import io.muster.it.soak.ReplicatedExample;
import io.muster.it.soak.ReplicatedExample.Writes;
import io.muster.log.v1.BrokerState;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.FinalizeFeaturesRequest;
import io.muster.rpc.v1.PartitionPhase;
import io.muster.security.Identity;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three voters with TLS run the replicated example of the last release. They are upgraded node by node, rolled back and upgraded again, while a
 * producer writes and the leaders save checkpoints.
 */
@Tag("upgrade-2")
class UpgradeUnderWritesIT {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 6;
    private static final int WRITES_PER_STEP = 100;
    private static final int SAVES_PER_STEP = 30;

    /** The example of a source tree, on the libraries of that tree. */
    private record Version(String name, String classPath, int newestLevel) {}

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    @ParameterizedTest
    @EnumSource
    @Tag("trust-14")
    void noAcknowledgedWriteOrSaveIsLost(Artifact artifact) throws Exception {
        EarlierVersion release = EarlierVersion.last();
        Path home = release.distributionOrSkip();
        Path source = release.sourceOrSkip(dir.resolve("source"));
        String released =
                artifact == Artifact.EMBEDDED ? EmbeddedJar.pathOfRelease(home) : Distribution.classPath(home);
        Certificates certificates = Certificates.issue(dir.resolve("certificates"), 3, NodeHosts.LOOPBACK);
        try (ReplicatedExample example = new ReplicatedExample(source, released, dir.resolve("old"));
                ReplicatedExample upgraded =
                        new ReplicatedExample(Path.of(".."), artifact.classPath(), dir.resolve("new"));
                Identity anna = certificates.identity(Certificates.ANNA);
                Credentials operator = Credentials.read(Path.of(certificates.config(Certificates.ANNA)));
                ProcessCluster cluster =
                        ProcessCluster.prepare(dir, 3, 0, List.of(), certificates.required(Map.of()))) {
            Version old = new Version(release.version(), compileBroker(example, released), release.formatLevel());
            Version current = new Version(
                    Distribution.version(), compileBroker(upgraded, artifact.classPath()), LogCodec.NEWEST_LEVEL);
            cluster.connectWith(Channels.tls(anna));
            cluster.setPatience(SoakCluster.PATIENCE);
            Nodes nodes = new Nodes(cluster);
            cluster.nodes().forEach(node -> nodes.launch(node, old));
            cluster.awaitUnfenced(1, 2, 3);
            try (MusterAdmin admin = MusterAdmin.connect(cluster.bootstrap(), SoakCluster.PATIENCE, operator);
                    MusterClient client = MusterClient.start(cluster.bootstrap(), operator)) {
                Answers.await(admin.ensureResource(
                        TOPIC, ResourceSpec.of(PARTITIONS, 3).replicated(2)));
                cluster.awaitThat(
                        "the client has the routes", () -> client.routes().partitionsOf(TOPIC) == PARTITIONS);
                Writes writes = example.write(client, TOPIC, Duration.ofMillis(5));
                nodes.awaitProgress(writes);

                nodes.roll(current, writes, 1, 2, 3);
                nodes.roll(old, writes, 3, 2, 1);
                nodes.roll(current, writes, 1, 2);
                nodes.killController(writes);
                nodes.roll(current, writes, 3);
                assertThat(cluster.features().getFormatLevel()).isEqualTo(old.newestLevel());

                cluster.controller(stub -> stub.finalizeFeatures(FinalizeFeaturesRequest.getDefaultInstance()));
                assertThat(cluster.features().getFormatLevel()).isEqualTo(current.newestLevel());
                // The example serves reads from memory. After this deploy, it has only what was on a disk.
                nodes.roll(current, writes, 1, 2, 3);

                assertThat(writes.verify())
                        .as("every acknowledged write is at its offset")
                        .isTrue();
                SavedCheckpoints checkpoints = nodes.checkpoints();
                assertThat(checkpoints.resumedBehind()).isEmpty();
                assertThat(checkpoints.resumed().stream()
                                .filter(start -> start.value() > 0)
                                .map(Count::partition)
                                .distinct())
                        .as("the partitions whose checkpoint went to another owner")
                        .hasSize(PARTITIONS);
            }
        }
    }

    /** Returns its class path. */
    private String compileBroker(ReplicatedExample example, String libraries) throws Exception {
        String classPath = libraries + ":" + example.classes();
        Javac.compile(Path.of(getClass().getResource("SavingBroker.java").toURI()), classPath, example.classes())
                .close();
        return classPath;
    }

    private static final class Nodes {
        private final ProcessCluster cluster;
        private final Map<Integer, Integer> ports = new HashMap<>();
        private final Map<Integer, Version> versions = new HashMap<>();

        Nodes(ProcessCluster cluster) {
            this.cluster = cluster;
        }

        void launch(NodeProcess node, Version version) {
            versions.put(node.id(), version);
            int port = ports.computeIfAbsent(node.id(), id -> cluster.freePort());
            try {
                Path data = Files.createDirectories(node.dir().resolveSibling("messages-" + node.id()));
                node.startProgram(
                        version.classPath(), "SavingBroker", data.toString(), "" + port, TOPIC, "" + PARTITIONS);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Each mix of versions must acknowledge writes and saves. */
        void roll(Version version, Writes writes, int... ids) {
            for (int id : ids) {
                cluster.awaitCanStop(id);
                cluster.node(id).stop();
                rejoin(id, version);
                awaitProgress(writes);
            }
        }

        void killController(Writes writes) {
            int id = cluster.controllerId();
            cluster.node(id).kill();
            cluster.awaitState(BrokerState.FENCED, id);
            awaitProgress(writes);
            rejoin(id, Objects.requireNonNull(versions.get(id)));
        }

        private void rejoin(int id, Version version) {
            launch(cluster.node(id), version);
            cluster.awaitUnfenced(1, 2, 3);
            cluster.awaitVersion(id, version.name());
            cluster.awaitThat(
                    "all replicas are ready",
                    () -> cluster.partitions().stream()
                            .allMatch(partition -> partition.getPhase() == PartitionPhase.STEADY
                                    && partition.getReadyCount() == partition.getReplicasCount()));
        }

        void awaitProgress(Writes writes) {
            int wantedWrites = writes.acknowledged() + WRITES_PER_STEP;
            int wantedSaves = checkpoints().saved().size() + SAVES_PER_STEP;
            cluster.awaitThat("further writes are acknowledged", () -> writes.acknowledged() >= wantedWrites);
            cluster.awaitThat(
                    "further saves are acknowledged",
                    () -> checkpoints().saved().size() >= wantedSaves);
        }

        SavedCheckpoints checkpoints() {
            return SavedCheckpoints.of(
                    cluster.nodes().stream().map(NodeProcess::output).collect(Collectors.joining()));
        }
    }
}
