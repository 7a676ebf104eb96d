package io.muster.it.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What is written about the examples: the tutorial shows their files, and Muster needs few lines in a program. */
class ExamplesTest {
    private static final Path EXAMPLES = Path.of("..", "examples");
    private static final int GLUE_LINES_MAX = 40;
    private static final Map<String, Integer> LARGER_GLUE_LINES_MAX =
            Map.of("spring-boot", 50, "kafka-broker", 50, "artemis", 95, "replicated-log", 100);
    private static final int HELLO_LINES_MAX = 30;

    private static final Pattern SHOWN_FILE = Pattern.compile("(?s)\n`([^`\n]+)`:\n\n```\\w+\n(.*?)```\n");
    private static final Pattern IMPORT = Pattern.compile("import io\\.muster\\.[\\w.]*?(\\w+);");
    private static final Pattern COMMENT = Pattern.compile("(?s)/\\*.*?\\*/|//[^\n]*");

    @Test
    void theTutorialShowsEachFileOfItsExample() throws IOException {
        Path example = EXAMPLES.resolve("sharded-store");
        Set<String> shown = new TreeSet<>();
        Matcher file = SHOWN_FILE.matcher(Files.readString(example.resolve("TUTORIAL.md")));
        while (file.find()) {
            shown.add(file.group(1));
            assertThat(file.group(2))
                    .as("TUTORIAL.md shows another %s than %s has", file.group(1), example)
                    .isEqualTo(Files.readString(example.resolve(file.group(1))));
        }
        assertThat(shown).contains("pom.xml", "node.properties", "schema.sql").containsAll(sources(example));
    }

    @Test
    void theListSaysHowManyLinesTouchMuster() throws IOException {
        TreeMap<String, Integer> counted = new TreeMap<>();
        try (Stream<Path> examples = Files.list(EXAMPLES)) {
            for (Path example : examples.filter(Files::isDirectory).toList()) {
                int lines = 0;
                for (String source : sources(example)) {
                    lines += glueLines(Files.readString(example.resolve(source)));
                }
                counted.put(example.getFileName().toString(), lines);
            }
        }
        TreeMap<String, Integer> listed = new TreeMap<>();
        Pattern.compile("\n\\| \\[([\\w-]+)]\\(.*\\| (\\d+) \\|")
                .matcher(Files.readString(EXAMPLES.resolve("README.md")))
                .results()
                .forEach(row -> listed.put(row.group(1), Integer.valueOf(row.group(2))));
        assertThat(listed).as("the table in examples/README.md").isEqualTo(counted);
        assertThat(counted)
                .allSatisfy((example, lines) ->
                        assertThat(lines).isBetween(1, LARGER_GLUE_LINES_MAX.getOrDefault(example, GLUE_LINES_MAX)));
    }

    /** A program that copies {@code hashCode()} routes a key differently from one that calls {@code partitionOf}. */
    @Test
    void noPageOrExampleRoutesByHashCode() throws IOException {
        for (Path root : List.of(EXAMPLES, Path.of("..", "docs"), Path.of("..", "README.md"))) {
            try (Stream<Path> all = Files.walk(root)) {
                List<Path> files = all.filter(file -> file.toString().matches(".*\\.(java|md)"))
                        .toList();
                assertThat(files).isNotEmpty();
                for (Path file : files) {
                    assertThat(Files.readAllLines(file))
                            .as("%s must use Routes.partitionOf", file)
                            .noneMatch(line -> line.contains(".hashCode()"));
                }
            }
        }
    }

    @Test
    void helloIsShort() throws IOException {
        List<String> lines = Files.readAllLines(EXAMPLES.resolve("hello/src/main/java/Hello.java"));
        assertThat(lines.stream().filter(line -> !line.isBlank() && !line.startsWith("import ")))
                .hasSizeLessThanOrEqualTo(HELLO_LINES_MAX);
    }

    @Test
    void countsTheLinesOfEachStatementThatNamesSomethingOfMuster() {
        assertThat(glueLines("""
            import io.muster.agent.Ownership;

            /** Ownership. */
            class Work {
                void lead(Ownership granted) {
                    int number = granted
                            .partition()
                            .number();
                    start(number); // ownership
                }
            }
            """)).isEqualTo(4);
    }

    private static Set<String> sources(Path example) throws IOException {
        try (Stream<Path> files = Files.walk(example.resolve("src/main/java"))) {
            Set<String> sources = new TreeSet<>();
            files.filter(file -> file.toString().endsWith(".java"))
                    .forEach(file ->
                            sources.add(example.relativize(file).toString().replace('\\', '/')));
            return sources;
        }
    }

    /** Lines of statements that name an imported type of Muster or a variable of one; no imports and comments. */
    private static int glueLines(String source) {
        Set<String> names = new HashSet<>();
        IMPORT.matcher(source).results().forEach(type -> names.add(type.group(1)));
        if (names.isEmpty()) {
            return 0;
        }
        String code = COMMENT.matcher(source).replaceAll("");
        Pattern.compile("\\b(?:" + String.join("|", names) + ")>* (\\w+)")
                .matcher(code)
                .results()
                .forEach(variable -> names.add(variable.group(1)));
        Pattern touches = Pattern.compile("\\b(?:" + String.join("|", names) + ")\\b");
        return Arrays.stream(code.replaceAll("(?m)^import .*$", "").split("(?<=[;{}])\\s*\n"))
                .filter(statement -> touches.matcher(statement).find())
                .mapToInt(statement ->
                        (int) statement.lines().filter(line -> !line.isBlank()).count())
                .sum();
    }
}
