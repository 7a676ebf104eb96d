package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.ports.PortBlock;
import io.muster.it.Distribution;
import io.muster.it.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first cluster and every example of the operations page, word for word. Only the ports are others. */
@Tag("operations-2")
class HowToIT {
    private static final Path DOCS = Distribution.home().resolve("docs");

    /** The pages use port 70LN for listener L of node N, where N is a digit or {@code $n}. */
    private static final Pattern PORT = Pattern.compile("(?<=127\\.0\\.0\\.1:)70([0-2])([1-9]|\\$n)");

    @TempDir
    Path dir;

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    @Test
    void everyCommandOfEveryPageWorks() throws Exception {
        List<String> tutorial = blocks(Files.readString(DOCS.resolve("first-cluster.md")));
        assertThat(run(tutorial.subList(0, tutorial.size() - 1)))
                .contains("HEALTHY: node ", "3 of 3 brokers up; 12 partitions");
        List<String> tasks = Stream.of(
                        Files.readString(DOCS.resolve("operations.md")).split("\n## "))
                .filter(section -> section.contains("```sh\n"))
                .toList();
        assertThat(tasks).hasSizeGreaterThanOrEqualTo(7);
        for (String task : tasks) {
            // a reader takes longer between two tasks than the cluster takes to settle
            Script.run(dir, "muster health --wait 2m; for n in 1 2 3; do muster brokers can-stop $n --wait 2m; done");
            assertThat(run(blocks(task))).as(task).isNotBlank().doesNotContain("Exception");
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

    private static List<String> blocks(String markdown) {
        return Script.found("(?s)```sh\n(.*?)```", markdown);
    }

    private String reservedPort(MatchResult port) {
        int base = ports.port(1 + 10 * Integer.parseInt(port.group(1)));
        return port.group(2).equals("$n")
                ? Matcher.quoteReplacement("$((" + base + " + n))")
                : Integer.toString(base + Integer.parseInt(port.group(2)));
    }

    private String run(List<String> blocks) throws Exception {
        String script = PORT.matcher(String.join("", blocks)).replaceAll(this::reservedPort);
        assertThat(script).as("every port is replaced").doesNotContain("127.0.0.1:7");
        String printed = Script.run(dir, script);
        System.out.println(printed);
        return printed;
    }
}
