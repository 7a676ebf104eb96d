package cdc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;

/** Three processes of the example. Not thread-safe. */
final class Nodes implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3);
    static final Path DIR = Path.of("target", "faults-" + System.currentTimeMillis());

    private record Node(Process process, FutureTask<Void> output) {}

    private final Map<Integer, Node> nodes = new HashMap<>();
    private final Path settings = DIR.resolve("connector.properties");
    private final int databasePort;
    private final Changes changes;

    /** Batches are small, so that a fault meets a snapshot or a COPY in progress. */
    Nodes(int databasePort, Changes changes) throws IOException {
        this.databasePort = databasePort;
        this.changes = changes;
        String own = "database.port=" + databasePort + "\nmax.batch.size=100\nmax.queue.size=1000\n";
        Files.writeString(settings, Files.readString(Path.of("connector.properties")) + own);
    }

    /** The addresses for Muster's clients. */
    String bootstrap() {
        return IDS.stream().map(id -> "127.0.0.1:" + (databasePort + id)).collect(Collectors.joining(","));
    }

    void start(int id) throws IOException {
        String voters = IDS.stream()
                .map(each -> each + "@127.0.0.1:" + (databasePort + 10 + each))
                .collect(Collectors.joining(","));
        Path config = Files.write(
                DIR.resolve(id + ".properties"),
                List.of(
                        "cluster.name=debezium-test",
                        "node.id=" + id,
                        "controller.quorum.voters=" + voters,
                        "log.dir=" + DIR.resolve("muster-" + id)));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", "target/classes:target/lib/*", "cdc.Main", "" + config, "" + settings));
        command.addAll(Database.TABLES);
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(DIR.resolve(id + ".log").toFile()))
                .start();
        FutureTask<Void> output = new FutureTask<>(() -> read(id, process.inputReader()));
        new Thread(output).start();
        nodes.put(id, new Node(process, output));
    }

    private Void read(int id, BufferedReader lines) throws IOException {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            changes.add(id, line);
        }
        return null;
    }

    /** Uses {@code kill}, because {@code Process.destroy} would close the output. */
    void signal(int id, String signal) throws IOException, InterruptedException {
        String pid = "" + nodes.get(id).process().pid();
        assertEquals(0, new ProcessBuilder("kill", "-" + signal, pid).start().waitFor());
    }

    /** Returns when the process has exited and all of its output is read. */
    void end(int id, String signal) throws Exception {
        signal(id, signal);
        nodes.get(id).output().get();
        nodes.get(id).process().waitFor();
    }

    @Override
    public void close() throws InterruptedException {
        for (Node node : nodes.values()) {
            node.process().destroyForcibly().waitFor();
        }
    }
}
