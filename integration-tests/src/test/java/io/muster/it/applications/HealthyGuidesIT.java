package io.muster.it.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Script;
import io.muster.it.compat.Javac;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The program of each guide runs on three processes, through its first start, a rolling restart and a pause of its resource. It uses the
 * guide's stand-ins for the reader's own classes.
 */
@Tag("applications-6")
class HealthyGuidesIT {
    private static final Path GUIDES = Path.of("../docs/guides");

    /** Longer than the time for which a declared resource waits for brokers without a warning. */
    private static final Duration HEAD_START = Duration.ofSeconds(11);

    @TempDir
    Path dir;

    static List<String> guides() throws IOException {
        try (Stream<Path> pages = Files.list(GUIDES)) {
            return pages.map(page -> page.getFileName().toString().replace(".md", ""))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("guides")
    void aHealthyRunWarnsOfNoResource(String guide) throws Exception {
        String page = Files.readString(GUIDES.resolve(guide + ".md"));
        String program = find("(?s)```java " + guide + "\n(.*?)```", page);
        String mainClass = find("public final class (\\w+)", program);
        String resource = find("\\.resource\\(\"(\\w+)\"", program);
        String source = program.replace("new InetSocketAddress(", "new InetSocketAddress(\"127.0.0.1\", ")
                + String.join("", Script.found("(?s)```java " + guide + "-stand-ins\n(.*?)```", page));
        Path file = Files.writeString(dir.resolve(mainClass + ".java"), source);

        try (URLClassLoader classes =
                        Javac.compile(file, Distribution.classPath(), Files.createDirectory(dir.resolve("classes")));
                ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 0, List.of(), Map.of())) {
            List<String> arguments = configure(cluster, classes.loadClass(mainClass), program);
            startApart(cluster, arguments);
            cluster.awaitAllLedBy(1, 2, 3);
            awaitHealthy(cluster);

            for (NodeProcess node : cluster.nodes()) {
                cluster.awaitCanStop(node.id());
                node.stop();
                node.start(arguments.get(node.id() - 1));
                cluster.awaitUnfenced(1, 2, 3);
            }
            awaitHealthy(cluster);

            muster(cluster, "resources", "pause", resource);
            cluster.awaitThat(
                    "the owners have released " + resource,
                    () -> cluster.partitions().stream()
                            .allMatch(partition -> partition.getLeader() < 0 && partition.getReleasing() < 0));
            awaitHealthy(cluster);
            muster(cluster, "resources", "resume", resource);
            cluster.awaitAllLedBy(1, 2, 3);
            awaitHealthy(cluster);

            Pattern warning = Pattern.compile(
                    " (WARN|ERROR) .* - .*(?i:resource|partition|replica|checkpoint|\\b" + resource + "/\\d)");
            assertThat(cluster.nodes().stream().flatMap(node -> node.output().lines()))
                    .filteredOn(warning.asPredicate())
                    .isEmpty();
        }
    }

    /** Returns the second argument of each node's program: its data directory, or the port of its server. */
    private List<String> configure(ProcessCluster cluster, Class<?> main, String program) throws IOException {
        List<String> arguments = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            int port = cluster.freePort();
            node.setHostProgram(main);
            node.setEnvironment(
                    Map.of("MUSTER_BROKER_ENDPOINTS", "http=127.0.0.1:" + port + ",replica=127.0.0.1:" + port));
            Path data = Files.createDirectory(dir.resolve("application-" + node.id()));
            arguments.add(program.contains("Path.of(args[1])") ? data.toString() : Integer.toString(port));
        }
        return arguments;
    }

    /** As an operator does who goes from host to host. */
    private static void startApart(ProcessCluster cluster, List<String> arguments) {
        NodeProcess first = cluster.node(1);
        first.start(arguments.get(0));
        cluster.awaitThat("node 1 listens", () -> cluster.describe(first).isPresent());
        await().during(HEAD_START).atMost(HEAD_START.multipliedBy(3)).until(first::isAlive);
        cluster.node(2).start(arguments.get(1));
        cluster.node(3).start(arguments.get(2));
        cluster.awaitUnfenced(1, 2, 3);
    }

    private static void awaitHealthy(ProcessCluster cluster) {
        muster(cluster, "health", "--wait", "30s");
    }

    private static void muster(ProcessCluster cluster, String... words) {
        Distribution.Result result =
                Distribution.run(Duration.ofMinutes(1), Map.of("MUSTER_BOOTSTRAP", cluster.bootstrap()), words);
        assertThat(result.exitCode()).as(result.all()).isZero();
    }

    private static String find(String regex, String text) {
        Matcher found = Pattern.compile(regex).matcher(text);
        assertThat(found.find()).as(regex).isTrue();
        return found.group(1);
    }
}
