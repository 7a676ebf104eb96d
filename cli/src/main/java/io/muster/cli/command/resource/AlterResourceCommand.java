package io.muster.cli.command.resource;

import io.muster.cli.command.ChangeArguments;
import io.muster.cli.command.ClusterCommand;
import io.muster.cli.command.resource.ResourcesCommand.Proof;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.Supposition;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster resources alter}. */
@Command(
        name = "alter",
        description = {
            "Change a resource. Omitted options keep their values.",
            "Adding partitions moves no existing one. Replicas are added, removed and "
                    + "moved gradually, within the balancing limits; 'muster resources describe' shows the progress."
        })
public final class AlterResourceCommand extends ClusterCommand<CreateResourceReply> {
    @Parameters(paramLabel = "NAME", description = "The resource.")
    private String name = "";

    @Option(
            names = "--partitions",
            paramLabel = "P",
            description =
                    "New number of partitions; it cannot decrease. Needs --accept-remap, unless the resource is stateless, leased and paused. "
                            + "Cannot be combined with other changes.")
    private @Nullable Integer partitions;

    @Option(
            names = "--accept-remap",
            description =
                    "Add partitions at once, although existing keys then map to other partitions: a key may have two owners, and its data does not move. "
                            + "'muster resources grow' is the safe way.")
    private boolean acceptsRemap;

    @Option(names = "--replicas", paramLabel = "R", description = "New number of replicas per partition.")
    private @Nullable Integer replicas;

    /** Other tags, or none. */
    private static final class Tags {
        @Option(
                names = "--tags",
                paramLabel = "KEY=VALUE",
                split = ",",
                description = "Place replicas only on brokers with these tags; they replace the current ones.")
        private Map<String, String> wanted = new LinkedHashMap<>();

        @Option(names = "--no-tags", description = "Place replicas on any broker.")
        private boolean none;
    }

    @ArgGroup
    private @Nullable Tags tags;

    @Option(
            names = "--property",
            paramLabel = "NAME=VALUE",
            description = "Set an application property; may be repeated.")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Option(names = "--remove-property", paramLabel = "NAME", description = "Remove a property; may be repeated.")
    private List<String> removedProperties = new ArrayList<>();

    @Option(
            names = "--weight",
            paramLabel = "W",
            description = "Weight of each partition relative to those of other resources, in hundredths.")
    private @Nullable Integer weight;

    @Option(names = "--proof-of-death", paramLabel = Proof.LABEL, description = Proof.HELP)
    private @Nullable Proof proof;

    /** Another resource to go with, or none. */
    private static final class Colocation {
        @Option(
                names = "--colocate-with",
                paramLabel = "OTHER",
                description =
                        "Co-locate each partition with the same-numbered partition of OTHER: same brokers, same leader.")
        private String other = "";

        @Option(names = "--no-colocation", description = "Remove the co-location rule.")
        private boolean none;
    }

    @ArgGroup
    private @Nullable Colocation colocation;

    /** Another resource to avoid, or none. */
    private static final class Separation {
        @Option(
                names = "--apart-from",
                paramLabel = "OTHER",
                description =
                        "Keep each partition off the brokers of the same-numbered partition of OTHER, if there are enough brokers.")
        private String other = "";

        @Option(names = "--no-separation", description = "Remove the anti-affinity rule.")
        private boolean none;
    }

    @ArgGroup
    private @Nullable Separation separation;

    @Mixin
    private FailureArguments failures = new FailureArguments();

    @Mixin
    private ChangeArguments change = new ChangeArguments();

    private AlterResourceRequest request() {
        AlterResourceRequest.Builder request =
                AlterResourceRequest.newBuilder().setName(name).setOptions(change.toOptions());
        if (partitions != null) {
            request.setPartitions(partitions).setAcceptRemap(acceptsRemap);
        }
        if (replicas != null) {
            request.setReplicas(replicas);
        }
        if (tags != null) {
            request.setRequiredTags(AlterResourceRequest.Tags.newBuilder().putAllTags(tags.wanted));
        }
        request.putAllProperties(properties).addAllRemovedProperties(removedProperties);
        if (weight != null) {
            request.setWeight(weight);
        }
        if (proof != null) {
            request.setProofOfDeath(proof.proof);
        }
        failures.policy().ifPresent(request::setFailures);
        if (colocation != null) {
            request.setColocateWith(colocation.other);
        }
        if (separation != null) {
            request.setApartFrom(separation.other);
        }
        return request.build();
    }

    @Override
    protected Optional<Supposition> supposed() {
        return change.isDryRun()
                ? Optional.of(Supposition.newBuilder().setAlteration(request()).build())
                : Optional.empty();
    }

    @Override
    protected CompletionStage<CreateResourceReply> ask(MusterAdmin admin) {
        return admin.alterResource(request());
    }

    @Override
    protected void print(CreateResourceReply reply, PrintWriter out) {
        out.println(sentence(reply));
    }

    /** What was changed. */
    public static String sentence(CreateResourceReply reply) {
        return reply.getMessage().isEmpty()
                ? reply.getResource().getName() + " has "
                        + ResourcesCommand.count(reply.getResource().getPartitions(), "partition") + "."
                : reply.getMessage() + ".";
    }
}
