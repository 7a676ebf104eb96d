package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Sentences are for people: no code compares or searches a reason, an actor or a sentence. What code needs to know is a field or an
 * enum, so a reworded message changes no behaviour.
 */
class ProseTest {
    private static final String PROSE = "(?i:[a-z]*(?:reason|actor|sentence))\\(\\)";
    private static final String SEARCH =
            "(?:startsWith|endsWith|contains|equals|equalsIgnoreCase|matches|indexOf|split)";
    private static final Pattern PARSED =
            Pattern.compile(PROSE + "\\s*\\.\\s*" + SEARCH + "\\(" // reason().startsWith(…)
                    + "|" + SEARCH + "\\(\\s*(?:[\\w.]+\\.)?" + PROSE); // "…".equals(broker.reason())

    @Test
    void noCodeParsesProse() throws IOException {
        List<String> found = new ArrayList<>();
        int files = 0;
        for (Path root : sourceRoots()) {
            try (Stream<Path> all = Files.walk(root)) {
                for (Path file :
                        all.filter(path -> path.toString().endsWith(".java")).toList()) {
                    files++;
                    parsed(Files.readString(file)).forEach(code -> found.add(file.getFileName() + ": " + code));
                }
            }
        }
        assertThat(files).isGreaterThan(300);
        // One exception reads a stored format that had no field for it. The other is the simulator's check that the
        // history tells
        // people of each unclean election.
        assertThat(found)
                .containsExactlyInAnyOrder(
                        "MigrateOperatorFences.java: reason().startsWith(", "SimData.java: getSentence().contains(");
    }

    @Test
    void wouldSeeIt() {
        assertThat(parsed("if (broker.reason().startsWith(PREFIX))")).hasSize(1);
        assertThat(parsed("if (\"controller\".equals(cause.getActor()))")).hasSize(1);
        assertThat(parsed("reply.getVoter()\n    .getSentence()\n    .contains(\"x\")"))
                .hasSize(1);
        assertThat(parsed("table.text(\"Reason\", broker.reason());")).isEmpty();
    }

    private static List<String> parsed(String code) {
        return PARSED.matcher(code).results().map(result -> result.group()).toList();
    }

    /** Of modules and examples. Not the whole tree: other modules write to their build directories meanwhile. */
    private static List<Path> sourceRoots() throws IOException {
        try (Stream<Path> projects = Stream.concat(Files.list(Path.of("..")), Files.list(Path.of("../examples")))) {
            return projects.map(project -> project.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .toList();
        }
    }
}
