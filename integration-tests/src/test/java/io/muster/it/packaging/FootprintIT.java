package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Artifact;
import io.muster.it.GuestNode;
import io.muster.it.GuestNode.Question;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.rpc.v1.CreateResourceRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bounds of {@code docs/sizing.md} on what a voter takes from its host outside the heap. Node 2 runs on the stock libraries. */
@Tag("packaging-3")
class FootprintIT {
    private static final String DENY_UNSAFE = "--sun-misc-unsafe-memory-access=deny";

    /** Enough to purge the log that an absent voter lacks. */
    private static final int LARGE_ENTRIES = 25;

    private static final int LARGE_RESOURCES = 300;
    private static final int STALLED_READERS = 100;

    @TempDir
    Path dir;

    @Test
    void tenMegabytesOfDirectMemoryAreEnough() throws Exception {
        try (ProcessCluster cluster = guests(dir, 3, "-XX:MaxDirectMemorySize=10M -XX:ActiveProcessorCount=96")) {
            startAll(cluster);
            NodeProcess controller = cluster.node(cluster.controllerId());
            NodeProcess absent = cluster.node(controller.id() % 3 + 1);
            assertThat(ask(cluster, controller, Question.APPEND)).isEqualTo("COMMITTED");

            absent.kill();
            for (int i = 0; i < LARGE_RESOURCES; i++) { // a snapshot of more than 4 MB
                cluster.create(CreateResourceRequest.newBuilder()
                        .setName("large-" + i)
                        .setPartitions(1)
                        .setReplicas(1)
                        .putProperties("text", (i + "-").repeat(7_500).substring(0, 15_000)));
            }
            cluster.create("many", 45_000, 2);
            for (int i = 0; i < LARGE_ENTRIES; i++) {
                assertThat(ask(cluster, controller, Question.APPEND)).isEqualTo("COMMITTED");
            }
            absent.start();
            cluster.awaitThat(
                    "the snapshot is installed", () -> absent.output().contains("Loaded the snapshot of offset"));
            cluster.awaitUnfenced(1, 2, 3);
            cluster.awaitCanStop(controller.id());

            for (Socket reader : stalledReaders(cluster, controller)) {
                reader.close();
            }

            cluster.setPatience(Duration.ofMinutes(2)); // the thread that loaded the log ends after one
            for (NodeProcess node : cluster.nodes()) {
                assertThat(bytesOf(node, "/routes")).isGreaterThan(1 << 20);
                cluster.awaitThat(
                        "node " + node.id() + " leaves the application 2 MiB",
                        () -> ask(cluster, node, Question.ALLOCATE).equals(Integer.toString(2 << 20)));
                assertThat(node.output()).doesNotContain("OutOfMemoryError", "direct memory");
            }
            assertThat(cluster.node(1).output())
                    .as("the JDK on muster-embedded")
                    .doesNotContain("WARNING: ");
        }
    }

    @Test
    void aVoterWithTooLittleDirectMemoryNamesTheFlag() throws Exception {
        try (ProcessCluster cluster = guests(dir, 1, "-XX:MaxDirectMemorySize=3M")) {
            NodeProcess node = cluster.node(1);
            node.start();

            assertThat(node.awaitExit(60)).isNotZero();
            assertThat(node.output()).contains("too little direct memory to start", "Raise -XX:MaxDirectMemorySize");
        }
    }

    @Test
    void manyProcessorsAddFewThreadsAndLittleDirectMemory() throws Exception {
        Usage few = usage(2);
        Usage many = usage(96);

        assertThat(many.threads()).as("%s and %s", few, many).isLessThanOrEqualTo(few.threads() + 40);
        assertThat(many.directBytes()).isLessThan(8 << 20);
    }

    private record Usage(long threads, long directBytes) {}

    /** The most that any voter has used in a start, a creation, many probes and a failover. */
    private Usage usage(int processors) throws Exception {
        Path root = Files.createDirectory(dir.resolve("with-" + processors));
        try (ProcessCluster cluster = guests(root, 3, "-XX:ActiveProcessorCount=" + processors)) {
            startAll(cluster);
            cluster.create("orders", 300, 2);
            cluster.awaitAllLedBy(1, 2, 3);
            for (int i = 0; i < 150; i++) {
                cluster.node(i % 3 + 1).metrics();
                cluster.awaitCanStop(i % 3 + 1);
            }
            NodeProcess controller = cluster.node(cluster.controllerId());
            controller.kill();
            controller.start();
            cluster.awaitUnfenced(1, 2, 3);
            long threads = 0;
            long directBytes = 0;
            for (NodeProcess node : cluster.nodes()) {
                threads = Math.max(threads, Long.parseLong(ask(cluster, node, Question.PEAK_THREADS)));
                directBytes = Math.max(directBytes, Long.parseLong(ask(cluster, node, Question.DIRECT_BYTES)));
            }
            Usage usage = new Usage(threads, directBytes);
            System.out.println(processors + " processors: " + usage);
            return usage;
        }
    }

    @Test
    void withoutUnsafeTheEmbeddedJarServesAndStockRatisIsRefused() throws Exception {
        try (ProcessCluster cluster = guests(dir, 3, DENY_UNSAFE)) {
            cluster.nodes().forEach(NodeProcess::start);
            NodeProcess stock = cluster.node(2);
            assertThat(stock.awaitExit(60)).isNotZero();
            assertThat(stock.output()).contains(DENY_UNSAFE, "muster-embedded").doesNotContain("listens on");

            stock.setArtifact(Artifact.EMBEDDED);
            stock.start();
            cluster.awaitUnfenced(1, 2, 3);
            cluster.create("orders", 6, 2);
            cluster.awaitAllLedBy(1, 2, 3);
        }
    }

    private static ProcessCluster guests(Path root, int voters, String flags) {
        ProcessCluster cluster = ProcessCluster.prepare(root, voters, 0, List.of(), Map.of());
        for (NodeProcess node : cluster.nodes()) {
            node.setHostProgram(GuestNode.class);
            node.setArtifact(List.of(Artifact.EMBEDDED, Artifact.VOTER, Artifact.DISTRIBUTION)
                    .get(node.id() - 1));
            node.setEnvironment(Map.of("JDK_JAVA_OPTIONS", flags));
        }
        return cluster;
    }

    private static void startAll(ProcessCluster cluster) {
        cluster.nodes().forEach(NodeProcess::start);
        cluster.awaitUnfenced(1, 2, 3);
    }

    /** Each gets a response of megabytes, and does not read it. */
    private static List<Socket> stalledReaders(ProcessCluster cluster, NodeProcess node) {
        List<Socket> readers = new ArrayList<>();
        for (int i = 0; i < STALLED_READERS; i++) {
            cluster.awaitThat("reader " + i + " is admitted", () -> tryToStall(node, readers));
        }
        return readers;
    }

    /** Leaderships are still moving, so the earlier readers may hold as many old routes as a node keeps, for 30 s. */
    private static boolean tryToStall(NodeProcess node, List<Socket> readers) throws IOException {
        Socket reader = new Socket();
        reader.setReceiveBufferSize(4_096);
        reader.connect(new InetSocketAddress(node.host(), node.httpPort()));
        reader.getOutputStream()
                .write("GET /routes HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        String status = new String(reader.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
        if (status.equals("HTTP/1.1 200")) {
            return readers.add(reader);
        }
        try (reader) {
            String reply = status + new String(reader.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            System.out.println("Reader " + readers.size() + " was refused");
            assertThat(reply).startsWith("HTTP/1.1 503").contains("too many clients are reading the routes");
            return false;
        }
    }

    private static String ask(ProcessCluster cluster, NodeProcess node, Question question) throws IOException {
        Path answer = GuestNode.answerFile(node.config());
        Files.move(
                Files.writeString(answer, question.name()),
                GuestNode.questionFile(node.config()),
                StandardCopyOption.ATOMIC_MOVE);
        cluster.awaitThat("node " + node.id() + " answers " + question, () -> Files.exists(answer));
        return Files.readString(answer);
    }

    private static int bytesOf(NodeProcess node, String path) throws IOException {
        try (InputStream in = URI.create("http://" + node.host() + ":" + node.httpPort() + path)
                .toURL()
                .openStream()) {
            return in.readAllBytes().length;
        }
    }
}
