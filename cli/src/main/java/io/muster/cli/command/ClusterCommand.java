package io.muster.cli.command;

import com.google.protobuf.MessageOrBuilder;
import io.muster.cli.cluster.ClusterOptions;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Json;
import io.muster.cli.output.OutputFormat;
import io.muster.cli.output.Screen;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.Supposition;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * A command that makes one call to the controller.
 *
 * @param <T> the answer
 */
public abstract class ClusterCommand<T extends MessageOrBuilder> implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    @Override
    public final Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        boolean asJson = options.output() == OutputFormat.json;
        try (MusterAdmin admin = options.connect()) {
            Optional<Supposition> supposed = supposed();
            if (supposed.isPresent()) {
                ForecastPrinter.print(ForecastPrinter.ask(admin, supposed.get()), asJson, out);
                return ExitCodes.OK;
            }
            return run(admin, Screen.of(out));
        }
    }

    /** Asks and prints. Returns the exit code. */
    protected int run(MusterAdmin admin, Screen out) throws InterruptedException {
        T reply = answer(admin);
        out.print(text(reply, out));
        out.flush();
        return exitCode(reply);
    }

    /** Makes the call, and waits for the reply that is to be printed. */
    protected T answer(MusterAdmin admin) throws InterruptedException {
        return Answers.await(ask(admin));
    }

    /** The reply in the format that was asked for. */
    protected final String text(T reply, Screen out) {
        if (options.output() == OutputFormat.json) {
            return Json.of(reply) + System.lineSeparator();
        }
        StringWriter text = new StringWriter();
        print(reply, out.onto(text, options.output()));
        String printed = text.toString();
        if (!spec.commandLine().getParseResult().matchedOptionValue(ChangeArguments.DRY_RUN, false)) {
            return printed;
        }
        // The controller words its reply as if it had made the change, so a single sentence must not stand alone.
        return ForecastPrinter.HEADING + (printed.lines().count() == 1 ? " " : System.lineSeparator()) + printed;
    }

    protected final ClusterOptions options() {
        return options;
    }

    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** The exit code for a reply. */
    protected int exitCode(T reply) {
        return ExitCodes.OK;
    }

    /** The change, if only its consequences are to be shown. */
    protected Optional<Supposition> supposed() {
        return Optional.empty();
    }

    /** Makes the call. */
    protected abstract CompletionStage<T> ask(MusterAdmin admin);

    /** Prints the reply as text. */
    protected abstract void print(T reply, PrintWriter out);
}
