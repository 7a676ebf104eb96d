package io.muster.testkit.sim.node;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.cluster.Reconfiguration;
import io.muster.controller.decide.cluster.Reconfiguration.Step;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.metadata.log.VoterSeat;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.testkit.sim.quorum.VoterRules;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;

/** Drives the controller's {@link Reconfiguration} within one simulated instant: Raft's part always commits. */
record SimReconfiguration(String clusterId, IntSupplier leader) implements VoterRules {
    @Override
    public List<VoterSeat> next(
            ChangeVotersRequest request,
            List<VoterSeat> now,
            List<VoterStatus> statuses,
            Optional<DescribeNodeReply> newcomer) {
        var change = new Reconfiguration(request, clusterId, now, newcomer);
        Step step = Step.POLL;
        for (long elapsedMs = 0; step != Step.RECORD && step != Step.REPLY; elapsedMs += 1_000) {
            step = switch (step) {
                // An empty image skips the check of the node's broker, which the fault kills in any case.
                case POLL -> change.poll(MetadataImage.EMPTY, DecisionContext.at(0), statuses, elapsedMs);
                case VALIDATE -> change.validated(ChangeReply.getDefaultInstance(), leader.getAsInt());
                case RESIGN -> throw change.resigned(false);
                default -> change.committed();
            };
        }
        return change.next();
    }
}
