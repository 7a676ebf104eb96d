package io.muster.cli.command.operation;

import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Json;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.OperationReply;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Reports a newly started operation and watches it, unless {@code --detach} is given. */
public final class StartedOperation {
    @Option(
            names = "--detach",
            description = "Return once the operation has started. Follow it with 'muster operations watch'.")
    private boolean detach;

    /** Prints the reply and, unless detached, waits for the operation to finish. Returns the exit code. */
    public int follow(OperationReply reply, MusterAdmin admin, CommandLine command, boolean asJson)
            throws InterruptedException {
        PrintWriter out = command.getOut();
        boolean hasStarted = reply.getOffset() >= 0;
        if (asJson && (detach || !hasStarted)) {
            out.println(Json.of(reply));
        } else if (!asJson) {
            out.println(reply.getMessage()
                    + (hasStarted ? " (operation " + reply.getOperation().getId() + ")" : ""));
        }
        out.flush();
        return detach || !hasStarted
                ? ExitCodes.OK
                : new OperationWatch(admin, command, asJson)
                        .follow(reply.getOperation().getId());
    }
}
