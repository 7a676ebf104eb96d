package io.muster.cli.command;

import com.google.protobuf.Message;
import io.muster.cli.cluster.ClusterOptions;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.JsonPieces;
import io.muster.cli.output.OutputFormat;
import io.muster.cli.output.Screen;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.MusterException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * A command that makes one call to the controller and prints the reply piece by piece as it arrives, so that a reply of any
 * length needs little memory.
 *
 * @param <P> a piece of the reply
 */
public abstract class StreamCommand<P extends Message> implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    /** Nobody reads the output any more. */
    private static final class OutputClosed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @Override
    public final Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        boolean asJson = isOneObject();
        JsonPieces json = new JsonPieces(out);
        long[] rows = {0};
        try (MusterAdmin admin = options.connect()) {
            var unused = Answers.await(ask(admin, piece -> {
                if (asJson) {
                    json.print(piece);
                } else {
                    print(piece, Screen.of(out).onto(out, options.output()));
                }
                if (out.checkError()) { // flushes, too
                    throw new OutputClosed();
                }
                rows[0] += rows(piece);
            }));
        } catch (OutputClosed e) {
            return ExitCodes.OUTPUT_CLOSED;
        } catch (MusterException e) {
            throw rows[0] == 0
                    ? e
                    : new MusterException(e.code(), "Printed " + rows[0] + " rows. " + e.getMessage(), e);
        } finally {
            json.end();
            out.flush();
        }
        String summary = summary(rows[0]);
        if (!asJson && !summary.isEmpty()) {
            PrintWriter err = spec.commandLine().getErr();
            err.println(summary);
            err.flush();
        }
        return ExitCodes.OK;
    }

    /** True if the reply is printed as JSON. */
    protected final boolean isJson() {
        return options.output() == OutputFormat.json;
    }

    /** True if all pieces together are printed as one JSON object; otherwise {@link #print} gets them. */
    protected boolean isOneObject() {
        return isJson();
    }

    /** Makes the call; {@code out} takes the pieces. */
    protected abstract CompletionStage<@Nullable Void> ask(MusterAdmin admin, Consumer<P> out);

    /** Prints a piece as text. */
    protected abstract void print(P piece, PrintWriter out);

    /** How many rows a piece has. */
    protected abstract int rows(P piece);

    /** What is said on stderr after the last piece of a text; empty for nothing. */
    protected String summary(long rows) {
        return "";
    }
}
