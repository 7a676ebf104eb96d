package io.muster.cli.command;

import io.muster.rpc.v1.ChangeReply;
import java.io.PrintWriter;
import picocli.CommandLine.Mixin;

/** A command that changes the cluster and prints the sentence that says what was done. */
public abstract class ChangeCommand extends ClusterCommand<ChangeReply> {
    @Mixin
    protected ChangeArguments change = new ChangeArguments();

    @Override
    protected final void print(ChangeReply reply, PrintWriter out) {
        out.println(reply.getMessage());
    }
}
