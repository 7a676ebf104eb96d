package io.muster.cli.command.broker;

import io.muster.cli.command.ReasonArgument;
import io.muster.client.MusterAdmin;
import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.SetBrokerTraitsRequest;
import io.muster.rpc.v1.Supposition;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code muster brokers set}. */
@Command(
        name = "set",
        description =
                "Override the configured capacity, rack or tags of brokers, without a restart. Partitions are rebalanced "
                        + "as required.")
final class SetTraitsCommand extends BrokerChangeCommand {
    @Option(names = "--capacity", paramLabel = "N", description = "Its relative capacity; 100 is one share.")
    private @Nullable Integer capacity;

    @Option(names = "--rack", paramLabel = "NAME", description = "Its failure domain.")
    private @Nullable String rack;

    @Option(
            names = "--tags",
            paramLabel = "KEY=VALUE",
            split = ",",
            description = "Its tags; they replace the current ones.")
    private @Nullable Map<String, String> tags;

    @Option(names = "--reset", description = "Remove earlier overrides and use the configured values.")
    private boolean reset;

    @Mixin
    private ReasonArgument reason = new ReasonArgument();

    private SetBrokerTraitsRequest request(int id, ChangeOptions options) {
        BrokerTraitsRecord.Builder traits = BrokerTraitsRecord.newBuilder().setBrokerId(id);
        if (capacity != null) {
            traits.setCapacity(capacity);
        }
        if (rack != null) {
            traits.setRack(rack);
        }
        if (tags != null) {
            traits.setTags(BrokerTraitsRecord.Tags.newBuilder().putAllTags(tags));
        }
        return SetBrokerTraitsRequest.newBuilder()
                .setTraits(traits)
                .setReset(reset)
                .setReason(reason.text())
                .setOptions(options)
                .build();
    }

    @Override
    Optional<Supposition> supposition(int id) {
        return Optional.of(Supposition.newBuilder()
                .setTraits(request(id, change.toOptions()))
                .build());
    }

    @Override
    CompletionStage<ChangeReply> send(MusterAdmin admin, int id, ChangeOptions options) {
        return admin.setBrokerTraits(request(id, options));
    }
}
