package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.springframework.util.FileSystemUtils;

/** Three processes of the service, behind a load balancer that a rollout updates. Their logs are in target/shop-it. */
final class Nodes {
    static final List<Integer> IDS = List.of(1, 2, 3);
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path dir = Path.of("target", "shop-it");
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
    private final List<Integer> balanced = new CopyOnWriteArrayList<>();
    private final int firstPort;

    Nodes(int firstPort) throws IOException {
        this.firstPort = firstPort;
        FileSystemUtils.deleteRecursively(dir);
        Files.createDirectories(dir);
    }

    void start(int id, String version, String databaseUrl) throws IOException {
        String voters = IDS.stream()
                .map(each -> each + "@127.0.0.1:" + (firstPort + 10 + each))
                .collect(Collectors.joining(","));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-jar", "target/shop.jar"));
        command.addAll(List.of(
                "--spring.profiles.active=postgres",
                "--spring.datasource.url=" + databaseUrl,
                "--server.port=" + (firstPort + 30 + id),
                "--shop.dir=" + dir,
                "--shop.replicas=2",
                "--muster.node.id=" + id,
                "--muster.broker.version=" + version,
                "--muster.controller.quorum.voters=" + voters));
        processes.put(
                id,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log(id).toFile()))
                        .start());
    }

    private Path log(int id) {
        return dir.resolve(id + ".log");
    }

    /** The address of a node for Muster's admin client. */
    String bootstrap() {
        return "127.0.0.1:" + (firstPort + 1);
    }

    /** Polls often, as the most hurried rollout would. */
    void awaitReady(int id) {
        await("node " + id + " is ready")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> passes(id, "readiness"));
        addToBalancer(id);
    }

    void addToBalancer(int id) {
        balanced.add(id);
    }

    boolean passes(int id, String probe) throws InterruptedException {
        return send(id, "GET", "/actuator/health/" + probe).equals("200");
    }

    void stop(int id) throws InterruptedException {
        balanced.remove((Integer) id);
        processes.get(id).destroy();
        assertThat(processes.get(id).waitFor(1, TimeUnit.MINUTES)).isTrue();
    }

    /** @param signal such as "KILL" or "STOP" */
    void signal(int id, String signal) throws IOException, InterruptedException {
        balanced.remove((Integer) id);
        assertThat(new ProcessBuilder("kill", "-" + signal, "" + processes.get(id).pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    /** Returns the status code, or the exception. */
    String order(long id) throws InterruptedException {
        List<Integer> ready = List.copyOf(balanced);
        return ready.isEmpty()
                ? "no node is ready"
                : send(ready.get((int) (id % ready.size())), "PUT", "/customers/c" + id % 97 + "/orders/" + id);
    }

    private String send(int id, String method, String path) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (firstPort + 30 + id) + path))
                .timeout(Duration.ofSeconds(15))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            return "" + http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        } catch (IOException e) {
            return e.toString();
        }
    }

    List<String> logLines(String containing) throws IOException {
        List<String> lines = new ArrayList<>();
        for (int id : IDS) {
            Files.readAllLines(log(id)).stream().filter(line -> line.contains(containing)).forEach(lines::add);
        }
        return lines;
    }

    void killAll() throws InterruptedException {
        for (Process process : processes.values()) {
            process.destroyForcibly().waitFor();
        }
    }
}
