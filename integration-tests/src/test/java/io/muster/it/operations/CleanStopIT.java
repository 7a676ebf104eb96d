package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.task.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SIGTERM for a broker with a buffered data directory, while its controller is down too. */
@Tag("operations-1")
class CleanStopIT {
    /** Arguments: the directory, its listener, the controller's, and whether Muster runs the flush. */
    public static final class Store implements Workload {
        public static void main(String[] args) throws Exception {
            Path dir = Path.of(args[0]);
            boolean byMuster = Boolean.parseBoolean(args[3]);
            AutoCloseable flush = () -> {
                Thread.sleep(500); // a slow disk
                Files.createFile(dir.resolve("flushed"));
            };
            DataDirectory data = byMuster ? DataDirectory.buffered(dir, flush) : DataDirectory.buffered(dir);
            try (Muster member = Muster.builder()
                    .set("node.id", "1")
                    .set("process.roles", "broker")
                    .set("log.dir", dir.resolve("muster").toString())
                    .set("listener", args[1])
                    .set("controller.quorum.bootstrap.servers", args[2])
                    .formatIfBlank(UUID.randomUUID().toString())
                    .data(data)
                    .handlesAll()
                    .join(new Store())) {
                Files.createFile(dir.resolve("joined"));
                member.awaitExit();
            }
            if (!byMuster) {
                flush.close();
                data.markClean();
            }
        }

        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theDataIsFlushedAndMarkedClean(boolean byMuster, @TempDir Path dir) throws Exception {
        try (ServerSocket silentController = listen()) {
            int port;
            try (ServerSocket free = listen()) {
                port = free.getLocalPort();
            }
            Path output = dir.resolve("output");
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Store.class.getName(),
                            dir.toString(),
                            "127.0.0.1:" + port,
                            "127.0.0.1:" + silentController.getLocalPort(),
                            "" + byMuster)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                boolean hasJoined = Waits.until(() -> Files.exists(dir.resolve("joined")), Duration.ofSeconds(30));
                assertThat(hasJoined).as(Files.readString(output)).isTrue();
                process.destroy();
                assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
            } finally {
                process.destroyForcibly();
            }
        }
        assertThat(dir.resolve("flushed")).exists();
        assertThat(dir.resolve("muster-data.properties")).content().contains("clean=true");
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }
}
