package io.muster.manual;

import java.util.Locale;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A command as roff. Picocli's own generator writes AsciiDoc, whose converter would bring JRuby into every build. Stateless. */
final class ManPage {
    private ManPage() {}

    static String of(CommandSpec command, String version) {
        String name = command.qualifiedName("-");
        StringBuilder page = new StringBuilder(
                ".TH " + name.toUpperCase(Locale.ROOT) + " 1 \"\" \"Muster " + version + "\"\n.nh\n.ad l\n");
        page.append(".SH NAME\n")
                .append(name)
                .append(" \\- ")
                .append(line(Manual.summary(command.usageMessage().description())));
        page.append(".SH SYNOPSIS\n")
                .append(line(command.commandLine().getHelp().abbreviatedSynopsis()));
        page.append(".SH DESCRIPTION\n")
                .append(line(String.join(" ", command.usageMessage().description())));
        if (!command.subcommands().isEmpty()) {
            page.append(".SH COMMANDS\n");
            Manual.children(command)
                    .forEach(child -> page.append(entry(
                            child.qualifiedName("-") + "(1)",
                            Manual.summary(child.usageMessage().description()))));
        }
        page.append(".SH OPTIONS\n");
        for (ArgSpec argument : command.args()) {
            String names = argument instanceof OptionSpec option ? String.join(", ", option.names()) + " " : "";
            page.append(entry(
                    names + (argument.arity().max() == 0 ? "" : argument.paramLabel()),
                    String.join(" ", argument.description())));
        }
        page.append(".SH EXIT STATUS\n");
        command.root().usageMessage().exitCodeList().forEach((code, meaning) -> page.append(entry(code, meaning)));
        return page.toString();
    }

    private static String entry(String term, String meaning) {
        return ".TP\n.B " + line(term) + line(meaning);
    }

    private static String line(String text) {
        return "\\&"
                + text.strip()
                        .replaceAll("\\s+", " ")
                        .replace("\\", "\\e")
                        .replace("-", "\\-")
                        .replace("'", "\\(aq") + "\n";
    }
}
