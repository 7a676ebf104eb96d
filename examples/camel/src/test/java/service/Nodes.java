package service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Processes of the service, with TLS. Nodes 1 to 3 vote. The variable MUSTER names the command. */
final class Nodes implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String MUSTER = Objects.requireNonNullElse(System.getenv("MUSTER"), "../../bin/muster");

    final Network network = new Network();
    private final Map<Integer, Process> processes = new HashMap<>();
    private final Path dir;

    Nodes(Path dir) {
        this.dir = dir;
    }

    void prepare(int count) throws IOException, InterruptedException {
        String files = dir.toString();
        network.add(Network.HUB);
        Network.run(List.of(MUSTER, "cert", "ca", "--dir", files));
        Network.run(List.of(MUSTER, "cert", "user", "test", "--ca", files, "--dir", files));
        for (int node = 1; node <= count; node++) {
            network.add(node);
            Network.run(List.of(
                    MUSTER, "cert", "node", "" + node, "--host", Network.host(node), "--ca", files, "--dir", files));
        }
    }

    void start(int node) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of("-Xmx300m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-jar", "target/service.jar"));
        command.addAll(List.of(
                "--service.dir=" + dir,
                "--muster.node.id=" + node,
                "--muster.controller.quorum.voters=1@10.0.0.1:7011,2@10.0.0.2:7011,3@10.0.0.3:7011",
                "--muster.advertised.listener=" + Network.host(node) + ":7001",
                "--muster.http.listener=" + Network.host(node) + ":9091",
                "--muster.broker.leave.on.shutdown=" + (node > 3),
                "--muster.security.mode=required",
                "--muster.security.key.file=" + dir.resolve("node-" + node + ".key"),
                "--muster.security.certificate.file=" + dir.resolve("node-" + node + ".pem"),
                "--muster.security.ca.file=" + dir.resolve("ca.pem")));
        processes.put(
                node,
                new ProcessBuilder(Network.on(node, command))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                dir.resolve(node + ".log").toFile()))
                        .start());
    }

    /** As a rollout does. */
    void awaitGate(int node) {
        List<String> probe =
                List.of("curl", "-fsS", "--noproxy", "*", "http://" + Network.host(node) + ":9091/rolloutz");
        await("the gate of node " + node)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> Network.run(Network.on(Network.HUB, probe)));
    }

    /** @param signal such as "STOP" */
    void signal(int node, String signal) throws IOException, InterruptedException {
        Network.run(List.of("kill", "-" + signal, "" + processes.get(node).pid()));
    }

    void end(int node, String signal) throws IOException, InterruptedException {
        signal(node, signal);
        assertThat(processes.get(node).waitFor(TIMEOUT)).isTrue();
    }

    String muster(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(MUSTER));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--bootstrap", "10.0.0.1:7001", "--config", dir + "/operator-test.properties"));
        return Network.run(Network.on(Network.HUB, command));
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (Process process : processes.values()) {
            process.destroyForcibly().waitFor();
        }
        network.close();
    }
}
