package io.muster.cli;

import io.muster.cli.cluster.ClusterOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Renders {@code docs/cli.md} from the commands themselves. Stateless. */
final class CliReference {
    /** The options of most commands that connect to a cluster, by their table row. */
    private static final List<Map.Entry<String, String>> CONNECTION = connectionOptions();

    private CliReference() {}

    private static List<Map.Entry<String, String>> connectionOptions() {
        CommandSpec spec = CommandSpec.forAnnotatedObject(new ClusterOptions());
        return Stream.of("--bootstrap", "--config", "--context", "--timeout")
                .map(name -> row(spec.findOption(name)))
                .toList();
    }

    static String markdown() {
        CommandSpec root = new MusterCommand().commandLine().getCommandSpec();
        StringBuilder page = new StringBuilder("""
                # Command line

                Generated from the commands (`CliReferenceTest`, run with `-Drewrite=true`); do not edit.

                Results go to stdout, diagnostics to stderr. `-o json` prints one JSON object: the protobuf JSON of
                the reply, with 64-bit numbers as strings and default values included. An error is one sentence; `--verbose`
                adds the stack trace. With `-o json` an error is `{"error":{"code":…,"message":…,"exitCode":…}}`, on stderr too.
                Terminals get colour unless `NO_COLOR` is set. Every command takes `-h`, `-V` and `--verbose`.

                | exit code | meaning |
                |---|---|
                """);
        root.usageMessage()
                .exitCodeList()
                .forEach((code, meaning) -> page.append("| ")
                        .append(code)
                        .append(" | ")
                        .append(meaning)
                        .append(" |\n"));
        page.append("\n## Connection options\n\nCommands that connect to a cluster take these options.\n");
        table(CONNECTION, page);
        command(root, page);
        return page.toString();
    }

    private static void command(CommandSpec spec, StringBuilder page) {
        for (CommandLine sub : List.copyOf(spec.subcommands().values())) {
            CommandSpec child = sub.getCommandSpec();
            if (child.usageMessage().hidden()) {
                continue;
            }
            if (child.subcommands().isEmpty()) {
                leaf(child, page);
            } else {
                command(child, page);
            }
        }
    }

    private static void leaf(CommandSpec spec, StringBuilder page) {
        page.append("\n## ").append(spec.qualifiedName()).append("\n\n");
        page.append(String.join(" ", spec.usageMessage().description())).append("\n\n```\n");
        page.append(spec.qualifiedName());
        for (PositionalParamSpec parameter : spec.positionalParameters()) {
            String text = parameter.paramLabel();
            page.append(' ').append(parameter.arity().min() == 0 ? "[" + text + "]" : text);
        }
        boolean connects =
                spec.options().stream().map(CliReference::row).toList().containsAll(CONNECTION);
        List<OptionSpec> own = spec.options().stream()
                .filter(o -> !o.inherited()
                        && !o.usageHelp()
                        && !o.versionHelp()
                        && !List.of(o.names()).contains("--verbose"))
                .filter(o -> !connects || !CONNECTION.contains(row(o)))
                .toList();
        for (OptionSpec option : own) {
            String text = names(option);
            page.append(' ').append(option.required() ? text : "[" + text + "]");
        }
        page.append(connects ? " [connection options]" : "").append("\n```\n");
        List<Map.Entry<String, String>> rows = new ArrayList<>();
        spec.positionalParameters().forEach(p -> rows.add(Map.entry(p.paramLabel(), words(p.description()))));
        own.forEach(o -> rows.add(row(o)));
        table(rows, page);
    }

    private static Map.Entry<String, String> row(OptionSpec option) {
        return Map.entry(
                names(option),
                words(option.description()).replace("${DEFAULT-VALUE}", String.valueOf(option.defaultValue())));
    }

    private static void table(List<Map.Entry<String, String>> rows, StringBuilder page) {
        if (!rows.isEmpty()) {
            page.append("\n| | |\n|---|---|\n");
            rows.forEach(row -> page.append("| `")
                    .append(row.getKey().replace("|", "\\|"))
                    .append("` | ")
                    .append(row.getValue().replace("|", "\\|"))
                    .append(" |\n"));
        }
    }

    private static String names(OptionSpec option) {
        String name = String.join(", ", option.names());
        return option.typeInfo().isBoolean() ? name : name + " " + option.paramLabel();
    }

    private static String words(String[] lines) {
        return String.join(" ", lines);
    }
}
