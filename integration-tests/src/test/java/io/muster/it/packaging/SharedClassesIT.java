package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Certificates;
import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.AddressState;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The classes that nodes and commands load, with and without TLS, are in the list from which the launcher makes its archive. Writes the list
 * anew with {@code -Drewrite=true}.
 */
@Tag("packaging-1")
class SharedClassesIT {
    private static final Path LIST = Path.of("../packaging/distribution/src/dist/lib/classes.txt");
    /** The number that the JVM gives each class, which differs between runs. */
    private static final Pattern ID = Pattern.compile(" id: \\d+$");
    /** Comments, positions in constant pools, which fit only one build of a class, and what a JVM makes at run time. */
    private static final Pattern NOT_IN_JARS = Pattern.compile("#.*|@cp .*|.*\\$Proxy\\d+|jdk/jfr/.*");

    @TempDir
    private Path dir;

    @Test
    void theListHasNearlyAllClassesThatAreLoaded() throws IOException {
        Set<String> loaded = new TreeSet<>();
        Certificates certificates = Certificates.issue(dir.resolve("certificates"), 3, NodeHosts.LOOPBACK);
        Map<String, String> settings = new HashMap<>(certificates.required(Map.of()));
        settings.put("security.mode", "permissive");
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 0, List.of("--workload", "witness"), settings)) {
            cluster.node(1).setEnvironment(Map.of("MUSTER_SECURITY_DIAL_TLS", "true"));
            cluster.nodes().forEach(node -> node.startWith(recorded("node" + node.id())));
            cluster.awaitUnfenced(1, 2, 3);
            cluster.create("orders", 12, 2);
            cluster.awaitLeads(1);
            for (String command : List.of(
                    "--version",
                    "--help",
                    "storage random-uuid",
                    "brokers list",
                    "brokers list -o json",
                    "resources create more --partitions 3 --replicas 2",
                    "resources list",
                    "partitions list",
                    "quorum status",
                    "history",
                    "brokers list --config " + certificates.config(Certificates.ANNA))) {
                Map<String, String> environment = new HashMap<>(recorded("command" + command.hashCode()));
                environment.put("MUSTER_BOOTSTRAP", cluster.bootstrap());
                Distribution.Result result =
                        Distribution.run(Duration.ofSeconds(60), environment, command.split(" ", -1));
                assertThat(result.exitCode()).as(result.all()).isZero();
            }
            for (NodeProcess node : cluster.nodes()) {
                openStatusPage(node);
            }
            // a start from stored data, and an election
            NodeProcess controller = cluster.node(cluster.controllerId());
            controller.stop();
            controller.startWith(recorded("restarted"));
            cluster.awaitUnfenced(1, 2, 3);
            // a proof of death, and a failover
            int victim = cluster.controllerId() % 3 + 1;
            kill(cluster, victim);
            cluster.node(victim).startWith(recorded("rejoined"));
            cluster.awaitUnfenced(1, 2, 3);
            // an election after the leader's death
            kill(cluster, cluster.controllerId());
            cluster.nodes().stream().filter(NodeProcess::isAlive).forEach(NodeProcess::stop);
        }
        try (var files = Files.newDirectoryStream(dir, "*.classes")) {
            for (Path file : files) {
                List<String> lines = Files.readAllLines(file);
                // A JVM that was killed may have written only a part of its last line.
                for (String line : lines.subList(0, lines.size() - 1)) {
                    if (!NOT_IN_JARS.matcher(line).matches()) {
                        loaded.add(ID.matcher(line).replaceFirst(""));
                    }
                }
            }
        }
        if (Boolean.getBoolean("rewrite")) {
            Files.write(LIST, loaded);
        }
        Set<String> listed = Set.copyOf(Files.readAllLines(LIST));
        List<String> ours =
                loaded.stream().filter(name -> name.startsWith("io/muster/")).toList();
        List<String> missing =
                ours.stream().filter(name -> !listed.contains(name)).toList();
        assertThat(missing)
                .as("classes that %s lacks; write it anew by running this test with -Drewrite=true", LIST)
                .hasSizeLessThan(ours.size() / 5);
    }

    private static void kill(ProcessCluster cluster, int node) {
        cluster.awaitThat(
                "its address is verified", () -> cluster.broker(node).getAddress() == AddressState.ADDRESS_VERIFIED);
        cluster.node(node).kill();
        cluster.awaitState(BrokerState.FENCED, node);
    }

    private static void openStatusPage(NodeProcess node) throws IOException {
        for (String path : List.of("/", "/status/events")) {
            var connection = URI.create("http://" + node.host() + ":" + node.httpPort() + path)
                    .toURL()
                    .openConnection(Proxy.NO_PROXY);
            connection.setRequestProperty("Accept-Encoding", "gzip");
            connection.setRequestProperty("Accept", "text/html");
            try (InputStream in = connection.getInputStream()) {
                assertThat(in.read()).isNotNegative();
            }
        }
    }

    private Map<String, String> recorded(String name) {
        return Map.of(
                "MUSTER_CDS",
                "off",
                "MUSTER_OPTS",
                "-XX:TieredStopAtLevel=1 -XX:DumpLoadedClassList=" + dir.resolve(name + ".classes"));
    }
}
