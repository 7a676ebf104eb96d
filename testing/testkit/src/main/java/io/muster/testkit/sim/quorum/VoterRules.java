package io.muster.testkit.sim.quorum;

import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.metadata.log.VoterSeat;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import java.util.List;
import java.util.Optional;

/** The controller's judgement of a change of the voters. */
@FunctionalInterface
public interface VoterRules {
    /** The voters after the change. Throws a {@link io.muster.error.MusterException} if it is refused. */
    List<VoterSeat> next(
            ChangeVotersRequest request,
            List<VoterSeat> now,
            List<VoterStatus> statuses,
            Optional<DescribeNodeReply> newcomer);
}
