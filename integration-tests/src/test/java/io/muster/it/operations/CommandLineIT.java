package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.compat.Nodes;
import io.muster.rpc.v1.DescribeQuorumReply;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands whose own process is the subject: its classes, its arguments and its stderr. See also {@link ClusterCommandsTest}. */
@Tag("operations-1")
class CommandLineIT {
    @TempDir
    static Path dir;

    private static Nodes cluster;

    @BeforeAll
    static void start() {
        cluster = Nodes.prepare(dir, 1, 0, Nodes.STABLE_LEADER).startAll();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** A logging library takes a third of the time of a short command. */
    @Test
    void aCommandThatLogsNothingLoadsNoLoggingLibrary() {
        Distribution.Result result = Distribution.run(
                Duration.ofSeconds(60), Map.of("MUSTER_OPTS", "-Xlog:class+load"), "storage", "random-uuid");
        assertThat(result.exitCode()).as(result.all()).isZero();
        assertThat(result.out()).contains("io.muster.cli.Main").doesNotContain("ch.qos.logback");
    }

    @Test
    void aSuccessfulCommandPrintsNothingOnStderr() {
        Distribution.Result result = Distribution.run("brokers", "list", "--bootstrap", cluster.bootstrap());
        assertThat(result.exitCode()).as(result.all()).isZero();
        assertThat(result.out()).contains("UNFENCED");
        assertThat(result.err()).isBlank();
    }

    @Test
    void aHostThatDoesNotExistIsToldInOneLine() {
        Distribution.Result result =
                Distribution.run("brokers", "list", "--bootstrap", "nohost.invalid:9090", "--timeout", "3s");
        assertThat(result.exitCode()).as(result.all()).isEqualTo(3);
        assertThat(result.err().strip().lines()).hasSize(1).first().asString().contains("no such host");
    }

    @Test
    void aPortThatIsNotMusterIsExitThree() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Thread http = new Thread(() -> answerLikeAWebServer(server));
            http.setDaemon(true);
            http.start();
            Distribution.Result result = Distribution.run(
                    "brokers", "list", "--bootstrap", "127.0.0.1:" + server.getLocalPort(), "--timeout", "3s");
            assertThat(result.exitCode()).as(result.all()).isEqualTo(3);
            assertThat(result.err()).doesNotContain("Exception");
        }
    }

    private static void answerLikeAWebServer(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept();
                    OutputStream out = socket.getOutputStream()) {
                out.write("HTTP/1.1 400 Bad Request\r\ncontent-length: 0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                return; // the test closed the server
            }
        }
    }

    @Test
    void aNameThatIsNotUtf8IsRefusedOnTheCommandLine() throws Exception {
        DescribeQuorumReply before = cluster.quorum();
        // a shell passes bytes on as they are; Java cannot
        Process process = new ProcessBuilder(List.of(
                        "bash",
                        "-c",
                        "exec \"$0\" resources create $'\\xff\\xfex' --partitions 1 --replicas 1 --bootstrap \"$1\"",
                        Distribution.muster().toString(),
                        cluster.bootstrap()))
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(said).isIn(1, 2);
        assertThat(said).contains("name").doesNotContain("Exception");
        cluster.assertUnchangedSince(before);
    }
}
