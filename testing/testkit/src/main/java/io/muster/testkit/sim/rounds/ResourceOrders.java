package io.muster.testkit.sim.rounds;

import io.muster.controller.decide.MetadataQuota;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.ProofOfDeath;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.broker.Singleton;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimSettings;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.work.SimFeature;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** What a simulated operator does with resources. Not thread-safe. */
public final class ResourceOrders {
    private static final int MAX_RESOURCES = 6;
    private static final int PARTITIONS_MAX = 24;
    /** Each replicated partition costs several messages a second. */
    private static final int REPLICATED_PARTITIONS_MAX = 4;

    private static final long PAUSE_MAX_NS = 20_000_000_000L;
    private static final long OVER_QUOTA_MAX_NS = 5_000_000_000L;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final OperatorRequests requests;

    ResourceOrders(SimCluster cluster, SplittableRandom random, OperatorRequests requests) {
        this.cluster = cluster;
        this.random = random;
        this.requests = requests;
    }

    void create(MetadataImage image) {
        boolean hasRoom =
                image.resourceCount() < MAX_RESOURCES + (has(SimFeature.ELECTIONS) ? SimSettings.ELECTIONS.size() : 0);
        if (has(SimFeature.AFFINITY) && hasRoom && random.nextInt(4) == 0 && image.resourceCount() > 0) {
            createBeside(any(image));
        } else if (hasRoom) {
            create(
                    "res-" + random.nextInt(12),
                    1 + random.nextInt(PARTITIONS_MAX),
                    1 + random.nextInt(3),
                    random.nextInt(20) == 0);
        }
    }

    private boolean has(SimFeature feature) {
        return cluster.features().has(feature);
    }

    /** Creates the replicated resource, if it is enabled and missing. */
    public void ensureReplicated(MetadataImage image) {
        if (has(SimFeature.REPLICATED) && image.resource("log").isEmpty()) {
            int replicas = Math.min(cluster.shape().brokers(), random.nextInt(4) == 0 ? 2 : 3);
            CreateResourceRequest.Builder log = request(
                    "log",
                    1 + random.nextInt(REPLICATED_PARTITIONS_MAX),
                    replicas,
                    StateKind.STATE_DURABLE,
                    OwnershipMode.LEASED);
            log.getFailuresBuilder().setReplicated(true).setMinReady(random.nextInt(4) == 0 ? 1 : 2);
            create(log, false);
        }
    }

    /** Declares the missing optional singletons whose code a broker has, as its member would. */
    public void ensureJobs(MetadataImage image) {
        for (String job : SimSettings.JOBS) {
            if (image.resource(job).isEmpty()
                    && image.brokerStream().anyMatch(broker -> broker.carries(CodeTags.of(job)))) {
                ask(Singleton.DECLARED.request(job).toBuilder(), false);
            }
        }
    }

    /** Gives a new resource some of the enabled features. */
    private void addFeatures(CreateResourceRequest.Builder resource) {
        boolean isDurable = resource.getStateKind() == StateKind.STATE_DURABLE;
        if (has(SimFeature.TAGS) && random.nextInt(3) == 0) {
            resource.putAllRequiredTags(SimSettings.TAGS);
        }
        if (has(SimFeature.UNCLEAN_POLICY) && isDurable && random.nextBoolean()) {
            resource.getFailuresBuilder().setUncleanElection(true);
        }
        if (has(SimFeature.SERVED_WITHOUT_QUORUM)
                && (!isDurable || resource.getFailures().getReplicated())
                && random.nextBoolean()) {
            resource.setOwnership(OwnershipMode.TOKEN_FENCED)
                    .getFailuresBuilder()
                    .setServeWithoutQuorum(true);
        }
        if (has(SimFeature.TRUSTED_PROOF_OF_DEATH) && random.nextInt(4) > 0) {
            resource.setProofOfDeath(ProofOfDeath.PROOF_OF_DEATH_ALWAYS);
        }
    }

    /** One that is co-located with another one. */
    private void createBeside(Resource other) {
        create(
                CreateResourceRequest.newBuilder()
                        .setName("beside-" + random.nextInt(6))
                        .setPartitions(1 + random.nextInt(other.partitions()))
                        .setReplicas(1 + random.nextInt(other.replicationFactor()))
                        .setStateKind(random.nextBoolean() ? StateKind.STATE_DURABLE : StateKind.STATE_NONE)
                        .setColocateWith(other.name()),
                false);
    }

    /** Not for an image without resources. */
    Resource any(MetadataImage image) {
        List<Resource> all = new ArrayList<>();
        image.resources().forEach(all::add);
        return all.get(random.nextInt(all.size()));
    }

    public void create(SimSetup.Work work) {
        create(
                request(work.name(), work.partitions(), work.replicas(), work.state(), work.ownership())
                        .setFailures(work.failures()),
                false);
    }

    public void create(String name, int partitions, int replicas, boolean dryRun) {
        StateKind state = random.nextInt(3) == 0 ? StateKind.STATE_DURABLE : StateKind.STATE_NONE;
        OwnershipMode ownership = random.nextInt(5) == 0 ? OwnershipMode.TOKEN_FENCED : OwnershipMode.LEASED;
        create(name, partitions, replicas, state, ownership, dryRun);
    }

    private void create(
            String name, int partitions, int replicas, StateKind state, OwnershipMode ownership, boolean dryRun) {
        create(request(name, partitions, replicas, state, ownership), dryRun);
    }

    private static CreateResourceRequest.Builder request(
            String name, int partitions, int replicas, StateKind state, OwnershipMode ownership) {
        return CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .setStateKind(state)
                .setOwnership(ownership);
    }

    private void create(CreateResourceRequest.Builder resource, boolean dryRun) {
        addFeatures(resource);
        ask(resource, dryRun);
    }

    private void ask(CreateResourceRequest.Builder resource, boolean dryRun) {
        CreateResourceRequest request =
                resource.setOptions(requests.options().setDryRun(dryRun)).build();
        requests.ask(
                new CreateResource(request),
                request.getOptions(),
                CreateResourceReply.class,
                CreateResourceReply::getOffset);
    }

    void delete(MetadataImage image) {
        if (image.resourceCount() > 2) {
            delete(any(image));
        }
    }

    /** Deletes a resource, and at once creates one with the same name. */
    void recreate(MetadataImage image) {
        if (image.resourceCount() > 0) {
            Resource old = any(image);
            delete(old);
            CreateResourceRequest.Builder again =
                    request(old.name(), old.partitions(), old.replicationFactor(), old.stateKind(), old.ownership());
            if (old.isReplicated()) {
                again.getFailuresBuilder().setReplicated(true);
            }
            create(again, false);
        }
    }

    private void delete(Resource resource) {
        DeleteResourceRequest request = DeleteResourceRequest.newBuilder()
                .setName(resource.name())
                .setOptions(requests.options())
                .build();
        requests.ask(new DeleteResource(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
    }

    /** Up to the size of new ones: the pieces of decisions are small here, and a large resource would take many. */
    void grow(MetadataImage image) {
        List<Resource> all = new ArrayList<>();
        image.resources().forEach(resource -> {
            if (resource.partitions() < partitionsMax(resource)) {
                all.add(resource);
            }
        });
        if (!all.isEmpty()) {
            Resource resource = all.get(random.nextInt(all.size()));
            AlterResourceRequest.Builder growth = AlterResourceRequest.newBuilder()
                    .setName(resource.name())
                    .setPartitions(Math.min(partitionsMax(resource), resource.partitions() + random.nextInt(10)));
            boolean maySkipConsent = !resource.isDurable() && resource.ownership() != OwnershipMode.TOKEN_FENCED;
            if (!maySkipConsent || random.nextInt(3) == 0) {
                cluster.invariants().actions().consented(resource.name(), growth.getPartitions());
                growth.setAcceptRemap(true);
            } else if (random.nextInt(4) > 0) { // otherwise it is refused
                pause(resource.name());
            }
            ask(growth, requests.options());
        }
    }

    private static int partitionsMax(Resource resource) {
        return resource.isReplicated() ? REPLICATED_PARTITIONS_MAX : PARTITIONS_MAX;
    }

    void setReplicas(MetadataImage image) {
        if (image.resourceCount() > 0) {
            Resource resource = any(image);
            setReplicas(resource, 1 + random.nextInt(3), resource.isReplicated() && random.nextBoolean());
        }
    }

    /** @param requiresAll also sets the minimum of ready replicas to that number */
    public void setReplicas(Resource resource, int replicas, boolean requiresAll) {
        AlterResourceRequest.Builder request =
                AlterResourceRequest.newBuilder().setName(resource.name()).setReplicas(replicas);
        if (requiresAll) {
            request.getFailuresBuilder().setMinReady(replicas);
        }
        ask(request, requests.options());
    }

    /** Pauses a resource for a while; one with a parked partition, if there is any. */
    void pause(MetadataImage image) {
        if (image.resourceCount() > 0) {
            pause(Runbook.parked(image)
                    .findFirst()
                    .map(PartitionState::resource)
                    .orElseGet(() -> any(image))
                    .name());
        }
    }

    private void pause(String name) {
        ask(AlterResourceRequest.newBuilder().setName(name).setPaused(true), requests.options());
        cluster.queue()
                .after(
                        random.nextLong(PAUSE_MAX_NS),
                        () -> ask(
                                AlterResourceRequest.newBuilder().setName(name).setPaused(false), requests.options()));
    }

    /** Another number of replicas, another weight or property, a pause, or another resource to go with or to avoid. */
    void alter(MetadataImage image) {
        if (image.resourceCount() > 0) {
            Resource altered = any(image);
            AlterResourceRequest.Builder request =
                    AlterResourceRequest.newBuilder().setName(altered.name());
            switch (random.nextInt(13)) {
                case 0 -> request.setPaused(true);
                case 1 -> request.setPaused(false);
                case 2 -> request.setWeight(1 + random.nextInt(500));
                case 3 -> request.setColocateWith("").setApartFrom("");
                case 4 -> request.setColocateWith(any(image).name()).setApartFrom("");
                case 5 -> request.setApartFrom(any(image).name()).setColocateWith("");
                case 6 ->
                    request.setFailures(FailurePolicy.newBuilder()
                            .setReplacementDelayMs(random.nextInt(3) == 0 ? -1 : 1000 * random.nextInt(60)));
                case 7 ->
                    request.setFailures(
                            altered.isReplicated()
                                    ? FailurePolicy.newBuilder()
                                            .setMinReady(1 + random.nextInt(altered.replicationFactor()))
                                    : FailurePolicy.newBuilder().setUncleanElection(random.nextBoolean()));
                case 8 -> request.setFailures(timeouts());
                // The simulated copies of durable partitions do not check tokens.
                case 9 ->
                    request.setFailures(FailurePolicy.newBuilder()
                            .setServeWithoutQuorum(
                                    (altered.stateKind() == StateKind.STATE_NONE || altered.servesWithoutQuorum())
                                            && random.nextInt(4) > 0));
                case 10 -> request.putProperties("config", "v" + random.nextInt(100));
                default -> request.setReplicas(1 + random.nextInt(3));
            }
            ask(request, requests.options());
        }
    }

    /** Except those that the {@link Runbook} resumes. */
    void resumeAll(MetadataImage image) {
        for (Resource resource : image.resources()) {
            if (resource.isPaused() && !Runbook.awaitsConfirmation(image, resource)) {
                ask(
                        AlterResourceRequest.newBuilder()
                                .setName(resource.name())
                                .setPaused(false),
                        requests.options().setDryRun(false));
            }
        }
    }

    private void ask(AlterResourceRequest.Builder change, ChangeOptions.Builder options) {
        AlterResourceRequest request = change.setOptions(options).build();
        requests.ask(
                AlterResource.of(request),
                request.getOptions(),
                CreateResourceReply.class,
                CreateResourceReply::getOffset);
    }

    /** As if a voter had restarted with a tiny heap. Growth must be rejected, while faults and other requests continue. */
    void exceedQuota() {
        SimVoter controller = cluster.controller();
        if (controller == null
                || controller.image().resourceCount() == 0
                || !controller.unit().quota().equals(MetadataQuota.UNLIMITED)) {
            return;
        }
        controller.unit().setQuota(new MetadataQuota(0, controller.id()));
        long durationNs = random.nextLong(OVER_QUOTA_MAX_NS);
        controller
                .unit()
                .submit(new CreateResource(request("over-quota", 1, 1, StateKind.STATE_NONE, OwnershipMode.LEASED)
                        .build()))
                .whenComplete((reply, error) -> cluster.checks().guarded(() -> {
                    cluster.invariants().judge(11, error != null, "a resource was created beyond the metadata quota");
                    requests.used().add(OperatorCommand.EXCEED_QUOTA);
                    cluster.queue().after(durationNs, () -> controller.unit().setQuota(MetadataQuota.UNLIMITED));
                }));
    }

    /** Invariant 11: each of these must be refused. */
    void mistake() {
        CreateResourceRequest good = CreateResourceRequest.newBuilder()
                .setName("mistake")
                .setPartitions(3)
                .setReplicas(1)
                .setStateKind(StateKind.STATE_NONE)
                .setOwnership(OwnershipMode.LEASED)
                .setOptions(requests.options().setDryRun(false))
                .build();
        CreateResourceRequest bad = switch (random.nextInt(6)) {
            case 0 -> good.toBuilder().setPartitions(0).build();
            case 1 ->
                good.toBuilder()
                        .setReplicas(Math.max(
                                PartitionState.MAX_REPLICAS, cluster.nodeIds().size() + 1))
                        .build();
            case 2 -> good.toBuilder().setName("").build();
            case 3 -> good.toBuilder().setPartitions(1_000_000_000).build();
            case 4 ->
                cluster.invariants().image().request(requests.usedId()).isEmpty() // none yet, or lost in a restore
                        ? good.toBuilder().setReplicas(0).build()
                        : good.toBuilder()
                                .setOptions(good.getOptions().toBuilder().setRequestId(requests.usedId()))
                                .build();
            default -> good.toBuilder().setName("a/b c").build();
        };
        SimVoter controller = cluster.controller();
        if (controller == null) {
            return;
        }
        String requestId = bad.getOptions().getRequestId();
        // of such a one, the request that it belongs to was done
        boolean used = requestId.equals(requests.usedId());
        controller
                .unit()
                .submit(new AdminChange<>(new CreateResource(bad), bad.getOptions(), CreateResourceReply.class))
                .whenComplete((reply, error) -> cluster.checks().guarded(() -> {
                    cluster.invariants().judge(11, error != null, "a bad request was accepted: " + bad);
                    requests.used().add(OperatorCommand.MISTAKE);
                    if (!used) {
                        cluster.invariants().refused(requestId);
                    }
                }));
    }

    private FailurePolicy.Builder timeouts() {
        int releaseMs = random.nextInt(3) == 0 ? -1 : 1 + random.nextInt(8000);
        FailurePolicy.Builder policy = FailurePolicy.newBuilder().setReleaseTimeoutMs(releaseMs);
        if (cluster.features().has(SimFeature.SLOW_CALLS)) {
            policy.setLeadTimeoutMs(releaseMs < 0 ? -1 : 12_000 + 4L * releaseMs)
                    .setPrepareTimeoutMs(releaseMs < 0 ? -1 : 12_000 + 10L * releaseMs);
        }
        return policy;
    }
}
