package io.muster.it.compat;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The baseline lines of the command line, from picocli's model: commands, flags, parameters and their enumerated values. */
final class CommandSurface {
    private CommandSurface() {}

    static Set<String> of(CommandLine root) {
        Set<String> lines = new TreeSet<>();
        root.getCommandSpec().usageMessage().exitCodeList().keySet().forEach(code -> lines.add("exit code " + code));
        commands(root).forEach((name, command) -> {
            lines.add(name);
            for (OptionSpec option : command.options()) {
                if (!option.inherited()
                        && (command.parent() == null || !(option.usageHelp() || option.versionHelp()))) {
                    Stream.of(option.names()).forEach(flag -> add(name, flag, option, lines));
                }
            }
            command.positionalParameters()
                    .forEach(parameter -> add(name, "$" + (parameter.index().min() + 1), parameter, lines));
            command.argGroups().stream()
                    .filter(group -> group.multiplicity().min() > 0)
                    .forEach(group -> lines.add(name + Baseline.REQUIRES + "a flag of a group"));
        });
        return lines;
    }

    /** All commands by full name, including hidden ones and aliases. */
    static Map<String, CommandSpec> commands(CommandLine root) {
        Map<String, CommandSpec> commands = new TreeMap<>();
        collect(root.getCommandName(), root, commands);
        return commands;
    }

    private static void collect(String name, CommandLine command, Map<String, CommandSpec> commands) {
        commands.put(name, command.getCommandSpec());
        command.getSubcommands().forEach((word, child) -> collect(name + " " + word, child, commands));
    }

    private static void add(String command, String name, ArgSpec argument, Set<String> lines) {
        String use = command + " " + name;
        if (argument.isOption() && argument.arity().min() == 0) {
            lines.add(use);
        }
        if (argument.arity().max() > 0) {
            lines.add(use + " VALUE");
        }
        if (argument.isMultiValue()) {
            lines.add(use + " VALUE" + argument.splitRegex() + "...");
        }
        boolean isShortForm =
                argument instanceof OptionSpec option && option.names().length > 1 && !name.startsWith("--");
        if (argument.completionCandidates() != null && !isShortForm) {
            argument.completionCandidates().forEach(value -> lines.add(use + "=" + value));
        }
        if (argument.required() && argument.group() == null) {
            lines.add(command + Baseline.REQUIRES + (argument instanceof OptionSpec option ? option.names()[0] : name));
        }
    }
}
