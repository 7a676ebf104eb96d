package io.muster.controller.explain;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.operation.OperationProgress;
import io.muster.controller.placement.ReplicaPlacement;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.placement.rules.Question;
import io.muster.controller.placement.rules.Rollout;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.OperationInfo;
import java.util.ArrayList;
import java.util.List;

/** Why a broker has the work that it has, and what is coming to it. Stateless. */
public final class BrokerExplanation {
    /** Resources that are told one by one. */
    private static final int RESOURCES_TOLD = 20;

    private BrokerExplanation() {}

    /** The reasons, one sentence each. */
    public static List<String> reasons(MetadataImage image, Broker broker, DecisionContext context) {
        List<String> reasons = new ArrayList<>();
        if (!broker.isUnfenced()) {
            reasons.add(
                    "It is " + broker.state() + ", so it leads nothing: " + Sentences.clause(broker.reason()) + ".");
        }
        if (broker.isCordoned()) {
            reasons.add(
                    "It is cordoned: it gets no new partitions until 'muster brokers uncordon " + broker.id() + "'.");
        }
        image.operations().openOn(broker.id()).ifPresent(operation -> {
            OperationInfo info = OperationProgress.of(image, operation, context);
            reasons.add("It is part of operation " + info.getId() + " (" + info.getKind() + ", " + info.getDone()
                    + " of " + info.getTotal() + " moved). " + info.getWaitsFor() + ".");
        });
        Rollout rollout = Rollout.of(image);
        if (rollout.isActive() && !broker.isFenced()) {
            reasons.add(Sentences.begin(rollout.clause())
                    + (rollout.isIncoming(broker)
                            ? ": this broker takes the work of those that stop, and may be above or below its share."
                            : ": this broker runs another version, so balancing gives it no more work."));
        }
        addOnTheWay(image, broker, reasons);
        addShares(image, context.brokers(image), broker, reasons);
        return reasons;
    }

    private static void addOnTheWay(MetadataImage image, Broker broker, List<String> reasons) {
        int id = broker.id();
        int coming =
                (int) image.partitionsOn(id).filter(state -> state.isAdding(id)).count();
        int going = (int)
                image.partitionsOn(id).filter(state -> state.isRemoving(id)).count();
        int preferred = (int) image.partitionsOn(id)
                .filter(state -> state.leader() != id && state.replica(0) == id)
                .filter(state -> !Candidacies.isElection(image, state.resource()))
                .count();
        if (coming > 0) {
            reasons.add(
                    "It is receiving " + Sentences.count(coming, "replica") + ", which its application is preparing.");
        }
        if (going > 0) {
            reasons.add("It drops " + Sentences.count(going, "replica") + " when the replacements are ready.");
        }
        if (preferred > 0) {
            reasons.add("It is the preferred leader of " + Sentences.count(preferred, "partition")
                    + " with another leader or none; they return when it is ready, a few at a time.");
        }
    }

    private static String election(MetadataImage image, Broker broker, Resource resource) {
        String name = resource.name();
        if (image.partitionAt(resource.slotOf(0)).leader() == broker.id()) {
            return "It owns the election " + name + ", which balancing never moves.";
        }
        return broker.isLive() && broker.hasCode(resource)
                ? "It is a waiting candidate in the election " + name + "."
                : "It is no candidate in the election " + name + ".";
    }

    private static void addShares(MetadataImage image, BrokerIndex brokers, Broker broker, List<String> reasons) {
        int index = brokers.indexOf(broker.id());
        int told = 0;
        for (Resource resource : image.resources()) {
            if (resource.partitions() == 0) {
                continue;
            }
            if (told++ == RESOURCES_TOLD) {
                reasons.add("There are " + (image.resourceCount() - RESOURCES_TOLD) + " more resources.");
                return;
            }
            boolean holds = image.work(broker.id()).replicasIn(resource) > 0;
            String objection = brokers.objection(Question.RECEIVE, index, resource);
            if (Candidacies.isElection(image, resource)) {
                reasons.add(election(image, broker, resource));
            } else if (!holds && !objection.isEmpty()) {
                reasons.add("It holds no replicas of " + resource.name() + ": " + objection + ".");
            } else if (resource.affinity().isColocated()) {
                String other = image.resource(resource.affinity().colocatedWith())
                        .map(Resource::name)
                        .orElse("");
                reasons.add("Its replicas of " + resource.name() + " follow its replicas of " + other + ".");
            } else {
                ReplicaPlacement placement =
                        new ReplicaPlacement(image, brokers, image.partitionAt(resource.slotOf(0)));
                String share = Sentences.begin(placement.share(broker.id())) + ".";
                if (!placement.isByLoad() || !reasons.contains(share)) { // a total is the same for each resource
                    reasons.add(share);
                }
            }
        }
    }
}
