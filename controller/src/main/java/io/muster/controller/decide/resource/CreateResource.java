package io.muster.controller.decide.resource;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.PieceLimits;
import io.muster.controller.decide.Refusal;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.Record;
import io.muster.log.v1.ResourceRecord;
import io.muster.log.v1.ResourceSizeRecord;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.ImageWriter;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.MetadataSize;
import io.muster.metadata.image.resource.Affinity;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.ResourcePolicy;
import io.muster.metadata.image.resource.SlotRuns;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.util.List;
import java.util.TreeMap;

/**
 * Creates a resource and places it on the brokers that the rules allow. Every first replica leads from the start. A large resource is
 * created piece by piece: {@link GrowResource} goes on.
 *
 * @param request what is wanted
 */
public record CreateResource(CreateResourceRequest request) implements AdminCommand<CreateResourceReply> {
    /** Most partitions of one resource. */
    public static final int MAX_PARTITIONS = Resource.PARTITIONS_MAX;

    @Override
    public Decision<CreateResourceReply> decide(MetadataImage image, DecisionContext context) {
        return decide(image, context, context.brokers(image));
    }

    /** @param brokers as the rest of the decision leaves them */
    Decision<CreateResourceReply> decide(MetadataImage image, DecisionContext context, BrokerIndex brokers) {
        KnownResources.checkName(request.getName());
        Refusal refusal = new Refusal("Resource " + request.getName() + " cannot be created");
        ResourceChecks.checkTags(request.getName(), request.getRequiredTagsMap());
        ResourceChecks.checkProperties(request.getName(), request.getPropertiesMap());
        if (request.getPartitions() < 1 || request.getPartitions() > MAX_PARTITIONS) {
            throw refusal.invalid(request.getPartitions() + " partitions are outside 1 to " + MAX_PARTITIONS
                    + "; choose a number in that range");
        }
        ResourceChecks.policyProblem(
                        request.getReplicas(),
                        request.getWeight() == 0 ? ResourcePolicy.NORMAL_WEIGHT : request.getWeight())
                .ifPresent(refusal::throwInvalid);
        checkNameIsFree(image);
        Resource resource = resource(image);
        FailurePolicies.problem(
                        resource.policy().failures(),
                        resource.replicationFactor(),
                        resource.stateKind(),
                        resource.ownership())
                .ifPresent(refusal::throwInvalid);

        AffinityChecks.problem(image, resource).ifPresent(refusal::throwConflict);
        ForgottenData.check(image, context, resource, 0, refusal);
        long replicas = (long) resource.planned() * resource.replicationFactor();
        ClusterRoom.problemWithOneMore(image.resourceCount())
                .or(() -> ClusterRoom.problem(resource, resource.planned(), replicas, image))
                .ifPresent(refusal::throwConflict);
        context.quota().check(image, MetadataSize.of(resource), refusal::message);
        ResourceSizeRecord plan = NewPartitions.plan(image, resource, 0, brokers)
                .orElseThrow(() -> new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        refusal.message(NewPartitions.whyNot(resource, brokers)
                                + "; request fewer replicas, or start more brokers"),
                        new BrokerShortage()));
        int first = Math.min(
                resource.planned(), PieceLimits.partitions(context.pieceBytes(), resource.replicationFactor()));
        boolean isWhole = first == resource.planned();
        String sentence = "Resource " + resource.name() + (isWhole ? " was created: " : " is being created: ")
                + Sentences.count(resource.planned(), "partition") + " of "
                + Sentences.count(resource.replicationFactor(), "replica");
        return new Decision<>(
                        Decision.cause(CauseKind.RESOURCE_CHANGE, Decision.CONTROLLER, sentence),
                        List.of(record(resource, NewPartitions.step(resource, 0, first, plan, brokers))),
                        offset -> reply(image, resource, offset))
                .withRest(!isWhole, new GrowResource(resource.id(), plan, resource.id()));
    }

    @Override
    public boolean awaitsNextEntry() {
        return true;
    }

    @Override
    public boolean isDecidedByFirstPiece() {
        return true;
    }

    @Override
    public void checkCarriedOut(MetadataImage image) {
        checkComplete(request.getName(), image);
    }

    /** @throws MusterException OVERLOADED while partitions of the resource are still to be created */
    static void checkComplete(String name, MetadataImage image) {
        image.resource(name).filter(Resource::isGrowing).ifPresent(resource -> {
            throw new MusterException(
                    ErrorCode.OVERLOADED,
                    "Resource " + resource.name() + " is still being created: " + resource.partitions() + " of "
                            + resource.planned() + " partitions exist; retry later.");
        });
    }

    private void checkNameIsFree(MetadataImage image) {
        image.resource(request.getName()).ifPresent(existing -> {
            throw existing.isShrinking()
                    ? ShrinkResource.notYetDeleted(ErrorCode.OVERLOADED, image, existing)
                    : new MusterException(
                            ErrorCode.ALREADY_EXISTS,
                            "The resource " + existing.name()
                                    + " already exists; choose another name, or delete it first.");
        });
    }

    private Resource resource(MetadataImage image) {
        return new Resource(
                image.nextOffset(),
                request.getName(),
                request.getPartitions(),
                request.getPartitions(),
                request.getStateKind() == StateKind.STATE_KIND_UNSPECIFIED
                        ? StateKind.STATE_NONE
                        : request.getStateKind(),
                request.getOwnership() == OwnershipMode.OWNERSHIP_MODE_UNSPECIFIED
                        ? OwnershipMode.LEASED
                        : request.getOwnership(),
                SlotRuns.from(image.allocateSlots(request.getPartitions())),
                new ResourcePolicy(
                        request.getReplicas(),
                        request.getRequiredTagsMap(),
                        request.getProofOfDeath(),
                        request.getWeight(),
                        false,
                        FailurePolicies.changed(
                                FailurePolicy.getDefaultInstance(), request.getFailures(), request.getReplicas()),
                        new Affinity(
                                AffinityChecks.id(image, request.getColocateWith()),
                                AffinityChecks.id(image, request.getApartFrom())),
                        request.getPropertiesMap()),
                false);
    }

    private static Record record(Resource resource, ResourceSizeRecord first) {
        ResourceRecord.Builder record = ImageWriter.record(resource).toBuilder()
                .clearResourceId()
                .setPartitions(first.getPartitions())
                .addAllReplicas(first.getReplicasList())
                .addAllLeaders(first.getLeadersList());
        if (first.getPartitions() < resource.planned()) {
            record.setPlannedPartitions(resource.planned());
        }
        return Record.newBuilder().setResource(record).build();
    }

    /** What whoever asked for the resource is told. */
    static CreateResourceReply reply(MetadataImage image, Resource resource, long offset) {
        return CreateResourceReply.newBuilder()
                .setOffset(offset)
                .setResource(info(image, resource).setPartitions(resource.planned()))
                .build();
    }

    /** A resource as the API shows it, without what depends on its partitions. */
    public static ResourceInfo.Builder info(MetadataImage image, Resource resource) {
        return ResourceInfo.newBuilder()
                .setName(resource.name())
                .setResourceId(resource.id())
                .setPartitions(resource.partitions())
                .setReplicas(resource.replicationFactor())
                .setStateKind(resource.stateKind())
                .setOwnership(resource.ownership())
                .setProofOfDeath(resource.policy().proofOfDeath())
                .setWeight(resource.policy().weight())
                .setPaused(resource.isPaused() && !resource.isShrinking())
                .setFailures(resource.policy().failures())
                .setColocatedWith(AffinityChecks.name(image, resource.affinity().colocatedWith()))
                .setApartFrom(AffinityChecks.name(image, resource.affinity().apartFrom()))
                .putAllRequiredTags(new TreeMap<>(resource.requiredTags()))
                .putAllProperties(new TreeMap<>(resource.policy().properties()));
    }
}
