package io.muster.cli.command;

import com.google.protobuf.MessageOrBuilder;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Screen;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.MusterException;
import picocli.CommandLine.Option;

/**
 * A command that changes nothing, and so can be repeated.
 *
 * @param <T> the answer
 */
public abstract class ReadCommand<T extends MessageOrBuilder> extends ClusterCommand<T> {
    @Option(
            names = {"-w", "--watch"},
            description =
                    "Poll every second and show each new result, until Ctrl-C. Retries while the cluster is unavailable.")
    private boolean watch;

    @Override
    protected int run(MusterAdmin admin, Screen out) throws InterruptedException {
        return watch ? watch(admin, out) : super.run(admin, out);
    }

    protected final int watch(MusterAdmin admin, Screen out) throws InterruptedException {
        String shown = null;
        while (!out.checkError()) {
            try {
                String text = text(Answers.await(ask(admin)), out);
                if (!text.equals(shown)) {
                    out.frame(text);
                    out.flush();
                }
                shown = text;
            } catch (MusterException e) {
                if (shown == null || !ReadRetries.mayPass(e)) {
                    throw e;
                }
                shown = "";
                err().println("muster: " + e.getMessage());
                err().flush();
            }
            ReadRetries.pause();
        }
        return ExitCodes.OUTPUT_CLOSED;
    }
}
