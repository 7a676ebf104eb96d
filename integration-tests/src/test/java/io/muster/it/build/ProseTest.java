package io.muster.it.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sentences are for people: no code compares or searches a message, a reason, an actor or a sentence. What code needs to know is a field or an
 * enum, so a reworded message changes no behaviour.
 */
class ProseTest {
    private static final String NOUN =
            "\\b(?i:[a-z]*(?:reason|actor|sentence|message|description|problem|failure|advice|why))\\b";

    private static final String GETTER = NOUN + "\\(\\)";
    private static final String SEARCH =
            "(?:startsWith|endsWith|contains|matches|indexOf|lastIndexOf|split|replace|replaceFirst|replaceAll)";

    /** A variable whose initial value contains prose. */
    private static final Pattern ALIAS = Pattern.compile("\\b(?:String|var) (\\w+) =[^;\">]*" + NOUN);

    /** Selects the few statements that are worth the slow pattern. */
    private static final Pattern CALL = Pattern.compile("\\.(?:" + SEARCH + "|equals|matcher)");

    /** A file that must search text in so many places. */
    private record Exemption(String file, int places, String justification) {}

    private static final List<Exemption> EXEMPTIONS = List.of(
            new Exemption("MigrateOperatorFences", 1, "a released log format marks these fences only in the reason"),
            new Exemption("Plan", 1, "plan files and controllers of released versions state problems only as text"),
            new Exemption("ErrorStatus", 1, "released nodes mark a denied certificate only in the message"),
            new Exemption("RestartPlan", 1, "it removes the final period of a quoted reason"),
            new Exemption("CallFailure", 9, "messages of gRPC and the JDK"),
            new Exemption("HistoryFilter", 2, "it applies a user's search text"),
            new Exemption("PlanFile", 1, "Gson gives the position of an error only in its message"),
            new Exemption("Refusals", 1, "a message of the JDK"),
            new Exemption("ErrorReporter", 1, "a message of picocli"),
            new Exemption("StartFailure", 3, "messages of gRPC and Ratis"),
            new Exemption("DirectMemory", 1, "a message of the JDK and Netty"),
            new Exemption("PeerWatch", 1, "a message of the JDK"),
            new Exemption("Manual", 1, "it prints the first sentence of a help text"),
            new Exemption("Completions", 1, "it quotes a help text for the shell"),
            new Exemption("MicrometerMetricRegistry", 1, "it removes the final period of a description by Ratis"),
            new Exemption("Verifier", 1, "its messages are the payload of an example"),
            new Exemption("DiskFailure", 2, "messages of the operating system and Ratis"),
            new Exemption("Unreadable", 4, "messages of the operating system"));

    @Test
    void noCodeParsesProse() throws IOException {
        Map<String, List<String>> found = new TreeMap<>();
        for (Path root : sourceRoots()) {
            try (Stream<Path> all = Files.walk(root)) {
                for (Path file :
                        all.filter(path -> path.toString().endsWith(".java")).toList()) {
                    found.computeIfAbsent(file.getFileName().toString(), name -> new ArrayList<>())
                            .addAll(parsed(Files.readString(file)));
                }
            }
        }
        assertThat(found).hasSizeGreaterThan(300);
        found.values().removeIf(List::isEmpty);
        assertSoftly(softly -> {
            for (Exemption exemption : EXEMPTIONS) {
                softly.assertThat(found.remove(exemption.file() + ".java"))
                        .as("%s is exempt: %s", exemption.file(), exemption.justification())
                        .hasSize(exemption.places());
            }
            softly.assertThat(found).as("use a field or a type instead").isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "broker.reason().startsWith(PREFIX)",
                "\"controller\".equals(cause.getActor())",
                "reply.getVoter()\n    .getSentence()\n    .contains(\"x\")",
                "e.getMessage().equals(expected)",
                "String.valueOf(e.getMessage()).contains(\"x\")",
                "TLS.matcher(e.getStatus().getDescription()).find()",
                "TLS.matcher(String.valueOf(e.getMessage())).find()",
                "BOOTSTRAP.matcher(message).replaceFirst(\"x\")",
                "message.indexOf(\"invariant \")",
                "message.equals(\"x\")",
                "EXPECTED.equals(message)",
                "String text = problem; text = text.replace(earlier, current);",
                "var text = e.getMessage(); return text.toLowerCase(Locale.ROOT).endsWith(\"x\");"
            })
    void findsASearch(String code) {
        assertThat(parsed(code)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "table.text(\"Reason\", broker.reason());",
                "if (!message.equals(lastLogged))",
                "e.getMessage().replace('\\n', ' ')"
            })
    void allowsPrinting(String code) {
        assertThat(parsed(code)).isEmpty();
    }

    /** Recognizes prose by the name of its getter or variable, and follows one assignment. */
    private static List<String> parsed(String code) {
        String calls = Stream.of(code.split(";")).filter(CALL.asPredicate()).collect(Collectors.joining(";"));
        if (calls.isEmpty()) {
            return List.of();
        }
        String variable = ALIAS.matcher(code)
                .results()
                .map(alias -> "|\\b" + alias.group(1) + "\\b")
                .collect(Collectors.joining("", "(?:" + NOUN, ")"));
        String prose = variable + "(?:\\(\\))?";
        String then = "\\)*(?:\\s*\\.(?:strip|trim|toLowerCase)\\([\\w.]*\\))*\\s*\\.";
        String argument = "\\(\\s*(?:String\\.valueOf\\()?(?:\\w+(?:\\(\\))?\\.)*";
        String constant = "(?:\"|\\b[A-Z_]+\\b)";
        String equals = "equals(?:IgnoreCase)?";
        String searches = String.join(
                "|",
                prose + then + SEARCH + "\\((?!')",
                GETTER + then + equals + "\\(",
                variable + then + equals + "\\(" + constant,
                "\\.(?:" + SEARCH + "|" + equals + ")" + argument + GETTER + "\\)",
                "(?:\\.matcher|" + constant + "\\." + equals + ")" + argument + prose + "\\)");
        return Pattern.compile(searches)
                .matcher(calls)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    /** Of modules and examples. Not the whole tree: other modules write to their build directories meanwhile. */
    private static List<Path> sourceRoots() throws IOException {
        List<Path> roots = new ArrayList<>();
        for (String group : List.of("", "integrations", "libraries", "packaging", "testing", "examples")) {
            try (Stream<Path> projects = Files.list(Path.of("..", group))) {
                projects.map(project -> project.resolve("src/main/java"))
                        .filter(Files::isDirectory)
                        .forEach(roots::add);
            }
        }
        return roots;
    }
}
