package io.muster.cli.command.operation;

import io.muster.cli.cluster.ClusterOptions;
import io.muster.cli.command.ChangeArguments;
import io.muster.cli.command.ClusterCommand;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.Listing;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.output.OutputFormat;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ListOperationsReply;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.OperationAction;
import io.muster.rpc.v1.OperationReply;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code muster operations}. */
@Command(
        description = "List, watch, pause and cancel operations, such as a drain.",
        subcommands = {
            OperationsCommand.ListAll.class,
            OperationsCommand.Show.class,
            OperationsCommand.Watch.class,
            OperationsCommand.Pause.class,
            OperationsCommand.Resume.class,
            OperationsCommand.Cancel.class
        })
public final class OperationsCommand extends GroupCommand {
    @Command(name = "list", description = "List active and recently finished operations.")
    static final class ListAll extends ReadCommand<ListOperationsReply> implements Listing {
        @Override
        protected CompletionStage<ListOperationsReply> ask(MusterAdmin admin) {
            return admin.listOperations(ListOperationsRequest.getDefaultInstance());
        }

        @Override
        protected void print(ListOperationsReply reply, PrintWriter out) {
            OperationTable.print(reply.getOperationsList(), out);
        }
    }

    @Command(name = "show", description = "Show the progress of one operation and any reason for waiting.")
    static final class Show extends ReadCommand<ListOperationsReply> {
        @Parameters(paramLabel = "ID", description = "The operation.")
        private long id;

        @Override
        protected CompletionStage<ListOperationsReply> ask(MusterAdmin admin) {
            return admin.listOperations(
                    ListOperationsRequest.newBuilder().setId(id).build());
        }

        @Override
        protected void print(ListOperationsReply reply, PrintWriter out) {
            OperationTable.print(reply.getOperations(0), out);
        }
    }

    @Command(
            name = "watch",
            description = "Watch an operation until it finishes. Ctrl-C stops watching; the operation continues.")
    static final class Watch implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private ClusterOptions options = new ClusterOptions();

        @Parameters(paramLabel = "ID", description = "The operation.")
        private long id;

        @Override
        public Integer call() throws InterruptedException {
            try (MusterAdmin admin = options.connect()) {
                boolean asJson = options.output() == OutputFormat.json;
                return new OperationWatch(admin, spec.commandLine(), asJson).follow(id);
            }
        }
    }

    /** Changes an operation that goes on. */
    abstract static class Change extends ClusterCommand<OperationReply> {
        private final OperationAction action;

        @Parameters(paramLabel = "ID", description = "The operation.")
        private long id;

        @Mixin
        private ChangeArguments change = new ChangeArguments();

        Change(OperationAction action) {
            this.action = action;
        }

        @Override
        protected CompletionStage<OperationReply> ask(MusterAdmin admin) {
            return admin.changeOperation(ChangeOperationRequest.newBuilder()
                    .setId(id)
                    .setAction(action)
                    .setOptions(change.toOptions())
                    .build());
        }

        @Override
        protected void print(OperationReply reply, PrintWriter out) {
            out.println(reply.getMessage());
        }
    }

    @Command(
            name = "pause",
            description =
                    "Pause an operation. Its brokers keep their remaining partitions and are assigned no new ones.")
    static final class Pause extends Change {
        Pause() {
            super(OperationAction.PAUSE);
        }
    }

    @Command(name = "resume", description = "Resume a paused operation.")
    static final class Resume extends Change {
        Resume() {
            super(OperationAction.RESUME);
        }
    }

    @Command(
            name = "cancel",
            description =
                    "Cancel an operation. Completed moves are not rolled back; balancing continues from the current placement.")
    static final class Cancel extends Change {
        Cancel() {
            super(OperationAction.CANCEL);
        }
    }
}
