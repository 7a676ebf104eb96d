package io.muster.controller.explain;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.need.Need;
import io.muster.controller.decide.need.Needs;
import io.muster.controller.decide.need.Reason;
import io.muster.controller.placement.Blocker;
import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.FinalReplicas;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.Question;
import io.muster.controller.placement.ReplicaPlacement;
import io.muster.controller.placement.Rollout;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.BrokerAnswer;
import io.muster.rpc.v1.ExplainPartitionReply;
import java.util.Arrays;

/** Why a partition is where it is, why not elsewhere, and why it does not move. Not thread-safe. */
public final class PartitionExplanation {
    private final MetadataImage image;
    private final PartitionState state;
    private final DecisionContext context;
    private final Needs needs;
    private final BrokerIndex brokers;
    private final ReplicaPlacement placement;
    private final AffinityReasons affinity;

    public PartitionExplanation(MetadataImage image, PartitionState state, DecisionContext context) {
        this.image = image;
        this.state = state;
        this.context = context;
        this.needs = Needs.of(image, context);
        this.brokers = context.brokers(image);
        this.placement = new ReplicaPlacement(image, brokers, state);
        this.affinity = new AffinityReasons(image, state, brokers);
    }

    /** The reply, without the partition itself and without brokers. */
    public ExplainPartitionReply.Builder reply() {
        return ExplainPartitionReply.newBuilder()
                .setLeaderReason(leaderReason())
                .setMovement(movement())
                .setOffset(image.nextOffset());
    }

    private String leaderReason() {
        int leader = state.leader();
        if (leader == PartitionState.NONE) {
            return "";
        }
        if (!affinity.leader().isEmpty()) {
            return affinity.leader();
        }
        int preferred = FinalReplicas.of(state)[0];
        String head = "Broker " + leader + " leads it, ";
        if (leader == preferred) {
            return head + "because it is the preferred leader (the first replica).";
        }
        Need need = needs.leader(state);
        return need == null
                ? head + "and broker " + preferred + " is the preferred leader: it takes over after the move."
                : head + "and broker " + need.destination() + " is the preferred leader: "
                        + Reason.ofLeader(image, context, state, need) + ".";
    }

    private String movement() {
        if (state.isHandingOver()) {
            return "A hand-over is in progress: broker " + state.releasing() + " has to release it"
                    + (state.target() == PartitionState.NONE ? "." : ", then broker " + state.target() + " leads it.")
                    + (isBusy() ? " It waits for a guarded action that has not returned." : "");
        }
        if (awaitsOwner()) {
            return "A hand-over waits until no guarded action runs on broker " + state.leader()
                    + ", which serves it meanwhile. " + WaitingMoves.remedy(state, "BROKER");
        }
        if (Blocker.blocksMoves(image, state)) {
            return "It does not move: " + Blocker.of(image, state).explain(state) + ".";
        }
        if (state.isMoving()) {
            return "A move is in progress: the application on " + names(state.brokersIn(state.addingMask()))
                    + " prepares its replica, then " + names(state.brokersIn(state.removingMask()))
                    + " drops its own.";
        }
        return new ReplicaShortage(image, brokers).of(state).orElseGet(() -> {
            Need need = needs.first(state);
            if (need != null) {
                return goal(need) + ": "
                        + Reason.of(image, context, state, need).clause() + ".";
            }
            return affinity.isColocated() ? affinity.movement() : balance();
        });
    }

    private String goal(Need need) {
        int source = need.source();
        return switch (need.purpose()) {
            case REPAIR ->
                source == PartitionState.NONE
                        ? "It needs another replica"
                        : "Its replica on broker " + source + " needs to be replaced";
            case SURPLUS -> "It has too many replicas";
            case EVACUATE, PREFERRED_LEADER -> "It has to leave broker " + source;
            case COLOCATION -> "It is to follow " + affinity.other() + ", its co-located partition";
            case PIN -> "It is to return to broker " + need.destination() + ", to which it is pinned";
            case POLICY ->
                brokers.isMisplaced(brokers.indexOf(source), state.resource())
                        ? "It has to move, because "
                                + brokers.objection(
                                        Question.HAVE_SHARE,
                                        brokers.indexOf(source),
                                        state.resource().requiredTags())
                        : "It shares broker " + source + " with " + affinity.other() + ", which it is kept apart from";
        };
    }

    /** What balance means to do with a partition that is placed on its own. */
    private String balance() {
        if (image.sets().isPinned(state.slot())) {
            return "It does not move: an operator has pinned it; 'muster partitions unpin " + state.name()
                    + "' unpins it.";
        }
        if (!isAnythingUneven()) {
            return "It does not move: all brokers have their fair share of "
                    + state.resource().name() + ".";
        }
        if (needs.isBalancePaused()) {
            return "Balance is paused by an operator; 'muster balance resume' resumes it.";
        }
        if (rollout().isActive()) {
            return "The shares of " + state.resource().name() + " may stay uneven while "
                    + rollout().clause() + ": only brokers of that version get more.";
        }
        int unsettled = MoveBudget.used(image, brokers.recentFailures());
        int movesMax = context.limits().movesInFlightMax();
        if (unsettled >= movesMax) {
            return "Moves are queued: " + unsettled + " are in progress, and the limit is " + movesMax + ".";
        }
        for (int b = 0; b < brokers.size(); b++) {
            if (brokers.lacksOnlyRoom(b, state.resource().requiredTags()) && placement.isOutsideShare(brokers.id(b))) {
                return "The shares of " + state.resource().name() + " may stay uneven: "
                        + brokers.objection(
                                Question.RECEIVE, b, state.resource().requiredTags()) + ".";
            }
        }
        return "The brokers do not all have their fair share of "
                + state.resource().name() + " yet; partitions move a few at a time.";
    }

    private boolean isBusy() {
        return brokers.recentFailures().busy().contains(state.slot());
    }

    private boolean awaitsOwner() {
        return brokers.recentFailures().awaitingOwner().contains(state.slot());
    }

    private Rollout rollout() {
        return brokers.versions().rollout();
    }

    private boolean isAnythingUneven() {
        for (Broker broker : image.brokers()) {
            if (placement.isOutsideShare(broker.id())) {
                return true;
            }
        }
        return false;
    }

    private static String names(int[] ids) {
        return Sentences.brokers(Arrays.stream(ids).boxed().toList());
    }

    /** Why a broker holds a replica or does not. */
    public BrokerAnswer answer(int broker) {
        boolean holds = state.hasReplica(broker);
        return BrokerAnswer.newBuilder()
                .setId(broker)
                .setHolds(holds)
                .setReason(holds ? whyItHolds(broker) : whyNot(broker))
                .build();
    }

    private String whyItHolds(int broker) {
        if (state.isRemoving(broker)) {
            return "It drops its replica when another broker's is ready.";
        }
        if (affinity.isColocated()) {
            return affinity.answer(broker);
        }
        return Sentences.begin(placement.share(broker))
                + (state.isReady(broker) ? "." : "; its replica is not ready yet.");
    }

    private String whyNot(int broker) {
        if (affinity.isColocated()) {
            return affinity.answer(broker);
        }
        if (brokers.recentFailures().avoids(broker)) {
            return "It " + Reason.AVOIDED + ".";
        }
        String first = "";
        for (int leaving : FinalReplicas.of(state)) {
            String objection = placement.objection(broker, leaving, true);
            if (objection.isEmpty() && rollout().isActive()) {
                return "It is eligible, but balancing is limited while "
                        + rollout().clause() + ": " + placement.share(broker) + ".";
            }
            if (objection.isEmpty()) {
                return (placement.isOutsideShare(broker)
                                ? "It is eligible, and partitions are about to move: "
                                : "It is eligible, but a move would not improve the balance: ")
                        + placement.share(broker) + ".";
            }
            first = first.isEmpty() ? objection : first;
        }
        return Sentences.begin(first) + ".";
    }
}
