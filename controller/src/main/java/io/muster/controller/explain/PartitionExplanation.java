package io.muster.controller.explain;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.Blocker;
import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.FinalReplicas;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.Question;
import io.muster.controller.placement.RecentFailures;
import io.muster.controller.placement.ReplicaPlacement;
import io.muster.controller.placement.Rollout;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.Suspect;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.BrokerAnswer;
import io.muster.rpc.v1.ExplainPartitionReply;
import java.util.Arrays;
import java.util.Optional;

/** Why a partition is where it is, why not elsewhere, and why it does not move. Not thread-safe. */
public final class PartitionExplanation {
    private final MetadataImage image;
    private final PartitionState state;
    private final boolean isPaused;
    private final int movesMax;
    private final BrokerIndex brokers;
    private final ReplicaPlacement placement;
    private final AffinityReasons affinity;

    public PartitionExplanation(MetadataImage image, PartitionState state, DecisionContext context) {
        this.image = image;
        this.isPaused = context.clockMs() < image.balancePausedUntilMs();
        this.state = state;
        this.movesMax = context.limits().movesInFlightMax();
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
        return head + "and broker " + preferred + " is the preferred leader: " + whyNotPreferred(preferred) + ".";
    }

    private String whyNotPreferred(int preferred) {
        Optional<Suspect> suspect = image.suspect(state.slot());
        if (suspect.isPresent()) {
            return "the leadership does not return while the partition is suspected ("
                    + Sentences.clause(suspect.get().reason()) + ")";
        }
        RecentFailures.LeadFailures failures = brokers.recentFailures().leadFailures(state);
        if (!failures.brokers().isEmpty()) {
            return "the leadership returns after a period without failures (" + Sentences.clause(failures.reason())
                    + ")";
        }
        if (brokers.recentFailures().avoids(preferred)) {
            return "it " + BlockedPartitions.AVOIDED;
        }
        int index = brokers.indexOf(preferred);
        String objection = index < 0
                ? ""
                : brokers.objection(Question.LEAD, index, state.resource().requiredTags());
        if (!objection.isEmpty()) {
            return objection;
        }
        if (!state.isReady(preferred)) {
            return "its replica is not ready yet";
        }
        if (brokers.versions().keepsLeader(state.leader(), preferred)) {
            return rollout().clause() + ", so the leadership does not return to another version";
        }
        if (awaitsOwner()) {
            return "the leadership returns when no guarded action runs";
        }
        return isPaused
                ? "balance is paused by an operator, so the leadership does not return"
                : "the hand-over to it is queued";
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
        return new ReplicaShortage(image, brokers)
                .of(state)
                .orElseGet(() -> affinity.isColocated() ? affinity.movement() : affinity.movement() + balance());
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
        if (isPaused) {
            return "Balance is paused by an operator; 'muster balance resume' resumes it.";
        }
        if (rollout().isActive()) {
            return "The shares of " + state.resource().name() + " may stay uneven while "
                    + rollout().clause() + ": only brokers of that version get more.";
        }
        int unsettled = MoveBudget.used(image, brokers.recentFailures());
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
            return "It " + BlockedPartitions.AVOIDED + ".";
        }
        String first = "";
        for (int leaving : FinalReplicas.of(state)) {
            String objection = placement.objection(broker, leaving);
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
