package io.muster.cli;

import io.muster.cli.cluster.ClusterOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Renders {@code docs/cli.md} from the commands themselves. Stateless. */
final class CliReference {
    /** An option that more commands than this have in common is described once, at the top. */
    private static final int SHARED_ABOVE = 6;

    private static final int REPEATED_CHARS_MAX = 80;

    private static final List<String> CONNECTION = Stream.of("--bootstrap", "--config", "--context", "--timeout")
            .map(CommandSpec.forAnnotatedObject(new ClusterOptions())::findOption)
            .map(CliReference::item)
            .toList();

    private static final List<String> CHANGE = List.of("--dry-run", "--request-id", "--expected-offset");

    private CliReference() {}

    static String markdown() {
        CommandSpec root = new MusterCommand().commandLine().getCommandSpec();
        List<CommandSpec> commands = leaves(root).toList();
        StringBuilder page = new StringBuilder("""
                # Command line

                Generated from the commands (`CliReferenceTest`, run with `-Drewrite=true`); do not edit.

                Results go to stdout, diagnostics to stderr. `-o json` prints one JSON object: the protobuf JSON of
                the reply, with 64-bit numbers as strings and default values included. An error is one sentence; `--verbose`
                adds the stack trace. With `-o json` an error is `{"error":{"code":…,"message":…,"exitCode":…}}`, on stderr too.
                Terminals get colour unless `NO_COLOR` is set. Every command takes `-h`, `-V` and `--verbose`.
                A synopsis shows a command's arguments, its required options and the shared ones; the list below it has the rest.

                | exit code | meaning |
                |---|---|
                """);
        root.usageMessage()
                .exitCodeList()
                .forEach((code, meaning) -> page.append("| %s | %s |\n".formatted(code, meaning)));
        Map<String, List<String>> groups = new LinkedHashMap<>();
        groups.put("connection", CONNECTION);
        CommandLine brokers = Objects.requireNonNull(root.subcommands().get("brokers"));
        CommandSpec drain =
                Objects.requireNonNull(brokers.getSubcommands().get("drain")).getCommandSpec();
        groups.put(
                "change",
                CHANGE.stream().map(drain::findOption).map(CliReference::item).toList());
        List<String> shared = shared(commands, groups);
        page.append("\n## Connection options\n\nA command with `[connection]` in its synopsis takes these options.\n");
        list(CONNECTION, page);
        page.append("\n## Change options\n\nA command with `[change]` in its synopsis takes these options.\n");
        list(groups.getOrDefault("change", List.of()), page);
        page.append(
                "\n## Shared options\n\nThese arguments and options mean the same in every command that does not describe them.\n");
        list(shared, page);
        Map<String, String> describedAt = new HashMap<>();
        CONNECTION.forEach(item -> describedAt.put(item, "Connection options"));
        commands.forEach(command -> section(command, groups, shared, describedAt, page));
        return page.toString();
    }

    private static Stream<CommandSpec> leaves(CommandSpec spec) {
        return spec.subcommands().isEmpty()
                ? Stream.of(spec)
                : spec.subcommands().values().stream()
                        .map(CommandLine::getCommandSpec)
                        .filter(child -> !child.usageMessage().hidden())
                        .flatMap(CliReference::leaves);
    }

    private static List<String> shared(List<CommandSpec> commands, Map<String, List<String>> groups) {
        Map<String, Integer> uses = new LinkedHashMap<>();
        for (CommandSpec command : commands) {
            command.positionalParameters().forEach(parameter -> uses.merge(item(parameter), 1, Integer::sum));
            options(command).forEach(option -> uses.merge(item(option), 1, Integer::sum));
        }
        uses.values().removeIf(count -> count <= SHARED_ABOVE);
        groups.values().forEach(group -> group.forEach(uses::remove));
        return List.copyOf(uses.keySet());
    }

    /** @param describedAt the heading under which each long description of an option stands; later commands link to it */
    private static void section(
            CommandSpec spec,
            Map<String, List<String>> groups,
            List<String> shared,
            Map<String, String> describedAt,
            StringBuilder page) {
        List<String> synopsis = new ArrayList<>(List.of(spec.qualifiedName()));
        List<String> items = new ArrayList<>();
        for (PositionalParamSpec parameter : spec.positionalParameters()) {
            String label = parameter.paramLabel();
            synopsis.add(parameter.arity().min() == 0 ? "[" + label + "]" : label);
            if (!shared.contains(item(parameter))) {
                items.add(item(parameter));
            }
        }
        List<OptionSpec> options = new ArrayList<>(options(spec));
        List<String> all = options.stream().map(CliReference::item).toList();
        List<String> taken = new ArrayList<>();
        groups.forEach((name, group) -> {
            if (all.containsAll(group)) {
                options.removeIf(option -> group.contains(item(option)));
                taken.add("[" + name + "]");
            }
        });
        Map<String, List<String>> elsewhere = new LinkedHashMap<>();
        for (OptionSpec option : options) {
            String item = item(option);
            if (option.required() && option.group() == null) {
                synopsis.add(withValue(option.shortestName(), option));
            } else if (shared.contains(item)) {
                synopsis.add("[" + option.shortestName() + "]");
            }
            if (describedAt.containsKey(item)) {
                elsewhere
                        .computeIfAbsent(describedAt.get(item), unused -> new ArrayList<>())
                        .add("`" + option.longestName() + "`");
            } else if (!shared.contains(item)) {
                items.add(item);
                if (item.length() > REPEATED_CHARS_MAX) {
                    describedAt.put(item, spec.qualifiedName());
                }
            }
        }
        elsewhere.forEach((heading, names) -> items.add("%s: see [%s](#%s)."
                .formatted(
                        String.join(", ", names),
                        heading,
                        heading.toLowerCase(Locale.ROOT).replace(' ', '-'))));
        synopsis.addAll(taken);
        page.append("\n## ").append(spec.qualifiedName()).append("\n\n");
        page.append('`').append(String.join(" ", synopsis)).append("`\n\n");
        page.append(String.join(" ", spec.usageMessage().description())).append('\n');
        list(items, page);
    }

    private static List<OptionSpec> options(CommandSpec spec) {
        return spec.options().stream()
                .filter(o -> !o.inherited()
                        && !o.usageHelp()
                        && !o.versionHelp()
                        && !List.of(o.names()).contains("--verbose"))
                .toList();
    }

    private static String item(PositionalParamSpec parameter) {
        return "`" + parameter.paramLabel() + "`: " + String.join(" ", parameter.description());
    }

    private static String item(OptionSpec option) {
        return "`" + withValue(String.join(", ", option.names()), option) + "`: "
                + String.join(" ", option.description())
                        .replace("${DEFAULT-VALUE}", String.valueOf(option.defaultValue()));
    }

    private static String withValue(String name, OptionSpec option) {
        return option.typeInfo().isBoolean() ? name : name + " " + option.paramLabel();
    }

    private static void list(List<String> items, StringBuilder page) {
        if (!items.isEmpty()) {
            page.append('\n');
            items.forEach(item -> page.append("- ").append(item).append('\n'));
        }
    }
}
