package io.muster.cli.command.resource;

import io.muster.cli.command.ChangeCommand;
import io.muster.cli.command.PartitionName;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ElectLeaderRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster partitions elect}. */
@Command(
        name = "elect",
        description = {
            "Transfer the leadership of a partition to its preferred replica now.",
            "With --unclean, choose the copy that durable partitions continue from, when no running broker is known"
                    + " to have their data: after the loss of their last ready replica, a restore or a recovery."
        })
final class ElectCommand extends ChangeCommand {
    @Parameters(
            paramLabel = "RESOURCE/NUMBER",
            arity = "0..*",
            converter = PartitionName.Converter.class,
            description = "The partition, as in orders/3. With --unclean, any number of partitions of one resource.")
    private List<PartitionName> names = List.of();

    @Option(
            names = "--resource",
            paramLabel = "NAME",
            description = "With --unclean: all partitions of this resource that need it; with --to, those that have a"
                    + " replica on that broker.")
    private @Nullable String resource;

    @Option(
            names = "--unclean",
            description =
                    "Elect a broker that is not known to have the data of a durable partition. Data that only other brokers "
                            + "have is lost.")
    private boolean unclean;

    @Option(
            names = "--to",
            paramLabel = "ID",
            description =
                    "With --unclean: the broker whose copy is used. Default: the controller chooses; for a replicated resource, the one with the highest epoch and position. --dry-run lists them.")
    private @Nullable Integer to;

    @Override
    protected CompletionStage<ChangeReply> ask(MusterAdmin admin) {
        ElectLeaderRequest.Builder request = partitions().setUnclean(unclean).setOptions(change.toOptions());
        return admin.electLeader((to == null ? request : request.setTo(to)).build());
    }

    private ElectLeaderRequest.Builder partitions() {
        ElectLeaderRequest.Builder request = ElectLeaderRequest.newBuilder();
        if (resource != null && names.isEmpty()) {
            return request.setResource(resource).setAllPartitions(true);
        }
        if (resource != null
                || names.stream().map(PartitionName::resource).distinct().count() != 1) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Name partitions of one resource, as in orders/3 orders/4, or else a whole resource with"
                            + " --resource.");
        }
        request.setResource(names.get(0).resource());
        return names.size() == 1
                ? request.setPartition(names.get(0).partition())
                : request.addAllPartitions(
                        names.stream().map(PartitionName::partition).toList());
    }
}
