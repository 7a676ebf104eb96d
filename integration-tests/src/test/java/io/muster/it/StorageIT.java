package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.lab.Skip;
import io.muster.metadata.storage.FileTree;
import io.muster.rpc.v1.BrokerInfo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node starts on its own directory only, and never on one that could make it vote twice. */
@Tag("disk")
class StorageIT {
    @TempDir
    Path dir;

    @Test
    void unformattedDirectoryIsRefused() throws IOException {
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 1, 0, List.of(), Map.of())) {
            FileTree.delete(cluster.node(1).dir());
            cluster.node(1).start();
            assertRefused(cluster.node(1), "format");
        }
    }

    @Test
    void formatOverExistingDataIsRefusedAndChangesNothing() throws IOException {
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 1, 0, List.of(), Map.of())) {
            Path meta = cluster.node(1).dir().resolve("meta.properties");
            String before = Files.readString(meta);
            Distribution.Result again = Distribution.run(
                    "storage", "format", "-c", cluster.node(1).config().toString());
            assertThat(again.exitCode()).as(again.all()).isEqualTo(1);
            assertThat(again.err()).contains("already").doesNotContain("Exception");
            assertThat(Files.readString(meta)).isEqualTo(before);
        }
    }

    @Test
    void aFormatThatWasKilledIsFinishedByTheSameCommand() throws IOException {
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 1, 0, List.of(), Map.of())) {
            Path data = cluster.node(1).dir();
            FileTree.delete(data);
            Files.createDirectories(data.resolve("raft"));
            Files.writeString(data.resolve("lock"), "");
            Files.writeString(data.resolve("meta.properties.tmp"), "");
            NodeProcess early = cluster.node(1);
            early.start();
            assertRefused(early, "partly formatted");
            Distribution.Result again = Distribution.run(
                    "storage",
                    "format",
                    "--ignore-formatted",
                    "--cluster-id",
                    ProcessCluster.CLUSTER_ID,
                    "-c",
                    early.config().toString());
            assertThat(again.exitCode()).as(again.all()).isZero();
            assertThat(again.err()).contains("was interrupted");
            early.start();
            cluster.awaitUnfenced(1);
        }
    }

    @Test
    void aDirectoryOfAnotherUserIsNotCalledUnformatted() throws Exception {
        Skip.unless("root".equals(System.getProperty("user.name")), "only root can be another user");
        Script.require("setpriv");
        // The other user may have no access to the source tree.
        Script.run(
                dir,
                "mkdir -p dist/lib; cp -r \"$DIST\"/{bin,conf} dist; cp \"$DIST\"/lib/*.jar dist/lib; chmod -R a+rX dist");
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 1, 0, List.of(), Map.of())) {
            for (Path way = dir; way != null && Files.getOwner(way).getName().equals("root"); way = way.getParent()) {
                if (way.startsWith("/tmp") && way.getNameCount() > 1) {
                    Files.setPosixFilePermissions(way, PosixFilePermissions.fromString("rwxr-xr-x"));
                }
            }
            Path data = cluster.node(1).dir();
            Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
            String config = cluster.node(1).config().toString();
            for (List<String> command : List.of(
                    List.of("node", "-c", config),
                    List.of("storage", "info", "-c", config),
                    List.of("storage", "format", "-c", config),
                    List.of("log", "dump", "-c", config))) {
                List<String> line = new ArrayList<>(List.of(
                        "setpriv",
                        "--reuid",
                        "65534",
                        "--regid",
                        "65534",
                        "--clear-groups",
                        dir.resolve("dist/bin/muster").toString()));
                line.addAll(command);
                Process process = new ProcessBuilder(line)
                        .directory(dir.toFile())
                        .redirectErrorStream(true)
                        .start();
                process.getOutputStream().close();
                String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                assertThat(process.waitFor()).as(said).isEqualTo(1);
                assertThat(said).contains("permission denied", data.toString()).doesNotContain("is not formatted");
            }
        }
    }

    @Test
    void aDirectoryWithLettersThatAreNotAsciiNeedsNoLocale() throws IOException {
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 1, 0, List.of(), Map.of())) {
            // no Path: this JVM's own locale may not write it
            String data = dir + "/d\u00e4t\u00e4";
            NodeProcess node = cluster.variant(cluster.node(1), 1, "letters", Map.of("log.dir", data));
            Distribution.Result format = Distribution.run(
                    Duration.ofSeconds(60),
                    Map.of("LC_ALL", "C", "LANG", ""),
                    "storage",
                    "format",
                    "-c",
                    node.config().toString());
            assertThat(format.exitCode()).as(format.all()).isZero();
            assertThat(format.out()).contains(data);
            Distribution.Result info =
                    Distribution.run("storage", "info", "-c", node.config().toString());
            assertThat(info.exitCode()).as(info.all()).isZero();
        }
    }

    @Test
    void secondProcessOnADirectoryIsRefused() {
        try (ProcessCluster cluster = ProcessCluster.start(dir, 1, 0)) {
            NodeProcess twin = cluster.variant(
                    cluster.node(1),
                    1,
                    "twin",
                    Map.of("log.dir", cluster.node(1).dir().toString()));
            twin.start();
            assertRefused(twin, cluster.node(1).dir().getFileName().toString());
            cluster.awaitUnfenced(1);
        }
    }

    @Test
    @Tag("trust-8")
    void wipedVoterIsRefusedWhileTheOthersHoldALog() throws IOException {
        try (ProcessCluster cluster = ProcessCluster.start(dir, 3, 0)) {
            cluster.create("orders", 6, 2);
            NodeProcess victim = cluster.node(2);
            victim.kill();
            FileTree.delete(victim.dir());
            cluster.format(victim);

            victim.start();

            assertRefused(victim, "committed");
            cluster.awaitAllLedBy(1, 3);
        }
    }

    @Test
    @Tag("trust-8")
    void directoryOfAnotherVoterIsRefused() {
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 0, List.of(), Map.of())) {
            NodeProcess swapped = cluster.variant(
                    cluster.node(1),
                    1,
                    "swapped",
                    Map.of("log.dir", cluster.node(2).dir().toString()));
            swapped.start();
            assertRefused(swapped, "formatted for node id 2");
        }
    }

    @Test
    void brokerOfAForeignClusterIsRefused() {
        try (ProcessCluster cluster = ProcessCluster.start(dir, 1, 0)) {
            NodeProcess stranger = stranger(cluster, 7, "stranger");
            Distribution.Result format = Distribution.run(
                    "storage",
                    "format",
                    "-c",
                    stranger.config().toString(),
                    "--cluster-id",
                    "00000000-1111-2222-3333-444444444444");
            assertThat(format.exitCode()).as(format.all()).isZero();
            stranger.start();
            assertRefused(stranger, "cluster");
            assertThat(cluster.brokers()).containsOnlyKeys(1);
        }
    }

    @Test
    void duplicateNodeIdIsRefusedAndTheFirstGoesOn() {
        try (ProcessCluster cluster = ProcessCluster.start(dir, 1, 1)) {
            BrokerInfo before = cluster.broker(2);
            NodeProcess twin = cluster.variant(cluster.node(2), 2, "twin", Map.of());
            cluster.format(twin);
            twin.start();
            assertRefused(twin, "node.id 2 belongs");
            BrokerInfo after = cluster.broker(2);
            assertThat(after.getIncarnation()).isEqualTo(before.getIncarnation());
            assertThat(after.getState()).isEqualTo(before.getState());
        }
    }

    private static NodeProcess stranger(ProcessCluster cluster, int id, String name) {
        return cluster.variant(
                cluster.node(1),
                id,
                name,
                Map.of("process.roles", "broker", "controller.quorum.voters", "", "quorum.listener", ""));
    }

    private static void assertRefused(NodeProcess node, String word) {
        int exit = node.awaitExit(40);
        assertThat(exit).as(node.tail()).isNotZero();
        assertThat(node.output()).contains(word).doesNotContain("\tat ");
    }
}
