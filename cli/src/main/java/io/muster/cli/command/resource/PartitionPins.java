package io.muster.cli.command.resource;

import io.muster.cli.command.ChangeCommand;
import io.muster.cli.command.PartitionName;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ReassignPartitionRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code muster partitions} for placement by hand. */
final class PartitionPins {
    private PartitionPins() {}

    /** Names the brokers of a partition, or none. */
    abstract static class Change extends ChangeCommand {
        @Parameters(
                paramLabel = "RESOURCE/NUMBER",
                converter = PartitionName.Converter.class,
                description = "The partition, as in orders/3.")
        private PartitionName name = new PartitionName("", 0);

        abstract List<Integer> replicas();

        @Override
        protected CompletionStage<ChangeReply> ask(MusterAdmin admin) {
            return admin.reassignPartition(ReassignPartitionRequest.newBuilder()
                    .setResource(name.resource())
                    .setPartition(name.partition())
                    .addAllReplicas(replicas())
                    .setOptions(change.toOptions())
                    .build());
        }
    }

    @Command(
            name = "reassign",
            description =
                    "Pin a partition to these brokers. New replicas become ready before old ones are removed. The partition "
                            + "moves only if one of the brokers is lost, stopped or drained, and returns afterwards.")
    static final class Reassign extends Change {
        @Option(
                names = "--replicas",
                paramLabel = "ID",
                split = ",",
                required = true,
                description = "One broker per replica; the first is the preferred leader.")
        private List<Integer> replicas = List.of();

        @Override
        protected List<Integer> replicas() {
            return replicas;
        }
    }

    @Command(name = "unpin", description = "Unpin a partition, so that it can move again.")
    static final class Unpin extends Change {
        @Override
        protected List<Integer> replicas() {
            return List.of();
        }
    }
}
