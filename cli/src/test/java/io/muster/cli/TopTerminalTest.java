package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.testkit.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code muster top} on a pseudo-terminal, provided by util-linux's {@code script}. */
@EnabledOnOs(OS.LINUX)
@Tag("operations-1")
class TopTerminalTest {
    private static final String SESSION = """
            stty -g >before
            sh -c 'echo $$ >pid; exec "$JAVA" -Dmuster.terminal.rows=24 -Dmuster.terminal.keyboard=true io.muster.cli.Main top'
            code=$?
            stty -g >after
            exit $code
            """;

    @ParameterizedTest
    @CsvSource({"q, 0", "SIGTERM, 143"})
    void theTerminalIsRestoredOnExit(String stop, int exitCode, @TempDir Path dir) throws Exception {
        try (TestCluster cluster = TestCluster.of(1)) {
            cluster.joinAll(id -> new IdleWorkload());
            Path screen = dir.resolve("screen");
            ProcessBuilder builder = new ProcessBuilder("script", "-qec", SESSION, "/dev/null")
                    .directory(dir.toFile())
                    .redirectOutput(screen.toFile());
            builder.environment().put("SHELL", "/bin/sh");
            builder.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
            builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
            builder.environment().put("MUSTER_BOOTSTRAP", cluster.bootstrap());
            Process session = builder.start();
            try {
                await().atMost(Duration.ofSeconds(60))
                        .untilAsserted(() -> assertThat(screen).content().contains("BROKER"));
                if (stop.equals("q")) {
                    session.getOutputStream().write('q');
                    session.getOutputStream().flush();
                } else {
                    long pid =
                            Long.parseLong(Files.readString(dir.resolve("pid")).strip());
                    ProcessHandle.of(pid).orElseThrow().destroy();
                }

                assertThat(session.waitFor(30, TimeUnit.SECONDS)).isTrue();
                assertThat(session.exitValue()).isEqualTo(exitCode);
                assertThat(dir.resolve("after")).isNotEmptyFile().hasSameTextualContentAs(dir.resolve("before"));
            } finally {
                session.descendants().forEach(ProcessHandle::destroyForcibly);
                session.destroyForcibly();
            }
        }
    }
}
