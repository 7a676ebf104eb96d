package io.muster.it.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.locate.NodeQuestions;
import io.muster.client.transport.Channels;
import io.muster.config.ports.PortBlock;
import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.Script;
import io.muster.it.quorum.ValiditySampler.Span;
import io.muster.metadata.storage.FileTree;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.task.SharedThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of the README's program, with nothing but its four settings. The recovery commands are those of the pages, word for word. */
@Tag("quorum-3")
class FourSettingsIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final List<Integer> THREE = List.of(1, 2, 3);

    @TempDir
    Path dir;

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    private final Map<Integer, Process> processes = new TreeMap<>();

    @BeforeEach
    void compile() throws IOException {
        String program = Script.found("(?s)```java first-example\n(.*?)```", Files.readString(Path.of("../README.md")))
                .get(0);
        Path source = Files.writeString(
                dir.resolve("Orders.java"),
                program.replace(
                        "lead(Ownership ownership) {",
                        "lead(Ownership ownership) { io.muster.it.quorum.ValiditySampler.watch(ownership);"));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", classPath(), source.toString()))
                .isZero();
    }

    @AfterEach
    void noPartitionHadTwoOwnersOrALowerEpoch() throws Exception {
        List<Span> spans = new ArrayList<>();
        for (int id : processes.keySet()) {
            kill(id);
            spans.addAll(ValiditySampler.spans(output(id)));
            output(id)
                    .lines()
                    .filter(line -> !line.startsWith("valid "))
                    .forEach(line -> System.out.println(id + ": " + line));
        }
        spans.sort(Comparator.comparingLong(Span::fromNs));
        Map<Integer, Span> last = new HashMap<>();
        for (Span span : spans) {
            Span before = last.put(span.partition(), span);
            if (before != null) {
                assertThat(span.fromNs()).as("%s after %s", span, before).isGreaterThan(before.toNs());
                assertThat(span.epoch()).as("%s after %s", span, before).isGreaterThanOrEqualTo(before.epoch());
            }
        }
        assertThat(last).hasSize(12);
    }

    @Test
    @Tag("trust-8")
    void growsToThreeLosesEachDiskAndMovesToNewHosts() throws Exception {
        start(1, List.of(1));
        awaitServedBy(List.of(1));

        for (int id : THREE) {
            start(id, THREE);
        }
        awaitServedBy(THREE);
        for (int id = 2; id <= 3; id++) {
            assertThat(run(1, "muster health || true")).contains("muster quorum add-voter " + id);
            run(1, "muster quorum add-voter " + id);
        }

        for (int id : THREE) {
            loseDisk(id);
            start(id, THREE);
            awaitVoters(THREE);
        }
        awaitServedBy(THREE);
        run(1, "muster health --wait 1m");

        List<Integer> all = List.of(1, 2, 3, 4, 5, 6);
        List<Integer> moved = List.of(4, 5, 6);
        for (int id : all) {
            start(id, all);
            awaitVoters(THREE);
        }
        awaitServedBy(all);
        for (int id : THREE) {
            run(4, "muster quorum replace-voter " + id + " " + (id + 3));
            await().atMost(SOON).until(() -> !process(id).isAlive());
            assertThat(output(id).split("is stopping: .* was removed from the quorum", 2)[1])
                    .contains("released orders");
        }
        for (int id : moved) {
            start(id, moved);
            awaitVoters(moved);
        }
        awaitServedBy(moved);
    }

    @Test
    @Tag("trust-12")
    void recoversFromOneDiskOfFiveAndThenFromABackup() throws Exception {
        List<Integer> five = List.of(1, 2, 3, 4, 5);
        List<String> recovery = commands("lost-majority.md");
        List<String> backup = commands("backup.md");
        for (int id : five) {
            start(id, five);
        }
        awaitVoters(five);
        awaitServedBy(five);

        kill(1);
        for (int id = 2; id <= 5; id++) {
            loseDisk(id);
        }
        run(1, recovery.get(0) + recovery.get(1));
        start(1, five);
        addVoters(five, recovery);
        run(1, backup.get(0) + backup.get(1));

        for (int id : five) {
            loseDisk(id);
        }
        run(1, backup.get(2));
        start(1, THREE);
        run(1, "until muster resources resume orders; do sleep 1; done");
        addVoters(THREE, recovery);
    }

    private void addVoters(List<Integer> voters, List<String> page) throws Exception {
        awaitServedBy(List.of(1));
        run(1, page.get(2));
        for (int id : voters.subList(1, voters.size())) {
            start(id, voters);
            run(id, page.get(3).replace("NODE_ID", Integer.toString(id)));
        }
        awaitVoters(voters);
        awaitServedBy(voters);
    }

    /** By docs/voter-refused.md. */
    @Test
    void aDamagedDirectoryIsRefusedAndAnEmptyOneRejoins() throws Exception {
        for (int id : THREE) {
            start(id, THREE);
        }
        awaitVoters(THREE);
        awaitServedBy(THREE);
        kill(2);
        FileTree.delete(data(2).resolve("raft"));

        start(2, THREE);
        await().atMost(SOON).until(() -> !process(2).isAlive());
        assertThat(output(2)).contains("move log.dir aside");
        Files.move(data(2), dir.resolve("aside"));
        start(2, THREE);

        awaitVoters(THREE);
        awaitServedBy(THREE);
    }

    /** Stops a running process of the node in order first. */
    private void start(int id, List<Integer> voters) throws Exception {
        if (processes.containsKey(id)) {
            process(id).destroy();
            process(id).waitFor();
        }
        String list = voters.stream()
                .map(voter -> voter + "@127.0.0.1:" + ports.port(10 + voter))
                .collect(Collectors.joining(","));
        Files.writeString(
                Files.createDirectories(dir.resolve("host" + id)).resolve("node.properties"),
                "cluster.name=trio\nnode.id=" + id + "\ncontroller.quorum.voters=" + list + "\nlog.dir=" + data(id)
                        + "\n");
        List<String> command = NodeProcess.javaCommand(classPath());
        command.addAll(List.of("Orders", "trio", Integer.toString(id), list));
        processes.put(
                id,
                new ProcessBuilder(command)
                        .directory(dir.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                dir.resolve(id + ".log").toFile()))
                        .start());
    }

    private void kill(int id) throws InterruptedException {
        process(id).destroyForcibly().waitFor();
    }

    private void loseDisk(int id) throws Exception {
        kill(id);
        FileTree.delete(data(id));
    }

    /** Each of the nodes has applied a configuration of exactly their present Raft ids, and knows the controller. */
    private void awaitVoters(List<Integer> ids) {
        await().atMost(SOON).pollInterval(Duration.ofMillis(300)).untilAsserted(() -> {
            List<DescribeNodeReply> nodes = new NodeQuestions(Channels.plain())
                    .askAll(ids.stream().map(this::listener).toList(), 5_000, SharedThreads.BLOCKING);
            List<String> seats = nodes.stream()
                    .map(node -> node.getRaftId() + "@" + node.getQuorumEndpoint())
                    .toList();
            assertThat(nodes).hasSameSizeAs(ids).allSatisfy(node -> {
                assertThat(node.getRaftVotersList()).hasSameElementsAs(seats);
                assertThat(node.getControllerId()).isPositive();
            });
        });
    }

    private void awaitServedBy(List<Integer> ids) {
        long sinceNs = System.nanoTime();
        await().atMost(SOON).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            Set<Integer> served = new HashSet<>();
            for (int id : ids) {
                List<Integer> own = ValiditySampler.spans(output(id)).stream()
                        .filter(span -> span.toNs() > sinceNs)
                        .map(Span::partition)
                        .toList();
                assertThat(own).as("partitions of node %d", id).isNotEmpty();
                served.addAll(own);
            }
            assertThat(served).hasSize(12);
        });
    }

    private String run(int host, String script) throws Exception {
        String servers = processes.keySet().stream()
                .filter(id -> process(id).isAlive())
                .map(id -> listener(id).toString())
                .collect(Collectors.joining(","));
        String printed = Script.run(dir.resolve("host" + host), "export MUSTER_BOOTSTRAP=" + servers + "\n" + script);
        System.out.println(script + "\n" + printed);
        return printed;
    }

    private static List<String> commands(String page) throws IOException {
        return Script.found("(?s)```sh\n(.*?)```", Files.readString(Path.of("../docs", page)));
    }

    private String classPath() {
        return Distribution.classPath() + ":" + NodeProcess.classesOf(ValiditySampler.class) + ":" + dir;
    }

    private HostPort listener(int id) {
        return new HostPort(PortBlock.HOST, ports.port(id));
    }

    private Path data(int id) {
        return dir.resolve("data/trio/" + id);
    }

    private Process process(int id) {
        return Objects.requireNonNull(processes.get(id));
    }

    private String output(int id) throws IOException {
        return Files.readString(dir.resolve(id + ".log"));
    }
}
