package io.muster.controller.decide.membership;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.NodeIdRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.net.NodeId;
import io.muster.rpc.v1.AssignNodeIdReply;
import io.muster.rpc.v1.AssignNodeIdRequest;
import io.muster.text.OneLine;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Assigns the next unused node id. Ids rise, so the id of a forgotten broker is reused only after the whole range.
 *
 * @param request who asks
 * @param voters the node ids of the voters, which need not be brokers
 */
public record AssignNodeId(AssignNodeIdRequest request, Set<Integer> voters)
        implements AdminCommand<AssignNodeIdReply> {
    public AssignNodeId {
        voters = Set.copyOf(voters);
    }

    @Override
    public Decision<AssignNodeIdReply> decide(MetadataImage image, DecisionContext context) {
        if (!request.getClusterId().equals(image.clusterId())) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The directory was formatted for cluster " + OneLine.of(request.getClusterId(), 100)
                            + " and this is cluster " + image.clusterId()
                            + "; check cluster.name, controller.quorum.bootstrap.servers and log.dir.");
        }

        int range = NodeId.MAX - NodeId.FIRST_ASSIGNED + 1;
        int used = usedIds(image);
        int id = IntStream.range(used, used + range)
                .map(n -> NodeId.FIRST_ASSIGNED + n % range)
                .filter(free -> image.broker(free).isEmpty()
                        && image.removedBroker(free).isEmpty()
                        && !voters.contains(free))
                .findFirst()
                .orElseThrow(() -> new MusterException(
                        ErrorCode.FAILED_PRECONDITION, "All automatic node ids are taken; set node.id to a number."));
        return new Decision<>(
                Decision.cause(
                        CauseKind.BROKER_REGISTERED,
                        Decision.CONTROLLER,
                        "Node id " + id + " was assigned to a new broker"),
                List.of(Record.newBuilder()
                        .setNodeId(NodeIdRecord.newBuilder().setNodeId(id))
                        .build()),
                offset -> AssignNodeIdReply.newBuilder().setNodeId(id).build());
    }

    private static int usedIds(MetadataImage image) {
        if (image.lastAssignedNodeId() > 0) {
            return image.lastAssignedNodeId() - NodeId.FIRST_ASSIGNED + 1;
        }
        // The first assignment may be in the part of the log that a restore has lost.
        return Generation.of(image.nextOffset()) > 0 ? Generation.SKIPPED_NODE_IDS : 0;
    }
}
