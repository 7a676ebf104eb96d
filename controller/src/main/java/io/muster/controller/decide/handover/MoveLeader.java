package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.Refusal;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.controller.placement.election.Elections;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.Question;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.MovePartitionRequest;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Hands the leadership of one partition to another of its ready replicas, and makes that one the preferred, so that balance
 * does not take it back. An election has no standby, and goes to any of its candidates.
 *
 * @param request what is to move where
 */
public record MoveLeader(MovePartitionRequest request) implements AdminCommand<ChangeReply> {
    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        PartitionState before = KnownResources.partition(image, request.getResource(), request.getPartition());
        Broker to = KnownBrokers.named(image, request.getTo());
        String what = before.name();
        if (before.leader() == to.id()) {
            return OperatorDecision.nothing("Broker " + to.id() + " already leads " + what);
        }
        Refusal refusal = new Refusal("Leadership of " + what + " cannot go to broker " + to.id());
        if (before.resource().isShrinking()) {
            throw refusal.conflict("its resource is being deleted");
        }
        if (before.resource().isPaused()) {
            throw refusal.conflict("its resource is paused; 'muster resources resume "
                    + before.resource().name() + "' resumes it");
        }
        if (image.isParked(before.slot())) {
            throw refusal.conflict(
                    "it is parked; see why with 'muster partitions list --parked', then 'muster partitions release "
                            + what + "'");
        }
        PartitionState anchor = Colocation.anchor(image, before);
        if (anchor != null) {
            throw refusal.conflict("its leader follows " + anchor.name() + ", its co-located partition; move that one");
        }
        PartitionTransitions transitions = new PartitionTransitions(image, context.inOnePiece());
        int index = transitions.brokers().indexOf(to.id());
        if (!before.hasReplica(to.id())) {
            if (!Candidacies.isElection(image, before.resource()) || !Elections.isExclusive(before)) {
                throw refusal.conflict(
                        "it has no replica of it; its replicas are on the brokers " + before.replicaList());
            }
            if (!transitions.brokers().mayHost(index, before.resource())) {
                throw refusal.conflict(transitions.brokers().objection(Question.RECEIVE, index, before.resource()));
            }
            String sentence = handOver(transitions, before, to.id(), what);
            return OperatorDecision.of(sentence, transitions.records());
        }
        if (!transitions.brokers().mayLead(index, before.resource())) {
            throw refusal.conflict(transitions.brokers().objection(Question.LEAD, index, before.resource()));
        }
        if (!before.isReady(to.id())) {
            Blocker blocker = Blocker.of(image, before);
            throw refusal.conflict(
                    blocker == Blocker.NONE
                            ? "its replica is not ready yet; try again when it is"
                            : blocker.explain(before));
        }
        if (before.isRemoving(to.id())) {
            throw refusal.conflict("its replica is about to be removed");
        }
        transitions.moves().reorder(before, inFront(before.replicas(), to.id()));
        String sentence = handOver(transitions, transitions.now(before.slot()), to.id(), what);
        return OperatorDecision.of(sentence, transitions.records());
    }

    private static String handOver(PartitionTransitions transitions, PartitionState preferred, int to, String what) {
        if (preferred.leader() != NONE) {
            transitions.grants().revoke(preferred, to);
            return "Broker " + preferred.leader() + " hands " + what + " over to broker " + to;
        }
        if (preferred.isHandingOver()) {
            transitions.grants().retarget(preferred, to);
            return "Broker " + to + " gets " + what + " as soon as broker " + preferred.releasing()
                    + " has released it";
        }
        transitions.grants().grantTo(preferred, to);
        return "Broker " + to + " leads " + what + ", which had no leader";
    }

    private static int[] inFront(int[] replicas, int id) {
        return IntStream.concat(IntStream.of(id), Arrays.stream(replicas).filter(r -> r != id))
                .toArray();
    }
}
