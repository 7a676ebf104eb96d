package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.controller.placement.Blocker;
import io.muster.controller.placement.Colocation;
import io.muster.controller.placement.Question;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.MovePartitionRequest;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Hands the leadership of one partition to another of its ready replicas, and makes that one the preferred, so that balance
 * does not take it back.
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
        check(
                !before.resource().isPaused(),
                what,
                to,
                "its resource is paused; 'muster resources resume "
                        + before.resource().name() + "' resumes it");
        check(
                !image.isParked(before.slot()),
                what,
                to,
                "it is parked; see why with 'muster partitions list --parked', then 'muster partitions release " + what
                        + "'");
        PartitionState anchor = Colocation.anchor(image, before);
        check(
                anchor == null,
                what,
                to,
                anchor == null
                        ? ""
                        : "its leader follows " + anchor.name() + ", its co-located partition; move that one");
        check(
                before.hasReplica(to.id()),
                what,
                to,
                "it has no replica of it; its replicas are on the brokers " + Arrays.toString(before.replicas()));
        PartitionTransitions transitions = new PartitionTransitions(image, context.inOnePiece());
        int index = transitions.brokers().indexOf(to.id());
        check(
                transitions.brokers().mayLead(index, before.resource()),
                what,
                to,
                transitions.brokers().objection(Question.LEAD, index, before.resource()));
        Blocker blocker = Blocker.of(image, before);
        check(
                before.isReady(to.id()),
                what,
                to,
                blocker == Blocker.NONE
                        ? "its replica is not ready yet; try again when it is"
                        : blocker.explain(before));
        check(!before.isRemoving(to.id()), what, to, "its replica is about to be removed");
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

    private static void check(boolean holds, String what, Broker to, String otherwise) {
        if (!holds) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Leadership of " + what + " cannot go to broker " + to.id() + ": " + otherwise + ".");
        }
    }
}
