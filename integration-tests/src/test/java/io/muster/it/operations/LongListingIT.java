package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.ProcessCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** A listing too long for any buffer: whole, cut short by its reader, and cut short by the death of the voter. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("operations-1")
class LongListingIT {
    private static final int PARTITIONS = 200_000;

    @TempDir
    static Path dir;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() {
        cluster = ProcessCluster.start(dir, 1, 0);
        cluster.create("orders", PARTITIONS, 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** {@code muster partitions list}; its errors go to {@code err}. */
    private static Process list(Path err) throws IOException {
        return new ProcessBuilder(
                        Distribution.muster().toString(), "partitions", "list", "--bootstrap", cluster.bootstrap())
                .redirectError(err.toFile())
                .start();
    }

    private static int exitOf(Process process) throws InterruptedException {
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("it ends").isTrue();
        return process.exitValue();
    }

    @Test
    @Order(1)
    void everyPartitionIsListedOnce() {
        Distribution.Result result = Distribution.run("partitions", "list", "--bootstrap", cluster.bootstrap());

        assertThat(result.exitCode()).as(result.err()).isZero();
        List<String> rows = result.out().lines().skip(1).toList();
        assertThat(rows).hasSize(PARTITIONS).doesNotHaveDuplicates();
    }

    /** As with {@code | head}. */
    @Test
    @Order(2)
    void aClosedPipeEndsItQuietly(@TempDir Path files) throws Exception {
        Path err = files.resolve("err");
        Process list = list(err);
        try (BufferedReader out = list.inputReader(StandardCharsets.UTF_8)) {
            assertThat(out.readLine()).startsWith("RESOURCE");
        }

        assertThat(exitOf(list)).isEqualTo(141);
        assertThat(err).isEmptyFile();
    }

    /** The reader stands still until the voter is dead, so the rest can only come from what was sent ahead. */
    @Test
    @Order(3)
    void aVoterThatDiesMidwayIsTold(@TempDir Path files) throws Exception {
        Path err = files.resolve("err");
        Process list = list(err);
        try (BufferedReader out = list.inputReader(StandardCharsets.UTF_8)) {
            assertThat(out.readLine()).startsWith("RESOURCE");
            cluster.node(1).kill();
            long rows = out.lines().count();

            assertThat(exitOf(list)).isEqualTo(3);
            assertThat(rows).as("sent ahead of a reader that stands still").isLessThan(PARTITIONS / 2);
            assertThat(Files.readString(err)).contains("Printed " + rows + " rows.", "interrupted and is incomplete");
        }
    }
}
