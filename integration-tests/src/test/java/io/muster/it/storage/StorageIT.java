package io.muster.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Script;
import io.muster.it.lab.Skip;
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

/** Storage checks that need a process: its user, locale, file lock, exit code and output. See also {@link NodeStorageTest}. */
@Tag("storage-1")
class StorageIT {
    private static final String FOREIGN_ID = "00000000-1111-2222-3333-444444444444";

    @TempDir
    Path dir;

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
            assertRefused(
                    twin,
                    "in use by another process",
                    cluster.node(1).dir().getFileName().toString());
            cluster.awaitUnfenced(1);
        }
    }

    @Test
    void brokerOfAForeignClusterIsRefused() {
        try (ProcessCluster cluster = ProcessCluster.start(dir, 1, 0)) {
            NodeProcess stranger = stranger(cluster, 7, "stranger");
            Distribution.Result format = Distribution.run(
                    "storage", "format", "-c", stranger.config().toString(), "--cluster-id", FOREIGN_ID);
            assertThat(format.exitCode()).as(format.all()).isZero();
            stranger.start();
            assertRefused(stranger, "belongs to cluster " + FOREIGN_ID, ProcessCluster.CLUSTER_ID);
            assertThat(cluster.brokers()).containsOnlyKeys(1);
        }
    }

    private static NodeProcess stranger(ProcessCluster cluster, int id, String name) {
        return cluster.variant(
                cluster.node(1),
                id,
                name,
                Map.of("process.roles", "broker", "controller.quorum.voters", "", "quorum.listener", ""));
    }

    /** Searches only the error message: a healthy node also logs its directory and its cluster. */
    private static void assertRefused(NodeProcess node, String... words) {
        assertThat(node.awaitExit(40)).as(node.tail()).isEqualTo(1);
        assertThat(node.output().lines().filter(line -> line.startsWith("muster: ")))
                .as(node.tail())
                .singleElement()
                .asString()
                .contains(words);
        assertThat(node.output()).doesNotContain("\tat ");
    }
}
