package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** A message, a page or a comment that advises a command advises one that there is, with options that it has. */
class AdvisedCommandsTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final CommandLine MUSTER = new MusterCommand().commandLine();
    /** In quotes, or as a line of a block of code. */
    private static final Pattern MENTION =
            Pattern.compile("(?m)['`](?:bin/)?muster( [^'`\\n]*)['`]|^ *(?:\\$ )?(?:bin/)?muster( [^\\n]*)$");

    /** An argument in quotes may hold another program's command. */
    private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"");

    private static final Pattern JOINT = Pattern.compile("\"\\s*\\+\\s*\"");

    @Test
    void everyAdvisedCommandExists() throws IOException {
        List<String> wrong = new ArrayList<>();
        int mentions = 0;
        for (Path file : files()) {
            String text = JOINT.matcher(Files.readString(file)).replaceAll("");
            Matcher matcher = MENTION.matcher(text);
            while (matcher.find()) {
                String line = matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
                String problem = problem(line.strip());
                mentions++;
                if (!problem.isEmpty()) {
                    wrong.add(ROOT.relativize(file) + ": muster" + line + ": " + problem);
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(mentions).isGreaterThan(100);
    }

    @Test
    void aCommandThatThereIsNotIsFound() {
        assertThat(problem("brokers release 3")).contains("no command release");
        assertThat(problem("storage format --hard")).contains("no option --hard");
        assertThat(problem("brokers unfence 3 --reason x")).isEmpty();
    }

    /** What is wrong with a command line, or nothing. What stands for a value is not looked at. */
    private static String problem(String line) {
        CommandLine command = MUSTER;
        for (String word : QUOTED.matcher(line).replaceAll("VALUE").split("[\\s=]+")) {
            if (word.equals("|")
                    || word.equals("#")
                    || word.equals("&&")
                    || word.equals(">")
                    || word.startsWith("...")) {
                return "";
            }
            if (word.startsWith("-") && word.matches("--?[a-z-]+")) {
                if (command.getCommandSpec().findOption(word) == null) {
                    return "no option " + word;
                }
            } else if (!command.getSubcommands().isEmpty() && word.matches("[a-z][a-z-]*")) {
                CommandLine next = command.getSubcommands().get(word);
                if (next == null) {
                    return word.equals("help") ? "" : "no command " + word;
                }
                command = next;
            }
        }
        return "";
    }

    private static List<Path> files() throws IOException {
        List<Path> found = new ArrayList<>();
        for (String part : List.of(
                "README.md",
                "docs",
                "libraries/base/src/main",
                "metadata-log/src/main",
                "libraries/config/src/main",
                "client/src/main",
                "voter/src/main",
                "packaging/distribution/src/deb",
                "quorum/src/main",
                "controller/src/main",
                "broker-agent/src/main",
                "testing/testkit/src/main",
                "testing/harness/src/main",
                "cli/src/main",
                "packaging/distribution/src/dist")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(part))) {
                files.filter(Files::isRegularFile)
                        .filter(file ->
                                file.toString().matches(".*\\.(java|js|md|ya?ml|properties|service|json|proto)"))
                        .forEach(found::add);
            }
        }
        return found;
    }
}
