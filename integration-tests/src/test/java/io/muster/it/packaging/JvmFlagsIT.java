package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Artifact;
import io.muster.it.Certificates;
import io.muster.it.EmbeddedJar;
import io.muster.it.GuestNode;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Script;
import io.muster.it.lab.Skip;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program that embeds Muster needs no JVM flag. */
class JvmFlagsIT {
    /** Shows Ratis's warnings, which a voter hides by default. */
    private static final String LOG_CONFIG = """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%msg%n</pattern></encoder></appender>
              <logger name="org.apache.ratis" level="WARN"/>
              <logger name="io.muster.shaded.org.apache.ratis" level="WARN"/>
              <root level="WARN"><appender-ref ref="out"/></root>
            </configuration>
            """;

    @TempDir
    Path dir;

    @Test
    @Tag("gate")
    void theEmbeddedJarPrintsNoWarningAndAClosedVoterKeepsNoBuffer() throws Exception {
        assertThat(rejoin(Artifact.EMBEDDED)).doesNotContain("WARNING: ");
    }

    @ParameterizedTest
    @CsvSource({"DISTRIBUTION,", "EMBEDDED, --enable-native-access=ALL-UNNAMED"})
    @Tag("packaging-3")
    void soDoTheDistributionAndTheNativeTransport(Artifact artifact, @Nullable String flag) throws Exception {
        assertThat(flag == null ? rejoin(artifact) : rejoin(artifact, flag)).doesNotContain("WARNING: ");
    }

    @Test
    @Tag("packaging-3")
    void theFlagsOfTheManualSilenceStockRatis() throws Exception {
        assertThat(rejoin(
                        Artifact.VOTER, "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"))
                .doesNotContain("WARNING: ");
    }

    /** The limit has room for the buffers of two voters, and the program keeps more. */
    private String rejoin(Artifact artifact, String... flags) throws Exception {
        Certificates certificates = Certificates.issue(dir.resolve("certificates"), 1, NodeHosts.LOOPBACK);
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 1, 0, List.of(), certificates.required(Map.of()))) {
            List<String> command = EmbeddedJar.java(flags);
            command.addAll(List.of(
                    "-XX:MaxDirectMemorySize=10M",
                    "-Dlogback.configurationFile=" + Files.writeString(dir.resolve("log.xml"), LOG_CONFIG),
                    "-cp",
                    artifact.classPath() + ":" + NodeProcess.classesOf(RejoiningNode.class),
                    RejoiningNode.class.getName(),
                    cluster.node(1).config().toString()));
            String printed = Script.run(dir, command.stream().collect(Collectors.joining("' '", "'", "'")));

            assertThat(printed)
                    .contains("closed " + RejoiningNode.STARTS + " times")
                    .doesNotContain("Failed to close", "direct memory");
            return printed;
        }
    }

    /** This also shows that the suite and its swapped run cover both transports. */
    @Test
    @Tag("faults-1")
    void onlyAJvmWithNativeAccessLoadsEpoll() throws IOException {
        Skip.unless(Files.exists(Path.of("/proc/self/maps")), "epoll needs Linux");
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 2, 0, List.of(), Map.of())) {
            NodeProcess launched = cluster.node(1);
            NodeProcess embedded = cluster.node(2);
            embedded.setHostProgram(GuestNode.class);
            embedded.setArtifact(Artifact.EMBEDDED);
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2);

            boolean isSwapped = NodeProcess.SWAPS_TRANSPORTS;
            assertThat(hasEpoll(launched.process().orElseThrow().pid()))
                    .as("muster node")
                    .isEqualTo(!isSwapped);
            assertThat(hasEpoll(embedded.process().orElseThrow().pid()))
                    .as("a program")
                    .isEqualTo(isSwapped);
            assertThat(hasEpoll(ProcessHandle.current().pid())).as("this JVM").isEqualTo(isSwapped);
        }
    }

    private static boolean hasEpoll(long pid) throws IOException {
        return Files.readString(Path.of("/proc/" + pid + "/maps"))
                .contains("muster_shaded_netty_transport_native_epoll");
    }
}
