package io.muster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.bench.breadth.Breadth;
import io.muster.bench.cluster.ManyBrokers;
import io.muster.bench.peers.PeerComparison;
import io.muster.bench.placement.LoadFigures;
import io.muster.bench.placement.PlacementFigures;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Benchmarks run at a small size, and print the rows that {@code docs/benchmarks.md} publishes. No time is checked. */
@Tag("packaging-4")
class BenchmarksRunTest {
    @Test
    void placement() throws Throwable {
        publishedRows(() -> PlacementFigures.main(new String[] {"1000", "12"}));
    }

    @Test
    void skewedLoad() throws Throwable {
        assertThat(Files.readAllLines(Path.of("../docs/benchmarks.md")))
                .containsAll(publishedRows(() -> LoadFigures.main(new String[0])));
    }

    @Test
    void ownershipCheck() throws Throwable {
        publishedRows(() -> OwnershipCheck.main(new String[] {"1000"}));
    }

    @Test
    void heap() throws Throwable {
        publishedRows(() -> HeapPerPartition.main(new String[0]));
    }

    @Test
    void manyBrokers() throws Throwable {
        String distribution = Objects.requireNonNull(System.getProperty("muster.dist"));
        assertThat(publishedRows(() -> ManyBrokers.main(new String[] {distribution, "3", "30", "3000", "500"})))
                .contains("| kill -9 of the controller: partitions released | 0 |");
    }

    /** The page has only a summary of its rows. */
    @Test
    void breadth() throws Throwable {
        assertThat(rows(() -> Breadth.print(List.of(1, 1, 1, 1))))
                .anyMatch(row -> row.startsWith("| restart, until even | 1 / 10 jobs |"))
                .anyMatch(row -> row.startsWith("| `muster jobs list` |"))
                .anyMatch(row -> row.startsWith("| `GET /status/api/ListPartitions` |"))
                .anyMatch(row -> row.startsWith("| `MusterAdmin.listJobs(ListJobsRequest)` |"));
    }

    @Test
    void mustersColumnOfTheComparisonWithPeers() throws Throwable {
        String distribution = Objects.requireNonNull(System.getProperty("muster.dist"));
        assertThat(publishedRows(() -> PeerComparison.main(new String[] {distribution, "1"})))
                .contains("| SIGSTOP for 10 s: partitions with two owners | 0 |");
    }

    /** The rows that the benchmark prints below its header; each must have its title in the page. */
    private static List<String> publishedRows(Executable benchmark) throws Throwable {
        List<String> rows = rows(benchmark);
        String page = Files.readString(Path.of("../docs/benchmarks.md"));
        assertThat(rows)
                .isNotEmpty()
                .allMatch(row -> page.contains(row.substring(0, row.indexOf('|', 1) + 1)), "has its title in the page");
        return rows;
    }

    private static List<String> rows(Executable benchmark) throws Throwable {
        PrintStream original = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            benchmark.execute();
        } finally {
            System.setOut(original);
        }
        return printed.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("| "))
                .skip(1)
                .toList();
    }
}
