package io.muster.cli.command.restart;

import io.muster.cli.command.operation.OperationTable;
import io.muster.cli.output.ExitCodes;
import io.muster.client.restart.RestartPlan;
import io.muster.client.restart.RestartReport;
import io.muster.client.restart.RestartReport.End;
import io.muster.rpc.v1.OperationInfo;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Prints the result of a rolling restart and, if it stopped early, the steps and the command to resume it.
 *
 * @param plan what was to be done
 * @param report what was done
 * @param skipped the brokers that this run left out
 * @param arguments the command line of this run, without the name of the program
 */
record RestartSummary(RestartPlan plan, RestartReport report, List<Integer> skipped, List<String> arguments) {
    private static final String SKIP = "--skip";

    /** Returns the exit code. */
    int tell(PrintWriter out, PrintWriter err) {
        int done = report.restarted().size();
        if (report.end() == End.DONE) {
            out.println(
                    switch (done) {
                        case 0 -> "There is no broker to restart.";
                        case 1 -> "1 broker restarted.";
                        default -> done + " brokers restarted.";
                    });
            out.flush();
            return ExitCodes.OK;
        }
        err.println("muster: " + report.reason());
        List<Integer> back = new ArrayList<>(report.restarted());
        back.removeAll(report.missing());
        if (!back.isEmpty()) {
            err.println("Restarted so far: " + named(back) + ".");
        }
        if (report.end() == End.NOT_STOPPED && plan.batches().stream().anyMatch(batch -> batch.size() > 1)) {
            err.println("Fewer brokers may be able to stop together: try a smaller --at-once.");
        }
        report.maintenance().ifPresent(operation -> err.println(kept(operation)));
        err.println(advice(plan.batches().stream().mapToInt(List::size).sum() - done));
        err.flush();
        return exitCode();
    }

    private static String kept(OperationInfo operation) {
        String left = OperationTable.left(operation);
        return "The replicas of " + named(operation.getBrokersList()) + " are not replaced "
                + (left.isEmpty() ? "" : "for another " + left + ", ") + "until maintenance " + operation.getId()
                + " expires. Once the cluster is healthy, cancel it with 'muster operations cancel " + operation.getId()
                + "'.";
    }

    /** What is to be done next, one sentence with the command. */
    private String advice(int left) {
        String start = report.missing().isEmpty() ? "" : "Start " + named(report.missing()) + " manually";
        if (left == 0) {
            if (report.restarted().isEmpty()) {
                return "No broker was restarted. Try again with: " + next();
            }
            return (start.isEmpty() ? "" : start + ". ") + "No other broker is left to restart.";
        }
        if (report.restarted().isEmpty()) {
            return "No broker was restarted. Try again with: " + next();
        }
        return (start.isEmpty() ? "Continue" : start + ", then continue") + " with the "
                + (left == 1 ? "last broker: " : "other " + left + " brokers: ") + next();
    }

    private int exitCode() {
        return switch (report.end()) {
            case DONE -> ExitCodes.OK;
            case NOT_STOPPED, NOT_BACK -> ExitCodes.UNHEALTHY;
            case NOT_RESTARTED -> ExitCodes.FAILED;
            case INTERRUPTED -> ExitCodes.INTERRUPTED;
        };
    }

    /** The command of this run, which now leaves out what is done. */
    String next() {
        List<String> words = new ArrayList<>(List.of("muster"));
        boolean isValue = false;
        for (String argument : arguments) {
            if (!isValue && !argument.equals(SKIP) && !argument.startsWith(SKIP + "=")) {
                words.add(quoted(argument));
            }
            isValue = argument.equals(SKIP);
        }
        TreeSet<Integer> done = new TreeSet<>(skipped);
        done.addAll(report.restarted());
        if (!done.isEmpty()) {
            words.add(SKIP);
            words.add(done.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        return String.join(" ", words);
    }

    private static String quoted(String argument) {
        return argument.matches("[A-Za-z0-9_.,:/@=+-]+") ? argument : "'" + argument.replace("'", "'\\''") + "'";
    }

    /** "broker 1", "brokers 1, 2". */
    static String named(Collection<Integer> ids) {
        return (ids.size() == 1 ? "broker " : "brokers ")
                + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
