package io.muster.controller.decide.resource;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Refusal;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.ResumeChoices;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.placement.rules.Handlers;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.PinRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.MetadataSize;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.broker.StoredLists;
import io.muster.metadata.image.resource.Affinity;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.ResourcePolicy;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.text.Secrets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Changes the policy of a resource: its replicas, tags, weight, proof of death and properties, the resource that it is placed by, and
 * whether it is paused. Partitions follow their policy by balance, step by step and within its budget. Only a resume after a restore
 * changes them here: see {@link ResumeChoices}.
 *
 * @param request what is wanted
 */
public record SetPolicy(AlterResourceRequest request) implements AdminCommand<CreateResourceReply> {
    private static final int NAMED = 5;

    /** True if the request names nothing that belongs to the policy. */
    boolean isEmpty() {
        return !request.hasPaused() && !request.getAcceptLoss() && !changesMoreThanPause();
    }

    private boolean changesMoreThanPause() {
        return request.hasReplicas()
                || request.hasRequiredTags()
                || request.hasProofOfDeath()
                || request.hasWeight()
                || request.hasFailures()
                || request.getPropertiesCount() > 0
                || request.getRemovedPropertiesCount() > 0
                || request.hasColocateWith()
                || request.hasApartFrom();
    }

    @Override
    public Decision<CreateResourceReply> decide(MetadataImage image, DecisionContext context) {
        boolean resumes = request.hasPaused() && !request.getPaused();
        // After a restore, a growth can wait for an operator. The partitions that exist must not wait with it.
        Resource old = image.resource(request.getName())
                .filter(resource -> resource.isGrowing() && resumes && !changesMoreThanPause())
                .orElseGet(() -> ResourceChecks.alterable(image, request.getName()));
        if (request.getAcceptLoss() && !resumes) {
            throw refusal().invalid("only a resume can accept data loss");
        }
        if (isEmpty()) {
            throw refusal().invalid("the request names nothing to change");
        }
        int weight = request.hasWeight() ? request.getWeight() : old.policy().weight();
        int replicas = request.hasReplicas() ? request.getReplicas() : old.replicationFactor();
        ResourceChecks.policyProblem(replicas, weight).ifPresent(refusal()::throwInvalid);
        FailurePolicy failures = FailurePolicies.changed(old.policy().failures(), request.getFailures(), replicas);
        if (failures.getReplicated() != old.isReplicated()) {
            throw refusal().invalid("whether a resource is replicated is fixed when it is created; create another one");
        }
        FailurePolicies.problem(failures, replicas, old.stateKind(), old.ownership())
                .ifPresent(refusal()::throwInvalid);

        Resource altered = old.with(new ResourcePolicy(
                replicas,
                request.hasRequiredTags()
                        ? CodeTags.replaceOthers(
                                old.requiredTags(), request.getRequiredTags().getTagsMap())
                        : old.requiredTags(),
                request.hasProofOfDeath()
                        ? request.getProofOfDeath()
                        : old.policy().proofOfDeath(),
                weight,
                request.hasPaused() ? request.getPaused() : old.isPaused(),
                failures,
                affinity(old, image),
                properties(old.policy().properties())));
        Decision<CreateResourceReply> decision = change(old, altered, image, context);
        return resumes && (old.isPaused() || request.getAcceptLoss())
                ? withChoices(decision, new ResumeChoices(image, context, old))
                : decision;
    }

    private Decision<CreateResourceReply> change(
            Resource old, Resource altered, MetadataImage image, DecisionContext context) {
        if (altered.policy().equals(old.policy())) {
            return Decision.nothing(reply(image, altered, -1, "Nothing changes for resource " + old.name()));
        }
        check(old, altered, image, context);
        context.quota().check(image, MetadataSize.of(altered) - MetadataSize.of(old), refusal()::message);
        String sentence = Sentences.join(
                "Resource " + old.name() + " " + words(image, old.policy(), altered.policy()),
                effectOnWrites(image, old, altered));
        return new Decision<>(
                Decision.cause(CauseKind.RESOURCE_CHANGE, Decision.CONTROLLER, sentence),
                List.of(Record.newBuilder()
                        .setResourcePolicy(altered.policy().toRecord(old.id()))
                        .build()),
                offset -> reply(image, altered, offset, sentence));
    }

    /** What a higher minimum means for the writes of a replicated resource; empty if every partition meets it. */
    public static String effectOnWrites(MetadataImage image, Resource old, Resource altered) {
        if (!altered.isReplicated() || altered.minReady() <= old.minReady()) {
            return "";
        }
        int growing = 0;
        int refusing = 0;
        for (int p = 0; p < old.partitions(); p++) {
            PartitionState state = image.partitionAt(old.slotOf(p)).of(altered);
            growing += state.minReady() < altered.minReady() ? 1 : 0;
            refusing += state.isBelowMinReady() ? 1 : 0;
        }
        return Sentences.join(
                growing == 0
                        ? ""
                        : "the minimum of " + Sentences.count(growing, "partition")
                                + " rises as the new replicas catch up",
                refusing == 0
                        ? ""
                        : Sentences.count(refusing, "partition") + " will refuse writes until more replicas are ready");
    }

    /** The policy changes with the last piece, so the resource stays paused until every choice is in the log. */
    private Decision<CreateResourceReply> withChoices(Decision<CreateResourceReply> resume, ResumeChoices choices) {
        choices.check(request.getAcceptLoss(), refusal());
        if (choices.lines().isEmpty()) {
            return resume;
        }
        List<Record> records = new ArrayList<>(choices.records());
        if (!choices.hasRest()) {
            records.addAll(resume.records());
        }
        String sentence = Sentences.join(
                choices.hasRest() || resume.isEmpty()
                        ? "Resource " + request.getName() + " is being resumed"
                        : resume.cause().getSentence(),
                choices.summary());
        // The reply of a real change is stored in the log, so it must stay small.
        List<String> lines = request.getOptions().getDryRun() ? choices.lines() : List.of();
        return new Decision<>(
                        Decision.cause(CauseKind.RESOURCE_CHANGE, Decision.CONTROLLER, sentence),
                        records,
                        offset -> resume.reply().apply(offset).toBuilder()
                                .setMessage(sentence)
                                .addAllChoices(lines)
                                .build())
                .withRest(choices.hasRest(), this);
    }

    private Map<String, String> properties(Map<String, String> old) {
        Map<String, String> properties = new HashMap<>(old);
        for (String removed : request.getRemovedPropertiesList()) {
            if (properties.remove(removed) == null) {
                throw refusal()
                        .invalid(
                                "it has no property " + removed + "; 'muster resources describe' lists its properties");
            }
        }
        properties.putAll(request.getPropertiesMap());
        return properties;
    }

    private Affinity affinity(Resource old, MetadataImage image) {
        return new Affinity(
                request.hasColocateWith()
                        ? AffinityChecks.id(image, request.getColocateWith())
                        : old.affinity().colocatedWith(),
                request.hasApartFrom()
                        ? AffinityChecks.id(image, request.getApartFrom())
                        : old.affinity().apartFrom());
    }

    private static CreateResourceReply reply(MetadataImage image, Resource resource, long offset, String message) {
        return CreateResource.reply(image, resource, offset).toBuilder()
                .setMessage(message)
                .build();
    }

    private void check(Resource old, Resource altered, MetadataImage image, DecisionContext context) {
        int replicas = altered.replicationFactor();
        if (replicas > old.replicationFactor() && Candidacies.isElection(image, old)) {
            throw refusal()
                    .conflict("it is an election, which has one replica; its waiting candidates take the place of"
                            + " standbys, so let more members enter it");
        }
        ResourceChecks.checkTags(old.name(), altered.requiredTags());
        ResourceChecks.checkProperties(old.name(), altered.policy().properties());
        AffinityChecks.problem(image, altered).ifPresent(refusal()::throwConflict);
        if (!StoredLists.isRequiredBy(old)) {
            checkLists(altered, image);
        }
        boolean isColocatedNow =
                altered.affinity().isColocated() && !old.affinity().isColocated();
        if (replicas != old.replicationFactor() || isColocatedNow) {
            for (PinRecord pin : image.sets().pins()) {
                if (old.partitionAt(pin.getSlot()) >= 0) {
                    throw refusal()
                            .conflict("partition " + old.partitionAt(pin.getSlot()) + " is pinned to "
                                    + Sentences.brokers(pin.getReplicasList())
                                    + "; 'muster partitions unpin' lets it get other replicas");
                }
            }
        }
        boolean asksMore =
                replicas > old.replicationFactor() || !altered.requiredTags().equals(old.requiredTags());
        BrokerIndex brokers = context.brokers(image);
        if (asksMore && !NewPartitions.isPossible(altered, brokers)) {
            throw refusal()
                    .conflict(
                            NewPartitions.whyNot(altered, brokers) + "; request fewer replicas, or start more brokers");
        }
        long more = (long) (replicas - old.replicationFactor()) * old.partitions();
        if (more > 0) {
            ClusterRoom.problem(altered, 0, more, image).ifPresent(refusal()::throwConflict);
        }
    }

    /** A broker without a list of its stored partitions could neither keep its replicas up to date nor start again. */
    private void checkLists(Resource altered, MetadataImage image) {
        List<Integer> holders = image.brokerStream()
                .filter(broker -> Handlers.holdsWithoutList(image, broker, altered))
                .map(Broker::id)
                .toList();
        if (!holders.isEmpty()) {
            throw refusal()
                    .conflict("without unclean elections it needs DataDirectory.storedExactly, which is missing on "
                            + Sentences.first(NAMED, "broker", holders)
                            + "; deploy that first, or move the replicas away");
        }
    }

    /** "now has 3 replicas instead of 2, weight 200 instead of 100". */
    public static String words(MetadataImage image, ResourcePolicy old, ResourcePolicy now) {
        List<String> parts = new ArrayList<>();
        if (now.replicationFactor() != old.replicationFactor()) {
            parts.add(Sentences.count(now.replicationFactor(), "replica") + " instead of " + old.replicationFactor());
        }
        if (!now.requiredTags().equals(old.requiredTags())) {
            parts.add("required tags " + words(now.requiredTags()) + " instead of " + words(old.requiredTags()));
        }
        if (!now.properties().equals(old.properties())) {
            parts.add(propertyChanges(old.properties(), now.properties()));
        }
        if (now.weight() != old.weight()) {
            parts.add("weight " + now.weight() + " instead of " + old.weight());
        }
        FailurePolicies.addChanges(parts, old.failures(), now.failures());
        if (now.proofOfDeath() != old.proofOfDeath()) {
            parts.add(
                    switch (now.proofOfDeath()) {
                        case PROOF_OF_DEATH_NEVER -> "no proof of death";
                        case PROOF_OF_DEATH_ALWAYS -> "immediate failover on proof of death";
                        case PROOF_OF_DEATH_UNSPECIFIED, UNRECOGNIZED -> "the cluster default for proof of death";
                    });
        }
        String has = parts.isEmpty() ? "" : "now has " + String.join(", ", parts);
        has = Sentences.join(words(image, old.affinity(), now.affinity()), has);
        if (now.isPaused() == old.isPaused()) {
            return has;
        }
        String is = now.isPaused() ? "is paused, and its owners release its partitions" : "is resumed";
        return Sentences.join(is, has);
    }

    private static String words(MetadataImage image, Affinity old, Affinity now) {
        return Sentences.join(
                words(image, old.colocatedWith(), now.colocatedWith(), "co-located with"),
                words(image, old.apartFrom(), now.apartFrom(), "kept apart from"));
    }

    /** "is co-located with orders", "is no longer co-located with orders"; empty if nothing changes. */
    private static String words(MetadataImage image, long old, long now, String how) {
        if (now == old) {
            return "";
        }
        return now == Affinity.NONE
                ? "is no longer " + how + " "
                        + image.resource(old).map(Resource::name).orElse("a deleted resource")
                : "is " + how + " " + AffinityChecks.name(image, now);
    }

    /** Omits the unchanged properties, because a long one would crowd the change out of the abbreviated list. */
    private static String propertyChanges(Map<String, String> old, Map<String, String> now) {
        Map<String, String> added = new HashMap<>(now);
        added.entrySet().removeAll(old.entrySet());
        Map<String, String> removed = new HashMap<>(old);
        removed.entrySet().removeAll(now.entrySet());
        int unchanged = now.size() - added.size();
        return "properties " + words(added) + " instead of " + words(removed)
                + (unchanged == 0 ? "" : " (" + unchanged + " more unchanged)");
    }

    private static String words(Map<String, String> labels) {
        return labels.isEmpty()
                ? "none"
                : Sentences.labels(Secrets.redact(labels).entrySet().stream()
                        .map(Object::toString)
                        .collect(Collectors.joining(",")));
    }

    private Refusal refusal() {
        return ResourceChecks.refusal(request.getName());
    }
}
