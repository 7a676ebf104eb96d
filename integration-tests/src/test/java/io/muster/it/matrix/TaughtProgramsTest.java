package io.muster.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.ResourceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each program of the README, the pages on embedding and elections, the guides and the recipes has a row in the matrix that behaves like it. */
class TaughtProgramsTest {
    private static final Path SOURCES = Path.of("src/test/java/io/muster/it/matrix");

    /** By the page and the heading of the program. Each of these rows has a class of its own. */
    private static final Map<String, String> ROWS = Map.ofEntries(
            Map.entry("README.md: Example", "idle-owner"),
            Map.entry("README.md: With Spring", "calendar-job"),
            Map.entry("job-runner.md: With Spring", "calendar-job"),
            Map.entry("embedding.md: Join a cluster", "closes-store"),
            Map.entry("consumer.md: Program", GuidesTest.Guide.CONSUMER.row),
            Map.entry("job-runner.md: Without Spring", GuidesTest.Guide.JOB_RUNNER.row),
            Map.entry("replicated-store.md: Program", GuidesTest.Guide.REPLICATED_STORE.row),
            Map.entry("routed-service.md: Program", GuidesTest.Guide.ROUTED_SERVICE.row),
            Map.entry("consumer.md: Run it on a laptop", GuidesTest.Guide.CONSUMER.row),
            Map.entry("replicated-store.md: Run it on a laptop", GuidesTest.Guide.REPLICATED_STORE.row),
            Map.entry("routed-service.md: Run it on a laptop", GuidesTest.Guide.ROUTED_SERVICE.row),
            Map.entry("recipes.md: Token row", "token-row"),
            Map.entry("recipes.md: Claim by rename", "token-row"),
            Map.entry("recipes.md: Stores that lock", "locked-store"),
            Map.entry("recipes.md: End a frozen owner's connection", "slot-reader"),
            Map.entry("recipes.md: Confirm before acknowledging", "closes-store"),
            Map.entry("keyed-workers.md: Program", GuidesTest.Guide.KEYED_WORKERS.row),
            Map.entry("keyed-workers.md: Run it on a laptop", GuidesTest.Guide.KEYED_WORKERS.row),
            Map.entry("elections.md: Elections", "turn-takers"),
            Map.entry("from-curator.md: LeaderLatch", "election"),
            Map.entry("recipes.md: A daily job", "daily-job"));

    /** The calls and callbacks that change how Muster treats a program. {@code .guard} also stands for its variants. */
    private static final List<String> TRAITS = List.of(
            ".guard",
            ".enter(",
            ".hold(",
            ".perKey(",
            ".whileOwner(",
            ".periodic(",
            ".periodicWithCheckpoint(",
            ".saveCheckpoint(",
            ".callLeader(",
            ".readySet(",
            ".reportLoad(",
            ".tokenFenced(",
            ".durable(",
            ".replicated(",
            "new RetryLater(",
            " beforeRelease(",
            " prepare(",
            " prepareAsync(",
            " replicasChanged(",
            " position(",
            " drop(");

    private static final Pattern HEADING_OR_BLOCK = Pattern.compile("(?ms)^#+ ([^\n]+)$|^```(\\w*)[^\n]*\n(.*?)^```");
    private static final Pattern SPEC = Pattern.compile("ResourceSpec\\.of\\((\\d+), (\\d+)\\)");

    @TempDir
    Path dir;

    @Test
    void eachProgramHasItsRow() throws IOException {
        assertThat(problems(programs()))
                .as("Add or change a row of Applications, and name it in TaughtProgramsTest")
                .isEmpty();
    }

    @Test
    void findsANewAChangedAndARemovedProgram() throws IOException {
        Map<String, String> programs = programs();
        programs.putAll(programsOf("recipes.md", "## New\n```sh\n# no heading\n```\n```java\nrun();\n```\n"));
        programs.put("README.md: Example", "ownership.guard(work); ResourceSpec.of(12, 3)");
        programs.remove("recipes.md: A daily job");

        assertThat(problems(programs))
                .containsExactlyInAnyOrder(
                        "recipes.md: New has no row",
                        "README.md: Example uses '.guard', unlike idle-owner",
                        "README.md: Example has other partitions or replicas than idle-owner",
                        "recipes.md: A daily job has no program");
    }

    private static Map<String, String> programs() throws IOException {
        List<Path> pages = new ArrayList<>();
        Stream.of("README.md", "docs/embedding.md", "docs/elections.md", "docs/from-curator.md", "docs/recipes.md")
                .forEach(page -> pages.add(Path.of("..", page)));
        try (Stream<Path> guides = Files.list(Path.of("../docs/guides"))) {
            guides.forEach(pages::add);
        }
        Map<String, String> programs = new TreeMap<>();
        for (Path page : pages) {
            programs.putAll(programsOf(page.getFileName().toString(), Files.readString(page)));
        }
        return programs;
    }

    /** The Java blocks of a section are one program. */
    private static Map<String, String> programsOf(String page, String markdown) {
        Map<String, String> programs = new HashMap<>();
        String heading = "";
        Matcher part = HEADING_OR_BLOCK.matcher(markdown);
        while (part.find()) {
            if (part.group(1) != null) {
                heading = part.group(1);
            } else if ("java".equals(part.group(2))) {
                programs.merge(page + ": " + heading, part.group(3), String::concat);
            }
        }
        return programs;
    }

    private List<String> problems(Map<String, String> programs) throws IOException {
        Map<String, Application> rows = new HashMap<>();
        Applications.of(Event.CLOSE, dir).forEach(row -> rows.put(row.name, row));
        List<String> problems = new ArrayList<>();
        for (Map.Entry<String, String> program : programs.entrySet()) {
            Application row = rows.get(ROWS.getOrDefault(program.getKey(), ""));
            List<String> found = row == null ? List.of("has no row") : differences(program.getValue(), row);
            found.forEach(problem -> problems.add(program.getKey() + " " + problem));
        }
        ROWS.keySet().stream()
                .filter(section -> !programs.containsKey(section))
                .forEach(section -> problems.add(section + " has no program"));
        return problems;
    }

    private static List<String> differences(String program, Application row) throws IOException {
        String source = Files.readString(SOURCES.resolve(row.getClass().getSimpleName() + ".java"));
        List<String> differences = new ArrayList<>();
        TRAITS.stream()
                .filter(trait -> program.contains(trait) && !source.contains(trait))
                .forEach(trait -> differences.add("uses '" + trait.strip() + "', unlike " + row.name));
        Matcher spec = SPEC.matcher(program);
        if (spec.find() && !spec.group().equals(declaration(row.spec))) {
            differences.add("has other partitions or replicas than " + row.name);
        }
        return differences;
    }

    private static String declaration(ResourceSpec spec) {
        return "ResourceSpec.of(" + spec.partitions() + ", " + spec.replicas() + ")";
    }
}
