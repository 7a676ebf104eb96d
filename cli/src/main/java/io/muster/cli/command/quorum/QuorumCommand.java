package io.muster.cli.command.quorum;

import io.muster.cli.command.ChangeCommand;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.Listing;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.command.ReasonArgument;
import io.muster.cli.command.storage.RecoverCommand;
import io.muster.cli.output.Facts;
import io.muster.cli.output.Table;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.CancelVoterChangeRequest;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.TransferControllerRequest;
import io.muster.rpc.v1.Voter;
import io.muster.text.OneLine;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code muster quorum}. Field names match those of kafka-metadata-quorum, so existing scripts and habits still work.
 */
@Command(
        description = "Show and change the voters, and show the replication of the metadata log.",
        subcommands = {
            QuorumCommand.Status.class,
            QuorumCommand.Replication.class,
            QuorumCommand.AddVoter.class,
            QuorumCommand.RemoveVoter.class,
            QuorumCommand.ReplaceVoter.class,
            QuorumCommand.CancelChange.class,
            QuorumCommand.Transfer.class,
            RecoverCommand.Inspect.class,
            RecoverCommand.Recover.class
        })
public final class QuorumCommand extends GroupCommand {
    private static CompletionStage<DescribeQuorumReply> describe(MusterAdmin admin) {
        return admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance());
    }

    @Command(
            name = "status",
            description = {
                "Show the leader, the voters, the position of the log, and any settings that differ between nodes.",
                "MetadataOffset counts batches, like every other offset. HighWatermark is the index of the last "
                        + "committed Raft log entry, in the same unit as LogEndOffset in 'quorum replication'."
            })
    static final class Status extends ReadCommand<DescribeQuorumReply> {
        @Override
        protected CompletionStage<DescribeQuorumReply> ask(MusterAdmin admin) {
            return describe(admin);
        }

        @Override
        protected void print(DescribeQuorumReply reply, PrintWriter out) {
            new Facts()
                    .add("ClusterId", reply.getClusterId())
                    .add("LeaderId", reply.getLeaderId())
                    .add("LeaderEpoch", reply.getLeaderEpoch())
                    .add("Generation", reply.getGeneration())
                    .add("FormatLevel", reply.getFormatLevel())
                    .add("MetadataOffset", reply.getMetadataOffset())
                    .add("HighWatermark", reply.getHighWatermark())
                    .add("FailuresLeft", reply.getFailuresLeft())
                    .add("MaxFollowerLag", reply.getMaxFollowerLag())
                    .add("MaxFollowerLagTimeMs", reply.getMaxFollowerLagTimeMs())
                    .add(
                            "CurrentVoters",
                            reply.getCurrentVotersList().stream()
                                    .map(v -> v.getNodeId() + "@" + v.getEndpoint())
                                    .collect(Collectors.joining(",")))
                    .print(out);
            out.println();
            new Replication().print(reply, out);
            if (reply.getDifferencesCount() > 0) {
                out.println();
                reply.getDifferencesList().forEach(sentence -> out.println("Differs: " + OneLine.of(sentence)));
            }
        }
    }

    @Command(name = "replication", description = "Show how far each voter has replicated the log.")
    static final class Replication extends ReadCommand<DescribeQuorumReply> implements Listing {
        @Override
        protected CompletionStage<DescribeQuorumReply> ask(MusterAdmin admin) {
            return describe(admin);
        }

        @Override
        protected void print(DescribeQuorumReply reply, PrintWriter out) {
            new Table<Voter>()
                    .number("NodeId", Voter::getNodeId)
                    .text("DirectoryId", Voter::getDirectoryId)
                    .number("LogEndOffset", Voter::getLogEndOffset)
                    .number("Lag", Voter::getLag)
                    .number("LastCaughtUpMs", Voter::getLastCaughtUpMs)
                    .text("Status", voter -> voter.getStatus().name().toLowerCase(Locale.ROOT))
                    .text("Endpoint", Voter::getEndpoint)
                    .print(out, reply.getCurrentVotersList());
        }
    }

    /** Changes who votes. */
    abstract static class ChangeVoters extends ChangeCommand {
        @Mixin
        private ReasonArgument reason = new ReasonArgument();

        @Override
        protected final CompletionStage<ChangeReply> ask(MusterAdmin admin) {
            ChangeVotersRequest.Builder request =
                    ChangeVotersRequest.newBuilder().setReason(reason.text()).setOptions(change.toOptions());
            fill(request);
            return admin.changeVoters(request.build());
        }

        abstract void fill(ChangeVotersRequest.Builder request);
    }

    /** How a node is reached that is no broker. */
    static final class ListenerOption {
        @Option(
                names = "--listener",
                paramLabel = "HOST:PORT",
                defaultValue = "",
                description = "The gRPC listener of the new voter. Required only if it is not a broker.")
        private String listener = "";
    }

    @Command(
            name = "add-voter",
            description = {
                "Add a voter. The node must run with the controller role. Its controller.quorum.voters must include it, or be unset.",
                "It counts towards the quorum once it has caught up. If the node is already a voter and has lost its disk,"
                        + " the new directory replaces the old one."
            })
    static final class AddVoter extends ChangeVoters {
        @Parameters(paramLabel = "NODE", description = "The node id of the new voter.")
        private int node;

        @Mixin
        private ListenerOption at = new ListenerOption();

        @Override
        protected void fill(ChangeVotersRequest.Builder request) {
            request.setAdd(node).setListener(at.listener);
        }
    }

    @Command(
            name = "remove-voter",
            description = {
                "Remove a voter. Rejected if the remaining voters would have no quorum.",
                "The node exits. To keep it as a broker, start it with process.roles=broker."
            })
    static final class RemoveVoter extends ChangeVoters {
        @Parameters(paramLabel = "NODE", description = "The node id of the voter.")
        private int node;

        @Override
        protected void fill(ChangeVotersRequest.Builder request) {
            request.setRemove(node);
        }
    }

    @Command(name = "replace-voter", description = "Replace one voter with another in one step.")
    static final class ReplaceVoter extends ChangeVoters {
        @Parameters(index = "0", paramLabel = "OLD", description = "The node id of the voter to remove.")
        private int old;

        @Parameters(index = "1", paramLabel = "NEW", description = "The node id of the new voter.")
        private int next;

        @Mixin
        private ListenerOption at = new ListenerOption();

        @Override
        protected void fill(ChangeVotersRequest.Builder request) {
            request.setRemove(old).setAdd(next).setListener(at.listener);
        }
    }

    @Command(
            name = "cancel-change",
            description = {
                "Cancel a stalled voter change, for example when the new voter does not catch up.",
                "The controller steps down, and the voters elect a new one."
            })
    static final class CancelChange extends ChangeCommand {
        @Override
        protected CompletionStage<ChangeReply> ask(MusterAdmin admin) {
            return admin.cancelVoterChange(CancelVoterChangeRequest.newBuilder()
                    .setOptions(change.toOptions())
                    .build());
        }
    }

    @Command(
            name = "transfer",
            description = "Transfer the quorum leadership, and with it the controller role, to another voter.")
    static final class Transfer extends ChangeCommand {
        @Parameters(
                paramLabel = "NODE",
                arity = "0..1",
                description = "The node id of the new leader. Default: the most up-to-date voter.")
        private @Nullable Integer node;

        @Override
        protected CompletionStage<ChangeReply> ask(MusterAdmin admin) {
            TransferControllerRequest.Builder request =
                    TransferControllerRequest.newBuilder().setOptions(change.toOptions());
            return admin.transferController((node == null ? request : request.setTo(node)).build());
        }
    }
}
