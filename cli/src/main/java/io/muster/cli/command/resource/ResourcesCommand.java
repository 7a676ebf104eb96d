package io.muster.cli.command.resource;

import io.muster.cli.command.ChangeArguments;
import io.muster.cli.command.ClusterCommand;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.Labels;
import io.muster.cli.command.Listing;
import io.muster.cli.command.PartitionPrinter;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.output.Facts;
import io.muster.cli.output.Table;
import io.muster.client.MusterAdmin;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.ProofOfDeath;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DescribeResourceReply;
import io.muster.rpc.v1.DescribeResourceRequest;
import io.muster.rpc.v1.ListResourcesReply;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.rpc.v1.ServiceCounts;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster resources}. */
@Command(
        description = "Create, list, inspect and delete resources (named sets of partitions).",
        subcommands = {
            ResourcesCommand.Create.class,
            AlterResourceCommand.class,
            GrowResourceCommand.class,
            PauseResourceCommand.Pause.class,
            PauseResourceCommand.Resume.class,
            ResourcesCommand.ListAll.class,
            ResourcesCommand.Describe.class,
            DeleteResourceCommand.class
        })
public final class ResourcesCommand extends GroupCommand {
    /** Whether replicas hold durable state, as typed. */
    public enum State {
        none(StateKind.STATE_NONE),
        durable(StateKind.STATE_DURABLE),
        replicated(StateKind.STATE_DURABLE);

        private final StateKind kind;

        State(StateKind kind) {
            this.kind = kind;
        }
    }

    /** The ownership mode, as typed. */
    public enum Ownership {
        leased(OwnershipMode.LEASED),
        fenced(OwnershipMode.TOKEN_FENCED);

        private final OwnershipMode mode;

        Ownership(OwnershipMode mode) {
            this.mode = mode;
        }
    }

    /** Whether proof of death is accepted, as typed. */
    enum Proof {
        cluster(ProofOfDeath.PROOF_OF_DEATH_UNSPECIFIED),
        always(ProofOfDeath.PROOF_OF_DEATH_ALWAYS),
        never(ProofOfDeath.PROOF_OF_DEATH_NEVER);

        static final String LABEL = "cluster|always|never";
        static final String HELP =
                "Whether a partition moves at once when its owner is proved dead, instead of waiting for"
                        + " the lease. cluster: only if its ownership is fenced. always: also if it is leased; a transparent proxy between"
                        + " nodes can then cause two owners.";

        final ProofOfDeath proof;

        Proof(ProofOfDeath proof) {
            this.proof = proof;
        }
    }

    private static String proof(ResourceInfo resource) {
        return Labels.show(resource.getProofOfDeath());
    }

    private static String state(ResourceInfo resource) {
        return resource.getFailures().getReplicated() ? State.replicated.name() : Labels.show(resource.getStateKind());
    }

    private static String ownership(ResourceInfo resource) {
        return Labels.show(resource.getOwnership());
    }

    private static String observed(ResourceInfo resource, ToIntFunction<ServiceCounts> count) {
        return Integer.toString(count.applyAsInt(resource.getObserved()));
    }

    public static String count(int n, String what) {
        return n + " " + what + (n == 1 ? "" : "s");
    }

    @Command(name = "create", description = "Create a resource; the controller places its partitions.")
    static final class Create extends ClusterCommand<CreateResourceReply> {
        @Parameters(paramLabel = "NAME", description = "The name: 1 to 249 characters of [a-zA-Z0-9._-].")
        private String name = "";

        @Option(names = "--partitions", paramLabel = "P", required = true, description = "Number of partitions.")
        private int partitions;

        @Option(
                names = "--replicas",
                paramLabel = "R",
                required = true,
                description = "Replicas of each partition: one leads, the others are on standby.")
        private int replicas;

        @Option(
                names = "--state",
                paramLabel = "none|durable|replicated",
                defaultValue = "none",
                description = "none: the work has no state, and any eligible broker may take over. durable: replicas "
                        + "hold state, and only a ready replica may lead. replicated: durable, and each leader "
                        + "keeps the ready set of its partition. Default: ${DEFAULT-VALUE}.")
        private State state = State.none;

        @Option(
                names = "--ownership",
                paramLabel = "leased|fenced",
                defaultValue = "leased",
                description =
                        "leased: a partition gets a new owner only when the old one can no longer act. fenced: the application's "
                                + "storage checks the leader epoch, so a new owner need not wait for the old lease to expire. Default: "
                                + "${DEFAULT-VALUE}.")
        private Ownership ownership = Ownership.leased;

        @Option(
                names = "--proof-of-death",
                paramLabel = Proof.LABEL,
                defaultValue = "cluster",
                description = Proof.HELP + " Default: ${DEFAULT-VALUE}.")
        private Proof proof = Proof.cluster;

        @Option(
                names = "--tags",
                paramLabel = "KEY=VALUE",
                split = ",",
                description = "Place replicas only on brokers with these tags.")
        private Map<String, String> tags = new LinkedHashMap<>();

        @Option(
                names = "--property",
                paramLabel = "NAME=VALUE",
                description = "An application-defined property; may be repeated.")
        private Map<String, String> properties = new LinkedHashMap<>();

        @Option(
                names = "--weight",
                paramLabel = "W",
                defaultValue = "100",
                description =
                        "Weight of each partition relative to those of other resources, in hundredths. Default: ${DEFAULT-VALUE}.")
        private int weight;

        @Option(
                names = "--colocate-with",
                paramLabel = "OTHER",
                description =
                        "Co-locate each partition with the same-numbered partition of the resource OTHER: same brokers, same "
                                + "leader.")
        private String colocateWith = "";

        @Option(
                names = "--apart-from",
                paramLabel = "OTHER",
                description =
                        "Keep each partition off the brokers of the same-numbered partition of the resource OTHER, if there are "
                                + "enough brokers.")
        private String apartFrom = "";

        @Mixin
        private FailureArguments failures = new FailureArguments();

        @Mixin
        private ChangeArguments change = new ChangeArguments();

        @Override
        protected CompletionStage<CreateResourceReply> ask(MusterAdmin admin) {
            CreateResourceRequest.Builder request = CreateResourceRequest.newBuilder()
                    .setName(name)
                    .setPartitions(partitions)
                    .setReplicas(replicas)
                    .setStateKind(state.kind)
                    .setOwnership(ownership.mode)
                    .setProofOfDeath(proof.proof)
                    .setWeight(weight)
                    .setColocateWith(colocateWith)
                    .setApartFrom(apartFrom)
                    .putAllRequiredTags(tags)
                    .putAllProperties(properties);
            failures.policy().ifPresent(request::setFailures);
            if (state == State.replicated) {
                request.getFailuresBuilder().setReplicated(true);
            }
            return admin.createResource(request.setOptions(change.toOptions()).build());
        }

        @Override
        protected void print(CreateResourceReply reply, PrintWriter out) {
            ResourceInfo r = reply.getResource();
            out.println((reply.getOffset() < 0 ? "Would create " : "Created ") + r.getName() + " with "
                    + count(r.getPartitions(), "partition") + " of " + count(r.getReplicas(), "replica")
                    + (reply.getOffset() < 0 ? "." : " at offset " + reply.getOffset() + "."));
        }
    }

    @Command(name = "list", description = "List all resources.")
    static final class ListAll extends ReadCommand<ListResourcesReply> implements Listing {
        @Override
        protected CompletionStage<ListResourcesReply> ask(MusterAdmin admin) {
            return admin.listResources(ListResourcesRequest.getDefaultInstance());
        }

        @Override
        protected void print(ListResourcesReply reply, PrintWriter out) {
            new Table<ResourceInfo>()
                    .text("NAME", ResourceInfo::getName)
                    .number("PARTITIONS", ResourceInfo::getPartitions)
                    .number("REPLICAS", ResourceInfo::getReplicas)
                    .number("LEADERLESS", ResourceInfo::getLeaderless)
                    .number("UNDER-REPLICATED", ResourceInfo::getUnderReplicated)
                    .number("UNSERVED", r -> observed(r, ServiceCounts::getUnserved))
                    .number("UNKNOWN", r -> observed(r, ServiceCounts::getUnknown))
                    .wide("FAILING", r -> observed(r, ServiceCounts::getFailing))
                    .wide("STUCK", r -> observed(r, ServiceCounts::getStuck))
                    .text("STATE", ResourcesCommand::state)
                    .text("OWNERSHIP", ResourcesCommand::ownership)
                    .text("PROOF-OF-DEATH", ResourcesCommand::proof)
                    .print(out, reply.getResourcesList());
            reply.getResourcesList().stream()
                    .filter(ResourceInfo::hasPlannedPartitions)
                    .forEach(r -> out.println(underWay(r)));
            reply.getResourcesList().stream()
                    .filter(ResourceInfo::getPaused)
                    .forEach(r -> out.println(
                            r.getName() + " is paused; 'muster resources resume " + r.getName() + "' resumes it."));
        }
    }

    /** How far a resource is that is being created or deleted. */
    private static String underWay(ResourceInfo resource) {
        return resource.getPlannedPartitions() == 0
                ? resource.getName() + " is being deleted; " + count(resource.getPartitions(), "partition") + " left."
                : resource.getName() + " is being created; " + resource.getPartitions() + " of "
                        + resource.getPlannedPartitions() + " partitions exist.";
    }

    @Command(name = "describe", description = "Show one resource and its partitions.")
    static final class Describe extends ReadCommand<DescribeResourceReply> {
        @Parameters(paramLabel = "NAME", description = "The resource.")
        private String name = "";

        @Override
        protected CompletionStage<DescribeResourceReply> ask(MusterAdmin admin) {
            return admin.describeResource(
                    DescribeResourceRequest.newBuilder().setName(name).build());
        }

        @Override
        protected void print(DescribeResourceReply reply, PrintWriter out) {
            ResourceInfo r = reply.getResource();
            Facts facts = new Facts()
                    .add("Name", r.getName())
                    .add("ResourceId", r.getResourceId())
                    .add("Partitions", r.getPartitions())
                    .add("Replicas", r.getReplicas())
                    .add("Served", observed(r, ServiceCounts::getServed))
                    .add("Unserved", observed(r, ServiceCounts::getUnserved))
                    .add("Unknown", observed(r, ServiceCounts::getUnknown))
                    .add("Failing", observed(r, ServiceCounts::getFailing))
                    .add("Stuck", observed(r, ServiceCounts::getStuck))
                    .add("FailingJobs", observed(r, ServiceCounts::getFailingJobs))
                    .add("Leaderless", r.getLeaderless())
                    .add("UnderReplicated", r.getUnderReplicated())
                    .add("State", state(r))
                    .add("Ownership", ownership(r))
                    .add("ProofOfDeath", proof(r))
                    .add("Weight", r.getWeight())
                    .add("Paused", r.getPaused() ? "yes" : "no")
                    .add("ColocatedWith", r.getColocatedWith())
                    .add("ApartFrom", r.getApartFrom())
                    .add("RequiredTags", Labels.show(new TreeMap<>(r.getRequiredTagsMap())))
                    .add("Properties", Labels.show(new TreeMap<>(r.getPropertiesMap())));
            if (r.getDormant()) {
                facts.add("Dormant", "yes");
            }
            if (r.getCandidatesCount() > 0) {
                facts.add(
                        "Candidates",
                        r.getCandidatesList().stream()
                                .map(id -> id + (r.hasElected() && id == r.getElected() ? " (owner)" : ""))
                                .collect(Collectors.joining(", ")));
            }
            FailureArguments.show(r, facts);
            if (r.getFailures().getReplicated()) {
                facts.add("BelowMinReady", r.getBelowMinReady());
            }
            facts.print(out);
            out.println();
            PartitionPrinter.print(reply.getPartitionsList(), out);
            if (r.hasPlannedPartitions()) {
                out.println(underWay(r));
            }
        }
    }
}
