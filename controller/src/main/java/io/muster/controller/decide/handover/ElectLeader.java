package io.muster.controller.decide.handover;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.Refusal;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.FinalReplicas;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.List;

/**
 * Lets the preferred replica of a partition lead, as {@link MoveLeader} does, or holds an {@link UncleanElection}.
 *
 * @param request which partition, and whether its data may be lost
 * @param positions what the replicas of a replicated resource have reported
 */
public record ElectLeader(ElectLeaderRequest request, List<ReplicaPosition> positions)
        implements AdminCommand<ChangeReply> {
    public ElectLeader {
        positions = List.copyOf(positions);
    }

    /** Without reported positions. */
    public ElectLeader(ElectLeaderRequest request) {
        this(request, List.of());
    }

    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        if (request.getUnclean()) {
            return new UncleanElection(image, request, positions, context).decide();
        }
        if (request.hasTo() || request.getAllPartitions() || request.getPartitionsCount() > 0) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Only an unclean election takes a broker or several partitions. To hand a partition to another"
                            + " ready replica, use 'muster partitions move'.");
        }
        PartitionState state = KnownResources.partition(image, request.getResource(), request.getPartition());
        Blocker blocker = Blocker.of(image, state);
        if (blocker != Blocker.NONE) {
            throw refused(state, blocker.explain(state));
        }
        MovePartitionRequest move = MovePartitionRequest.newBuilder()
                .setResource(request.getResource())
                .setPartition(request.getPartition())
                .setTo(FinalReplicas.of(state)[0])
                .build();
        return new MoveLeader(move).decide(image, context);
    }

    static MusterException refused(PartitionState state, String why) {
        return new Refusal("No leader of " + state.name() + " was elected").conflict(why);
    }
}
