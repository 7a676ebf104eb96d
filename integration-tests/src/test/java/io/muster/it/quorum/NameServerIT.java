package io.muster.it.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes resolve each other through a hosts file. When a pipe without a writer replaces it, every lookup hangs. */
@Tag("quorum-7")
class NameServerIT {
    @Test
    void theControllerFailsOverWhileEveryLookupHangs(@TempDir Path dir) throws Exception {
        Path hosts =
                Files.writeString(dir.resolve("hosts"), "127.0.0.1 localhost node-1.test node-2.test node-3.test\n");
        Path pipe = dir.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        try (var cluster = ProcessCluster.prepare(dir, 3, 0, List.of(), ProcessCluster.PRODUCTION_TIMEOUTS)) {
            for (NodeProcess node : cluster.nodes()) {
                useNames(cluster, node);
                node.startWith(Map.of(
                        "MUSTER_OPTS",
                        "-XX:TieredStopAtLevel=1 -Dsun.net.inetaddr.ttl=0 -Djdk.net.hosts.file=" + hosts));
            }
            cluster.awaitUnfenced(1, 2, 3);
            cluster.create("work", 6, 2);
            cluster.awaitAllLedByAsking(1, 2, 3);
            int dead = cluster.controllerId();
            cluster.awaitCanStop(dead);

            Files.move(pipe, hosts, StandardCopyOption.ATOMIC_MOVE);
            cluster.node(dead).kill();

            int[] survivors = IntStream.of(1, 2, 3).filter(id -> id != dead).toArray();
            cluster.awaitAllLedByAsking(survivors);
            cluster.awaitUnfenced(survivors);
            assertThat(cluster.nodes()).flatMap(NodeProcess::lapses).isEmpty();
            NodeProcess controller = cluster.node(cluster.controllerId());
            cluster.awaitThat(
                    "the log names the lookup",
                    () -> controller.rawOutput().contains("The DNS lookup of node-" + dead + ".test takes more than"));
            Path working =
                    Files.writeString(dir.resolve("client-hosts"), "127.0.0.1 node-1.test node-2.test node-3.test\n");
            var health = Distribution.run(
                    Duration.ofMinutes(1),
                    Map.of("MUSTER_OPTS", "-Djdk.net.hosts.file=" + working),
                    "health",
                    "--bootstrap",
                    controller.endpoint());
            assertThat(health.all()).containsIgnoringWhitespaces("reported slow DNS lookups of the name");
        }
    }

    private static void useNames(ProcessCluster cluster, NodeProcess node) throws Exception {
        String config = Files.readString(node.config()).replaceAll("(\\d)@127\\.0\\.0\\.1", "$1@node-$1.test");
        String bootstrap = String.join(
                ",", cluster.nodes().stream().map(NameServerIT::byName).toList());
        Files.writeString(
                node.config(),
                config.replace(cluster.bootstrap(), bootstrap) + "\nadvertised.listener=" + byName(node) + "\n");
    }

    private static String byName(NodeProcess node) {
        return "node-" + node.id() + ".test:" + node.rpcPort();
    }
}
