package io.muster.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Keeps the value of {@code checkpoints set} as it was typed. Before it parses, picocli replaces {@code @FILE} with the words in that file,
 * and {@code @@} with {@code @}. It cannot exempt a single argument. Stateless.
 */
final class CheckpointValue {
    private static final Pattern OPTION = Pattern.compile("--?[a-zA-Z].*", Pattern.DOTALL);

    private CheckpointValue() {}

    /** The arguments, with such a value escaped. The other arguments of that command may still name files. */
    static String[] escaped(CommandSpec root, String[] args) {
        CommandSpec command = root;
        List<Integer> parameters = new ArrayList<>();
        boolean takesOptions = true;
        int next = 0;
        while (next < args.length) {
            int index = next++;
            CommandLine subcommand = command.subcommands().get(args[index]);
            if (subcommand != null) {
                command = subcommand.getCommandSpec();
            } else if (takesOptions && args[index].equals("--")) {
                takesOptions = false;
            } else if (takesOptions && OPTION.matcher(args[index]).matches()) {
                OptionSpec option = command.optionsMap().get(args[index]);
                next += option == null ? 0 : option.arity().min();
            } else {
                parameters.add(index);
            }
        }
        List<Integer> plain =
                parameters.stream().filter(i -> !args[i].startsWith("@")).toList();
        String[] escaped = args.clone();
        if (command.qualifiedName().equals("muster checkpoints set") && plain.size() == 1) {
            // That one is the partition, so the next parameter is the value.
            parameters.stream().filter(i -> i > plain.get(0)).findFirst().ifPresent(i -> escaped[i] = "@" + args[i]);
        }
        return escaped;
    }
}
