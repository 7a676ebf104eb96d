package io.muster.it.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every test runs in exactly one of {@code mvn verify}, {@code .ci/run} and the suites of {@code .ci/full}. */
class TestTiersTest {
    /** They repeat another shard, or are Maven builds; see {@code .ci/full}. */
    private static final String SHARDS_WITHOUT_TAGS = "faults-[5-7]|examples-[2-9]";

    private static final List<String> FILES = filesBelow(new File("..")).toList();

    @Test
    void everyTestIsInOneTierAndEverySuiteHasTests() throws IOException {
        Set<String> suites = suiteRows()
                .flatMap(row -> IntStream.rangeClosed(1, Integer.parseInt(row.get(1)))
                        .mapToObj(number -> row.get(0) + "-" + number))
                .filter(shard -> !shard.matches(SHARDS_WITHOUT_TAGS))
                .collect(Collectors.toSet());
        List<Path> sources = FILES.stream()
                .filter(file -> file.matches(
                        "\\.\\./((integrations|libraries|packaging|testing)/)?[^/]+/src/test/java/.*\\.java"))
                .map(Path::of)
                .toList();

        TestTiers tiers = new TestTiers(suites, sources);

        assertThat(tiers.problems())
                .as("Tag these tests with \"gate\" or one shard of .ci/suites.txt; see docs/testing.md")
                .isEmpty();
        assertThat(tiers.usedTiers()).contains("default", "smoke", "gate").containsAll(suites);
    }

    @Test
    void everyPathOfASuiteExists() throws IOException {
        assertThat(suiteRows().flatMap(row -> row.stream().skip(3)))
                .isNotEmpty()
                .filteredOn(fragment -> FILES.stream().noneMatch(file -> file.contains(fragment)))
                .as("path fragments in .ci/suites.txt that match no file")
                .isEmpty();
    }

    @Test
    void findsPlantedMistakes(@TempDir Path dir) throws IOException {
        String classes = """
                class PlainTest { @Test void fine() {} }
                class MixedIT { @Test @Tag("disk") @Tag("trust-1") void fine() {} @Test void untagged() {} }
                class TypoTest { @ParameterizedTest @Tag("dsik") void typo() {} @Test @Tag("smoke") void smoke() {} }
                class OuterTest { @Nested @Tag("gate") class Inner { @Test @Tag("disk") void twice() {} } }
                class HiddenTest { static class Inner { @Test void hidden() {} } }
                class Checks { @Test void misnamed() {} }
                class ConstantTest { @Test @Tag(DISK) void constant() {} }
                class FirstTest {} class SecondTest { @Test @Tag("disk") void sharesAFile() {} }
                class ElsewhereIT { @Test @Tag("smoke") void otherModule() {} }
                """;
        List<Path> sources = new ArrayList<>();
        for (String source : classes.lines().toList()) {
            String name = source.split(" ", 3)[1];
            Path module =
                    Files.createDirectories(dir.resolve(name.equals("ElsewhereIT") ? "cli" : "integration-tests"));
            sources.add(Files.writeString(module.resolve(name + ".java"), source));
        }

        assertThat(new TestTiers(Set.of("disk"), sources).problems())
                .map(problem -> problem.substring(0, problem.indexOf(':')))
                .containsExactly(
                        "MixedIT.untagged is in no tier",
                        "TypoTest.typo is in no tier",
                        "TypoTest.smoke is in no tier",
                        "OuterTest.twice is in several tiers",
                        "HiddenTest.hidden never runs",
                        "Checks.misnamed never runs",
                        "ConstantTest.constant is in no tier",
                        "SecondTest.sharesAFile never runs",
                        "ElsewhereIT.otherModule never runs");
    }

    private static Stream<List<String>> suiteRows() throws IOException {
        return Files.readAllLines(Path.of("../.ci/suites.txt")).stream()
                .map(String::strip)
                .filter(line -> line.matches("\\w.*"))
                .map(line -> List.of(line.split("\\s+")));
    }

    /** Stays out of build directories, which other modules change meanwhile. */
    private static Stream<String> filesBelow(File directory) {
        return Arrays.stream(Objects.requireNonNull(directory.listFiles()))
                .filter(file -> !file.getName().matches("\\.(?!ci$).*|target|node_modules"))
                .flatMap(file -> file.isDirectory() ? filesBelow(file) : Stream.of(file.getPath()));
    }
}
