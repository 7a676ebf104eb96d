package io.muster.controller.explain;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.need.Need;
import io.muster.controller.decide.need.Reasons;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.ReplicaPlacement;
import io.muster.controller.placement.election.Dormancy;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.FinalReplicas;
import io.muster.controller.placement.rules.Question;
import io.muster.controller.placement.rules.Rollout;
import io.muster.controller.placement.rules.Separation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.BrokerAnswer;
import io.muster.rpc.v1.ExplainPartitionReply;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Why a partition is where it is, why not elsewhere, and why it does not move. Not thread-safe. */
public final class PartitionExplanation {
    private final MetadataImage image;
    private final PartitionState state;
    private final DecisionContext context;
    private final Reasons reasons;
    private final BrokerIndex brokers;
    private final ReplicaPlacement placement;
    private final @Nullable PartitionState anchor;
    private final boolean isElection;

    public PartitionExplanation(MetadataImage image, PartitionState state, DecisionContext context) {
        this.image = image;
        this.state = state;
        this.context = context;
        this.reasons = new Reasons(image, context, state);
        this.brokers = context.brokers(image);
        this.placement = new ReplicaPlacement(image, brokers, state);
        this.anchor = Colocation.anchor(image, state);
        this.isElection = Candidacies.isElection(image, state.resource());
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
        if (anchor != null && anchor.leader() == leader) {
            return "Broker " + leader + " leads it, because it leads " + anchor.name()
                    + ", which this one is co-located with.";
        }
        int preferred = FinalReplicas.of(state)[0];
        String head = "Broker " + leader + " leads it, ";
        int retry = brokers.recentFailures().retry(state);
        if (retry != PartitionState.NONE) {
            return head + "and broker " + retry + ", which has never served this resource, is being tried with it.";
        }
        if (isElection) {
            return "Broker " + leader + " owns the election.";
        }
        if (leader == preferred) {
            // This is not why it got the partition: a successor becomes the first replica when the lost one is
            // replaced.
            return head + "and is now its first replica.";
        }
        Need need = reasons.needs().leader(state);
        String role = anchor == null ? " is the preferred leader: " : " is to lead it: ";
        return head + "and broker " + (need == null ? preferred : need.destination()) + role
                + (need == null ? "it takes over after the move" : reasons.ofLeader(need)) + ".";
    }

    private String movement() {
        if (state.isHandingOver()
                && image.broker(state.releasing()).filter(Broker::isLive).isEmpty()) {
            return "Broker " + state.releasing() + " is fenced, and the next owner waits for the end of its lease.";
        }
        if (state.isHandingOver()) {
            return "A hand-over is in progress: broker " + state.releasing() + " has to release it"
                    + (state.target() == PartitionState.NONE ? "." : ", then broker " + state.target() + " leads it.")
                    + (brokers.recentFailures().busy().contains(state.slot())
                            ? " It waits for a guarded action or a callback that has not returned."
                            : "");
        }
        if (brokers.recentFailures().awaitingOwner().contains(state.slot())) {
            return "A hand-over waits for guarded actions on broker " + state.leader() + ", which serves it meanwhile. "
                    + WaitingMoves.remedy(state);
        }
        if (Dormancy.isDormant(image, state)) {
            return "It is dormant: no running broker has " + (isElection ? "entered its election." : "its code.");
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
            Need need = reasons.needs().first(state);
            if (need != null) {
                return goal(need) + ": " + reasons.of(need).clause() + ".";
            }
            return anchor != null ? besideAnchor(anchor) : balance();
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
            case COLOCATION -> "It is to follow its co-located partition";
            case PIN -> "It is to return to broker " + need.destination() + ", to which it is pinned";
            case POLICY ->
                brokers.isMisplaced(source, state.resource())
                        ? "It has to move, because "
                                + brokers.objection(Question.HAVE_SHARE, brokers.indexOf(source), state.resource())
                        : "It shares broker " + source + " with "
                                + Objects.requireNonNull(Separation.other(image, state))
                                        .name() + ", which it is kept apart from";
        };
    }

    /** For a co-located partition that needs no move. */
    private String besideAnchor(PartitionState with) {
        if (Arrays.stream(state.replicas()).allMatch(with::hasReplica)) {
            return "It moves together with " + with.name() + ", its co-located partition.";
        }
        return "It cannot be placed with " + with.name() + ", its co-located partition: "
                + Arrays.stream(with.replicas())
                        .filter(id -> !state.hasReplica(id))
                        .mapToObj(id -> brokers.recentFailures().avoids(id)
                                ? "broker " + id + " " + Reasons.AVOIDED
                                : brokers.objection(Question.RECEIVE, brokers.indexOf(id), state.resource()))
                        .filter(objection -> !objection.isEmpty())
                        .findFirst()
                        .orElse("that one has to move first")
                + ".";
    }

    /** What balance means to do with a partition that is placed on its own. */
    private String balance() {
        List<Integer> candidates = Candidacies.of(image, state.resource());
        if (!candidates.isEmpty()) {
            return "It does not move: " + Reasons.STAYS_WITH_OWNER + ". Entered: " + Sentences.brokers(candidates)
                    + ".";
        }
        if (image.sets().isPinned(state.slot())) {
            return "It does not move: an operator has pinned it; 'muster partitions unpin " + state.name()
                    + "' unpins it.";
        }
        if (IntStream.range(0, brokers.size()).map(brokers::id).noneMatch(placement::isOutsideShare)) {
            return placement.isByLoad()
                    ? "It does not move: that would not improve the balance of the reported load enough."
                    : "It does not move: all brokers have their fair share of "
                            + state.resource().name() + ".";
        }
        if (reasons.needs().isBalancePaused()) {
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
            if (brokers.lacksOnlyRoom(b, state.resource()) && placement.isOutsideShare(brokers.id(b))) {
                return "The shares of " + state.resource().name() + " may stay uneven: "
                        + brokers.objection(Question.RECEIVE, b, state.resource()) + ".";
            }
        }
        return "The brokers do not all have their fair share of "
                + state.resource().name() + " yet; partitions move a few at a time.";
    }

    private Rollout rollout() {
        return brokers.versions().rollout();
    }

    private static String names(int[] ids) {
        return Sentences.brokers(Arrays.stream(ids).boxed().toList());
    }

    /** Why a broker holds a replica or does not. */
    public BrokerAnswer answer(int broker) {
        boolean holds = state.hasReplica(broker);
        BrokerAnswer.Builder answer = BrokerAnswer.newBuilder().setId(broker).setHolds(holds);
        if (anchor == null || state.isRemoving(broker)) {
            return answer.setReason(holds ? whyItHolds(broker) : whyNot(broker)).build();
        }
        boolean isOneTooMany = anchor.hasReplica(broker) && !holds && state.replicaCount() < anchor.replicaCount();
        return answer.setReason((anchor.hasReplica(broker) ? "It holds " : "It does not hold ") + anchor.name()
                        + ", which this one is co-located with"
                        + (isOneTooMany ? "; but this one has fewer replicas." : "."))
                .build();
    }

    private String whyItHolds(int broker) {
        if (state.isRemoving(broker)) {
            return "It drops its replica when another broker's is ready.";
        }
        if (isElection) {
            return brokers.handlesById(broker, state.resource())
                    ? "It has entered the election."
                    : "It has not entered the election; its replica is a placeholder.";
        }
        return Sentences.begin(placement.share(broker))
                + (state.isReady(broker) ? "." : "; its replica is not ready yet.");
    }

    private String whyNot(int broker) {
        if (Candidacies.of(image, state.resource()).contains(broker)) {
            return "It has entered the election, and waits"
                    + (state.leader() == PartitionState.NONE ? "." : " while broker " + state.leader() + " owns it.");
        }
        if (brokers.recentFailures().avoids(broker)) {
            return "It " + Reasons.AVOIDED + ".";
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
