package io.muster.cli.command.resource;

import com.google.protobuf.ByteString;
import io.muster.cli.command.ChangeCommand;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.Listing;
import io.muster.cli.command.PartitionName;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.output.Table;
import io.muster.cli.output.Times;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.CheckpointInfo;
import io.muster.rpc.v1.ClearCheckpointsRequest;
import io.muster.rpc.v1.ListCheckpointsReply;
import io.muster.rpc.v1.ListCheckpointsRequest;
import io.muster.rpc.v1.SetCheckpointRequest;
import io.muster.text.OneLine;
import java.io.PrintWriter;
import java.util.Base64;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster checkpoints}. */
@Command(
        description = "List, set and clear the checkpoints that owners save for their successors.",
        subcommands = {CheckpointsCommand.ListSome.class, CheckpointsCommand.Set.class, CheckpointsCommand.Clear.class})
public final class CheckpointsCommand extends GroupCommand {
    @Command(name = "list", description = "List checkpoints with their size and age.")
    static final class ListSome extends ReadCommand<ListCheckpointsReply> implements Listing {
        @Parameters(paramLabel = "RESOURCE", arity = "0..1", description = "Only the checkpoints of this resource.")
        private String resource = "";

        @Option(
                names = "--values",
                description =
                        "Show the values: as text if they are one line of UTF-8, otherwise as Base64. JSON always has Base64.")
        private boolean withValues;

        /** A strict read appends to the log, so a watch makes none. */
        @Override
        protected CompletionStage<ListCheckpointsReply> ask(MusterAdmin admin) {
            return admin.listCheckpoints(request().build());
        }

        @Override
        protected ListCheckpointsReply answer(MusterAdmin admin) {
            return Answers.await(admin.listCheckpoints(request().setStrict(true).build()));
        }

        private ListCheckpointsRequest.Builder request() {
            return ListCheckpointsRequest.newBuilder().setResource(resource).setWithValues(withValues);
        }

        @Override
        protected void print(ListCheckpointsReply reply, PrintWriter out) {
            if (reply.getStale()) {
                out.println(
                        "STALE: no majority of the voters confirms this controller, so there may be newer checkpoints.");
            }
            long nowMs = System.currentTimeMillis();
            Table<CheckpointInfo> table = new Table<CheckpointInfo>()
                    .text("PARTITION", info -> info.getResource() + "/" + info.getPartition())
                    .number("BYTES", CheckpointInfo::getSizeBytes)
                    .number("AGE", info -> Times.age(info.getTimestampMs(), nowMs))
                    .text(
                            "SAVED BY",
                            info -> info.getLeaderEpoch() == 0 ? "operator" : "epoch " + info.getLeaderEpoch());
            (withValues ? table.text("VALUE", info -> show(info.getValue())) : table)
                    .print(out, reply.getCheckpointsList());
        }

        private static String show(ByteString value) {
            return value.isValidUtf8() && OneLine.is(value.toStringUtf8())
                    ? value.toStringUtf8()
                    : "(Base64) " + Base64.getEncoder().encodeToString(value.toByteArray());
        }
    }

    @Command(name = "set", description = "Replace the checkpoint of a partition. Pause its resource first.")
    static final class Set extends ChangeCommand {
        @Parameters(
                index = "0",
                paramLabel = "RESOURCE/NUMBER",
                converter = PartitionName.Converter.class,
                description = "The partition, as in orders/3.")
        private PartitionName name = new PartitionName("", 0);

        @Parameters(
                index = "1",
                paramLabel = "VALUE",
                description = "The value, stored as UTF-8. A leading @ is part of it, and names no file.")
        private String value = "";

        @Option(names = "--base64", description = "VALUE is the Base64 form of the bytes.")
        private boolean isBase64;

        @Override
        protected CompletionStage<ChangeReply> ask(MusterAdmin admin) {
            return admin.setCheckpoint(SetCheckpointRequest.newBuilder()
                    .setResource(name.resource())
                    .setPartition(name.partition())
                    .setValue(isBase64 ? decoded() : ByteString.copyFromUtf8(value))
                    .setOptions(change.toOptions())
                    .build());
        }

        private ByteString decoded() {
            try {
                return ByteString.copyFrom(Base64.getDecoder().decode(value));
            } catch (IllegalArgumentException e) {
                throw new MusterException(
                        ErrorCode.INVALID_ARGUMENT,
                        "The value is not Base64 (" + e.getMessage() + "); omit --base64 to store it as text.",
                        e);
            }
        }
    }

    @Command(
            name = "clear",
            description = "Remove the checkpoints of a resource or of one partition. Pause the resource first.")
    static final class Clear extends ChangeCommand {
        @Parameters(
                paramLabel = "RESOURCE[/NUMBER]",
                converter = PartitionChoice.Converter.class,
                description = "The resource or the partition, as in orders or orders/3.")
        private PartitionChoice target = PartitionChoice.NONE;

        @Override
        protected CompletionStage<ChangeReply> ask(MusterAdmin admin) {
            ClearCheckpointsRequest.Builder request = ClearCheckpointsRequest.newBuilder()
                    .setResource(target.resource())
                    .setOptions(change.toOptions());
            target.partition().ifPresent(request::setPartition);
            return admin.clearCheckpoints(request.build());
        }
    }
}
