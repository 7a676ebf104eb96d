package io.muster.controller.decide.handover;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.Refusal;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.copies.NewestCopy;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.Question;
import io.muster.log.v1.PinRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ReassignPartitionRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/**
 * Places one partition on the brokers that an operator names and pins it there, or lets it move again. New replicas are made ready before
 * old ones go. A move whose new replicas are not ready yet is replaced. After a restore or a recovery, and until the partition has a leader, the operator instead says where its data is: the
 * replicas are replaced at once.
 *
 * @param request what is wanted
 */
public record ReassignPartition(ReassignPartitionRequest request) implements AdminCommand<ChangeReply> {
    /** Partitions that may be pinned at a time: placement by hand is an exception. */
    public static final int MAX_PINNED = 10_000;

    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        PartitionState state = KnownResources.partition(image, request.getResource(), request.getPartition());
        String what = state.name();
        boolean isPinned = image.sets().isPinned(state.slot());
        List<Integer> wanted = request.getReplicasList();
        if (wanted.isEmpty()) {
            return isPinned
                    ? OperatorDecision.of(what + " is no longer pinned", List.of(pin(state, List.of())))
                    : OperatorDecision.nothing(what + " is not pinned");
        }
        Blocker blocker = Blocker.of(image, state);
        if (blocker != Blocker.UNCONFIRMED && isPinned && wanted.equals(state.replicaList())) {
            return OperatorDecision.nothing(what + " is already pinned to these brokers");
        }
        PartitionTransitions transitions = new PartitionTransitions(image, context.inOnePiece());
        PartitionState from = blocker == Blocker.NONE ? Moves.cancelled(state) : state;
        check(image, transitions, from, blocker);
        String sentence = what + " is placed on " + Sentences.brokers(wanted) + " and pinned there";
        if (blocker == Blocker.UNCONFIRMED) {
            sentence += relocate(transitions, state, wanted);
        } else if (Blocker.blocksMoves(image, state)) {
            sentence = what + " is pinned to " + Sentences.brokers(wanted) + " and moves when it has a leader again: "
                    + blocker.explain(state);
        } else {
            transitions.moves().startUnlimited(from, wanted);
        }
        List<Record> records = new ArrayList<>(transitions.records());
        records.add(pin(state, wanted));
        return OperatorDecision.of(sentence, records);
    }

    /** The data is on the first of the brokers. Returns the end of the sentence. */
    private static String relocate(PartitionTransitions transitions, PartitionState state, List<Integer> wanted) {
        int holder = wanted.get(0);
        NewestCopy newest = transitions.newestCopy();
        boolean isChosen = state.target() == holder && state.isReady(holder);
        newest.riskOf(state, holder, wanted).filter(risk -> !isChosen).ifPresent(risk -> {
            throw refusal(state)
                    .conflict("it would continue from broker " + holder + ", but " + risk
                            + "; name the broker with the newest copy first, or confirm this one with 'muster partitions elect "
                            + state.name() + " --unclean --to " + holder + "' and retry");
        });
        if (!isChosen) {
            newest.checkNotEarly(refusal(state));
        }
        boolean isClean =
                state.isReady(holder) && newest.afterRestore(state).doubt().isEmpty();
        if (!isClean && !isChosen) {
            transitions.tally().unclean(state);
        }
        transitions
                .lostCopies()
                .relocate(state, wanted.stream().mapToInt(Integer::intValue).toArray(), holder);
        return "; nothing was copied, and it continues from the copy on broker " + holder
                + (isClean ? "" : " by an unclean election");
    }

    private void check(MetadataImage image, PartitionTransitions transitions, PartitionState state, Blocker blocker) {
        Refusal refusal = refusal(state);
        List<Integer> wanted = request.getReplicasList();
        int factor = state.resource().replicationFactor();
        if (wanted.size() != factor || new HashSet<>(wanted).size() != factor) {
            throw refusal.invalid("it has " + Sentences.count(factor, "replica") + ", so name "
                    + Sentences.count(factor, "broker") + (factor == 1 ? "" : ", each once"));
        }
        PartitionState anchor = Colocation.anchor(image, state);
        if (anchor != null) {
            throw refusal.conflict(
                    "its placement follows " + anchor.name() + ", its co-located partition; place that one");
        }
        if (blocker != Blocker.UNCONFIRMED && (state.isMoving() || state.isHandingOver())) {
            String why = blocker == Blocker.NONE ? "a move is in progress; retry shortly" : blocker.explain(state);
            throw refusal.conflict(why);
        }
        if (!image.sets().isPinned(state.slot()) && image.sets().pinnedCount() >= MAX_PINNED) {
            throw refusal.conflict(MAX_PINNED + " partitions are pinned, the limit");
        }
        long coming = wanted.stream().filter(id -> !state.hasReplica(id)).count();
        if (state.replicaCount() + coming > PartitionState.MAX_REPLICAS_IN_A_MOVE) {
            throw refusal.conflict("it would have too many replicas during the move; change a few brokers at a time");
        }
        boolean leavesHolder =
                state.replicaList().stream().anyMatch(id -> !wanted.contains(id) && state.mayOnlyBeOn(id));
        if (leavesHolder && blocker != Blocker.NONE && blocker != Blocker.UNCONFIRMED) {
            throw refusal.conflict(blocker.explain(state));
        }
        for (int id : wanted) {
            KnownBrokers.named(image, id);
            int index = transitions.brokers().indexOf(id);
            // After a restore the operator states where the data is, and a cordon or a drain does not change that.
            boolean holds = state.hasReplica(id) || (blocker == Blocker.UNCONFIRMED && id == wanted.get(0));
            if (!holds && !transitions.brokers().mayReceive(index, state.resource())) {
                throw refusal.conflict(transitions.brokers().objection(Question.RECEIVE, index, state.resource()));
            }
        }
    }

    private static Record pin(PartitionState state, List<Integer> brokers) {
        return Record.newBuilder()
                .setPin(PinRecord.newBuilder().setSlot(state.slot()).addAllReplicas(brokers))
                .build();
    }

    private static Refusal refusal(PartitionState state) {
        return new Refusal(state.name() + " was not placed");
    }
}
