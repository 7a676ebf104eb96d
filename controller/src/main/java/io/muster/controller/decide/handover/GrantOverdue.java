package io.muster.controller.decide.handover;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OwnershipMode;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.Released;
import java.util.List;

/**
 * A broker has missed the release deadline of token-fenced partitions: grants them to their next owners. It may still act, but its
 * storage refuses its epoch. True if something was granted.
 *
 * @param id the broker
 * @param missed the partitions, with the leader epochs that it was to release; those that have been released since are skipped
 */
public record GrantOverdue(int id, List<Released> missed) implements Command<Boolean> {
    public GrantOverdue {
        missed = List.copyOf(missed);
    }

    /** For these partitions as they are at their deadline. */
    public static GrantOverdue of(int id, List<PartitionState> states) {
        return new GrantOverdue(id, states.stream().map(ReportReleased::of).toList());
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        PartitionTransitions transitions = new PartitionTransitions(image, context);
        int done = 0;
        for (; done < missed.size() && !transitions.isFull(); done++) {
            Released late = missed.get(done);
            image.partition(late.getResourceId(), late.getPartition())
                    .filter(now -> now.releasing() == id && now.leaderEpoch() == late.getLeaderEpoch())
                    .filter(now -> now.resource().ownership() == OwnershipMode.TOKEN_FENCED)
                    .ifPresent(transitions.grants()::released);
        }
        return transitions
                .decision(
                        CauseKind.LEASE_OVER,
                        Decision.CONTROLLER,
                        "Broker " + id + " missed the release deadline of token-fenced partitions")
                .withRest(done < missed.size(), new GrantOverdue(id, missed.subList(done, missed.size())));
    }
}
