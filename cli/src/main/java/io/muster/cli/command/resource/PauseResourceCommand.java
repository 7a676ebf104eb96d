package io.muster.cli.command.resource;

import io.muster.cli.command.ChangeArguments;
import io.muster.cli.command.ClusterCommand;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceReply;
import java.io.PrintWriter;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster resources pause} and {@code muster resources resume}. */
abstract class PauseResourceCommand extends ClusterCommand<CreateResourceReply> {
    @Parameters(paramLabel = "NAME", description = "The resource.")
    private String name = "";

    @Mixin
    private ChangeArguments change = new ChangeArguments();

    private final boolean pauses;

    private PauseResourceCommand(boolean pauses) {
        this.pauses = pauses;
    }

    @Override
    protected final CompletionStage<CreateResourceReply> ask(MusterAdmin admin) {
        return admin.alterResource(AlterResourceRequest.newBuilder()
                .setName(name)
                .setPaused(pauses)
                .setAcceptLoss(acceptsLoss())
                .setOptions(change.toOptions())
                .build());
    }

    @Override
    protected final void print(CreateResourceReply reply, PrintWriter out) {
        reply.getChoicesList().forEach(out::println);
        out.println(reply.getMessage() + ".");
    }

    boolean acceptsLoss() {
        return false;
    }

    @Command(
            name = "pause",
            description = "Pause a resource: its owners release its partitions gracefully, and replicas stay.")
    static final class Pause extends PauseResourceCommand {
        Pause() {
            super(true);
        }
    }

    @Command(name = "resume", description = "Resume a paused resource.")
    static final class Resume extends PauseResourceCommand {
        @Option(
                names = "--accept-loss",
                description =
                        "After a restore or a recovery, continue from the best reported copies even if newer ones may exist.")
        private boolean acceptsLoss;

        Resume() {
            super(false);
        }

        @Override
        boolean acceptsLoss() {
            return acceptsLoss;
        }
    }
}
