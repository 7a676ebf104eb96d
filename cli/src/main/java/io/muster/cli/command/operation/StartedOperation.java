package io.muster.cli.command.operation;

import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Json;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.OperationReply;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** What a command does after it has begun an operation: it follows it to its end, or not. */
public final class StartedOperation {
    @Option(
            names = "--detach",
            description = "Return when the operation has begun. 'muster operations watch' follows it.")
    private boolean detach;

    /** Prints what was done, and follows the operation unless it is to go on by itself. Returns the exit code. */
    public int follow(OperationReply reply, MusterAdmin admin, CommandLine command, boolean asJson)
            throws InterruptedException {
        PrintWriter out = command.getOut();
        boolean hasBegun = reply.getOffset() >= 0;
        if (asJson && (detach || !hasBegun)) {
            out.println(Json.of(reply));
        } else if (!asJson) {
            out.println(reply.getMessage()
                    + (hasBegun ? " (operation " + reply.getOperation().getId() + ")" : ""));
        }
        out.flush();
        return detach || !hasBegun
                ? ExitCodes.OK
                : new OperationWatch(admin, command, asJson)
                        .follow(reply.getOperation().getId());
    }
}
