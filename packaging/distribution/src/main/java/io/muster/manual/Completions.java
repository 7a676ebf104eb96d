package io.muster.manual;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Completion of commands and options, with their descriptions, for the shells that picocli has no native generator for. Stateless. */
final class Completions {
    private Completions() {}

    static String fish(CommandSpec root) {
        StringBuilder script = new StringBuilder("""
                function __muster_at
                    set -l words (commandline -opc)
                    set words[1] muster
                    string match -q -- $argv[1] "$words "
                end
                """);
        for (CommandSpec command : Manual.all(root)) {
            String at = "complete -c muster -n \"__muster_at '" + command.qualifiedName()
                    + (command.subcommands().isEmpty() ? " *" : " ") + "'\"";
            for (CommandSpec child : Manual.children(command)) {
                script.append(at + " -f -a " + child.name() + " -d "
                        + quoted(child.usageMessage().description()) + "\n");
            }
            for (OptionSpec option : command.options()) {
                script.append(
                        at + " -l " + option.longestName().substring(2) + " -d " + quoted(option.description()) + "\n");
            }
        }
        return script.toString();
    }

    static String zsh(CommandSpec root) {
        StringBuilder script = new StringBuilder(
                "#compdef muster\nlocal -a names flags\ncase \"${(j: :)${(@)words[1,CURRENT-1]:t}} \" in\n");
        for (CommandSpec command : Manual.all(root)) {
            script.append(
                    "'" + command.qualifiedName() + (command.subcommands().isEmpty() ? " '*" : " '") + ")\n  names=(");
            Manual.children(command)
                    .forEach(child -> script.append(" " + child.name() + ":"
                            + quoted(child.usageMessage().description())));
            script.append(")\n  flags=(");
            command.options()
                    .forEach(option -> script.append(" " + option.longestName() + ":" + quoted(option.description())));
            script.append(") ;;\n");
        }
        return script + """
                esac
                if [[ $PREFIX == -* ]]; then
                  _describe option flags
                elif (($#names)); then
                  _describe command names
                else
                  _files
                fi
                """;
    }

    private static String quoted(String[] description) {
        return "'" + Manual.summary(description).replace("'", "'\\''") + "'";
    }
}
