package io.muster.controller.decide.balance;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.need.Need;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Revokes the leaderships that their owners have agreed to give up, without a round of {@link Balance}. The reply lists the requests that have
 * ended, including those whose move is no longer wanted.
 */
public record ContinueHandOvers(List<Request> requests) implements Command<List<ContinueHandOvers.Request>> {
    /** Broker {@code owner} was asked to hand a partition over to {@code target}. */
    public record Request(long id, long resourceId, int partition, int slot, long leaderEpoch, int owner, int target) {
        public boolean isFor(PartitionState state) {
            return state.resource().id() == resourceId && state.leader() == owner && state.leaderEpoch() == leaderEpoch;
        }

        /** The partition in {@code image}, if that leadership continues. */
        public Optional<PartitionState> current(MetadataImage image) {
            return image.partition(resourceId, partition).filter(this::isFor);
        }
    }

    public ContinueHandOvers {
        requests = List.copyOf(requests);
    }

    @Override
    public Decision<List<Request>> decide(MetadataImage image, DecisionContext context) {
        PartitionTransitions transitions = new PartitionTransitions(image, context.inOnePiece());
        LeaderReturns returns = new LeaderReturns(image, transitions, Throttle.NONE);
        List<Request> ended = new ArrayList<>();
        for (Request request : requests) {
            PartitionState state = request.current(image)
                    .map(found -> transitions.now(found.slot()))
                    .filter(request::isFor)
                    .orElse(null);
            if (state != null && state.isMoving()) {
                transitions.moves().settle(state);
            } else if (state != null && neededLeader(transitions, state) == request.target()) {
                returns.begin(state, request.target());
            }
            if (state != null && transitions.now(state.slot()).isHandingOver()) {
                askFollowers(image, transitions, returns, transitions.now(state.slot()));
            }
            if (state == null || !transitions.handOvers().isAsked(state)) {
                ended.add(request);
            }
        }
        if (transitions.isEmpty()) {
            return Decision.nothing(ended);
        }
        String sentence = "Balance: " + transitions.summary();
        return new Decision<>(
                transitions.attribution().cause(CauseKind.BALANCE, Decision.CONTROLLER, sentence),
                transitions.records(),
                offset -> ended);
    }

    private static int neededLeader(PartitionTransitions transitions, PartitionState state) {
        Need need = transitions.needs().leader(state);
        return need != null && need.canProceed() ? need.destination() : PartitionState.NONE;
    }

    /** Co-located partitions follow at once, and not with the next round. */
    private static void askFollowers(
            MetadataImage image, PartitionTransitions transitions, LeaderReturns returns, PartitionState anchor) {
        for (Resource resource : image.resourceIndex().colocated()) {
            PartitionState follower =
                    resource.affinity().colocatedWith() == anchor.resource().id()
                            ? transitions.partition(resource.id(), anchor.partition())
                            : null;
            if (follower != null && follower.isMoving()) {
                transitions.moves().settle(follower);
            } else if (follower != null && neededLeader(transitions, follower) != PartitionState.NONE) {
                returns.begin(follower, neededLeader(transitions, follower));
            }
        }
    }
}
