package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first tutorial and every how-to page, word for word. Only the ports are others. */
@Tag("tools")
class HowToIT {
    private static final Path DOCS = Distribution.home().resolve("docs");

    @TempDir
    Path dir;

    /** Between the ports of the examples and those of {@code PortBlock}, which parallel tests use. */
    private final int thousands = ThreadLocalRandom.current().nextInt(13, 15);

    @Test
    void everyCommandOfEveryPageWorks() throws Exception {
        List<String> tutorial = blocks(DOCS.resolve("first-cluster.md"));
        assertThat(run(tutorial.subList(0, tutorial.size() - 1)))
                .contains("HEALTHY: node ", "3 of 3 brokers up; 12 partitions");
        try (Stream<Path> pages = Files.list(DOCS.resolve("how-to"))) {
            for (Path page : pages.sorted().toList()) {
                // a reader takes longer between two pages than the cluster takes to settle
                Script.run(
                        dir, "muster health --wait 2m; for n in 1 2 3; do muster brokers can-stop $n --wait 2m; done");
                assertThat(run(blocks(page))).as(page.toString()).isNotBlank().doesNotContain("Exception");
            }
        }
        run(tutorial.subList(tutorial.size() - 1, tutorial.size()));
        assertThat(nodes()).as("nodes that the pages leave running").isEmpty();
        for (int id = 1; id <= 4; id++) {
            assertThat(Files.readAllLines(dir.resolve("n" + id + ".log")))
                    .as("log of node %d", id)
                    .anyMatch(line -> line.matches(".*Starting Muster \\d.*"))
                    .filteredOn(line -> line.matches(".*( ERROR | SEVERE |DUPLICATE_NODE).*"))
                    .isEmpty();
        }
    }

    @AfterEach
    void stop() throws IOException {
        nodes().forEach(ProcessHandle::destroyForcibly);
    }

    private List<ProcessHandle> nodes() throws IOException {
        List<ProcessHandle> running = new ArrayList<>();
        try (var files = Files.newDirectoryStream(dir, "*.pid")) {
            for (Path file : files) {
                ProcessHandle.of(Long.parseLong(Files.readString(file).strip()))
                        .filter(process -> process.info()
                                .commandLine()
                                .orElse("")
                                .contains(Distribution.home().toString()))
                        .ifPresent(running::add);
            }
        }
        return running;
    }

    private static List<String> blocks(Path page) throws IOException {
        return Script.found("(?s)```sh\n(.*?)```", Files.readString(page));
    }

    private String run(List<String> blocks) throws Exception {
        String printed = Script.run(dir, String.join("", blocks).replace("127.0.0.1:7", "127.0.0.1:" + thousands));
        System.out.println(printed);
        return printed;
    }
}
