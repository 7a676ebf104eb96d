package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Which commands are built for a command line. */
class MusterCommandTest {
    private static final Map<String, CommandLine> ALL =
            new MusterCommand().commandLine().getSubcommands();

    @Test
    void aCommandThatIsNamedIsBuiltAloneAndIsTheSame() {
        assertThat(ALL).hasSizeGreaterThan(10);
        ALL.forEach((name, command) -> {
            Map<String, CommandLine> built =
                    new MusterCommand().commandLine(name, "--help").getSubcommands();
            assertThat(built).containsOnlyKeys(name);
            assertThat(built.values())
                    .extracting(CommandLine::getUsageMessage)
                    .containsExactly(command.getUsageMessage());
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "--verbose", "brokrs", ""})
    void otherwiseAllAreBuilt(String first) {
        assertThat(new MusterCommand().commandLine(first, "list").getSubcommands())
                .containsOnlyKeys(ALL.keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-c", "--config"})
    void aPlainNodeCommandSkipsTheParserAndReportsTheSameErrors(String option, @TempDir Path dir) throws IOException {
        Path invalid = Files.writeString(dir.resolve("invalid.properties"), "node.id=one\n");
        for (Path file : List.of(invalid, dir.resolve("missing.properties"))) {
            assertThat(Main.plainNodeConfig("node", option, file.toString())).contains(file);

            Outcome plain = Outcome.muster("node", option, file.toString());

            assertThat(plain.code()).isEqualTo(2);
            assertThat(plain).isEqualTo(Outcome.muster("node", option, file.toString(), "--workload", "none"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"node -c --help", "node -c @arguments", "node -c a --verbose", "node -c a\0b", "config -c a"})
    void anyOtherCommandIsParsed(String line) {
        assertThat(Main.plainNodeConfig(line.split(" ", -1))).isEmpty();
    }

    @Test
    void aMisspeltNameIsComparedWithAll() {
        StringWriter err = new StringWriter();

        Main.run(new PrintWriter(new StringWriter()), new PrintWriter(err), "brokrs", "list");

        assertThat(err.toString()).contains("use demo, storage, ", "Did you mean: muster brokers");
    }

    @Test
    @Tag("operations-1")
    void everySubcommandIsSuggestedWithoutItsGroup() {
        Map<String, List<String>> groups = new TreeMap<>();
        ALL.forEach((group, command) -> command.getSubcommands().forEach((name, sub) -> {
            if (!ALL.containsKey(name)
                    && !command.getCommandSpec().usageMessage().hidden()
                    && !sub.getCommandSpec().usageMessage().hidden()) {
                groups.computeIfAbsent(name, first -> new ArrayList<>()).add(": muster " + group + " " + name + " 2");
            }
        }));
        assertThat(groups).containsKeys("drain", "list");
        groups.forEach(
                (name, lines) -> assertThat(Outcome.muster(name, "2").err()).contains(lines));
    }

    @Test
    void aSubcommandInTheWrongPlaceIsSuggestedWithItsArguments() {
        assertThat(Outcome.muster("drain", "2", "--reason", "new disks").err())
                .contains("Did you mean: muster brokers drain 2 --reason 'new disks'");
        assertThat(Outcome.muster("quorum", "drain", "2").err()).contains("Did you mean: muster brokers drain 2");
        assertThat(Outcome.muster("brokers", "health").err()).contains("Did you mean: muster health");
        assertThat(Outcome.muster("list", "brokers").err())
                .contains("Did you mean: muster brokers list")
                .doesNotContain("resources list");
        assertThat(Outcome.muster("brokers", "list", "drain").err()).doesNotContain("brokers drain");
    }
}
