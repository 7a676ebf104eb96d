package io.muster.cli;

import io.muster.text.OneLine;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command lines that a misplaced or misspelt subcommand may have meant, ready to be pasted. Stateless. */
final class Suggestions {
    private Suggestions() {}

    /** @param args the whole command line */
    static List<String> of(UnmatchedArgumentException e, List<String> args) {
        List<String> words = e.getUnmatched();
        if (words.isEmpty() || e.isUnknownOption()) {
            return List.of();
        }
        // picocli omits a later word that names a subcommand from the unmatched ones.
        boolean isFirst = args.indexOf(words.get(0)) == 0;
        List<String> rest = isFirst ? args.subList(1, args.size()) : words.subList(1, words.size());
        List<String> lines = e.getCommandLine().getSubcommands().isEmpty() ? List.of() : misplaced(words.get(0), rest);
        if (!lines.isEmpty() || e.getSuggestions().isEmpty()) {
            return lines;
        }
        String parent = e.getCommandLine().getCommandSpec().qualifiedName();
        return List.of(line(parent + " " + e.getSuggestions().get(0), rest));
    }

    private static List<String> misplaced(String name, List<String> rest) {
        CommandLine root = new MusterCommand().commandLine();
        CommandLine group = rest.isEmpty() ? null : root.getSubcommands().get(rest.get(0));
        if (group != null && group.getSubcommands().containsKey(name)) { // as in "muster list brokers"
            return List.of(line(group.getCommandSpec().qualifiedName() + " " + name, rest.subList(1, rest.size())));
        }
        List<String> found = new ArrayList<>();
        find(root, root.getCommandName(), name, found);
        return found.stream().map(command -> line(command, rest)).toList();
    }

    private static void find(CommandLine parent, String path, String name, List<String> found) {
        parent.getSubcommands().forEach((word, command) -> {
            if (!command.getCommandSpec().usageMessage().hidden()) {
                if (word.equals(name)) {
                    found.add(path + " " + word);
                }
                find(command, path + " " + word, name, found);
            }
        });
    }

    private static String line(String command, List<String> arguments) {
        return OneLine.of(Stream.concat(Stream.of(command), arguments.stream().map(Suggestions::quoted))
                .collect(Collectors.joining(" ")));
    }

    private static String quoted(String word) {
        return word.matches("[\\w./:,=@-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
