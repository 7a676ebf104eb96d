package io.muster.cli;

import com.google.gson.JsonObject;
import io.muster.cli.cluster.ConnectionAdvice;
import io.muster.cli.command.Subcommands;
import io.muster.cli.output.ExitCodes;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.PrintWriter;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The one place that turns an error into a message on stderr and an exit code. It prints a stack trace only with
 * --verbose.
 */
final class ErrorReporter implements IExecutionExceptionHandler, IParameterExceptionHandler {
    private static final Pattern JSON = Pattern.compile("(?im)^(-o|--output)[=\n]?json$");

    private final MusterCommand root;

    private final boolean asJson;

    /** @param args the command line; it is looked at as text, because it may not be one that can be parsed */
    ErrorReporter(MusterCommand root, List<String> args) {
        this.asJson = JSON.matcher(String.join("\n", args)).find();
        this.root = root;
    }

    @Override
    public int handleExecutionException(Exception e, CommandLine command, ParseResult parsed) {
        return report(e, command.getErr());
    }

    /** Prints the failure of a command and returns the exit code. */
    int report(Exception e, PrintWriter err) {
        int code;
        if (e instanceof MusterException known) {
            String message = ConnectionAdvice.forClient(known);
            code = report(err, known.code().name(), message, ExitCodes.of(known.code()));
        } else if (e instanceof InterruptedException) {
            code = report(err, "INTERRUPTED", "interrupted", ExitCodes.INTERRUPTED);
        } else {
            String advice = root.verbose() ? "" : "; run the command again with --verbose to see the stack trace";
            code = report(err, ErrorCode.INTERNAL.name(), "internal error: " + e + advice, ExitCodes.FAILED);
        }
        if (root.verbose()) {
            e.printStackTrace(err);
        }
        err.flush();
        return code;
    }

    @Override
    public int handleParseException(ParameterException e, String[] args) {
        CommandLine command = e.getCommandLine();
        PrintWriter err = command.getErr();
        int code = report(err, ErrorCode.INVALID_ARGUMENT.name(), words(e), ExitCodes.USAGE);
        if (!asJson) {
            suggest(e, List.of(args), err);
            err.println("Try '" + command.getCommandSpec().qualifiedName() + " --help'.");
        }
        err.flush();
        return code;
    }

    private static void suggest(ParameterException e, List<String> args, PrintWriter err) {
        List<String> lines =
                e instanceof UnmatchedArgumentException unmatched ? Suggestions.of(unmatched, args) : List.of();
        if (lines.isEmpty()) {
            UnmatchedArgumentException.printSuggestions(e, err);
        } else {
            err.println("Did you mean: " + String.join(System.lineSeparator() + "          or: ", lines));
        }
    }

    private int report(PrintWriter err, String code, String message, int exitCode) {
        if (asJson) {
            JsonObject error = new JsonObject();
            error.addProperty("code", code);
            error.addProperty("message", message);
            error.addProperty("exitCode", exitCode);
            err.println("{\"error\":" + error + "}");
        } else {
            err.println("muster: " + message);
        }
        return exitCode;
    }

    /** Describes the usage error. Replaces picocli's wording where ours is clearer. */
    private static String words(ParameterException e) {
        if (e instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            String first = unmatched.getUnmatched().get(0);
            CommandSpec command = e.getCommandLine().getCommandSpec();
            if (first.startsWith("-")) {
                return "'" + command.qualifiedName() + "' has no option '" + first + "'";
            }
            return command.subcommands().isEmpty()
                    ? "'" + first + "' is an unexpected argument of '" + command.qualifiedName() + "'"
                    : "there is no '" + command.qualifiedName() + " " + first + "': use "
                            + Subcommands.namesOf(command);
        }
        return String.valueOf(e.getMessage()).replace("option option", "option");
    }
}
