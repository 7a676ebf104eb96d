package io.muster.voter;

import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.NewestVoters;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.admission.PeerLog;
import io.muster.quorum.wire.RatisIds;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.VoterClaim;
import java.util.Optional;

/** Converts what voters tell each other about their logs to and from wire messages. Stateless. */
final class VoterClaims {
    private VoterClaims() {}

    static DescribeNodeRequest question(io.muster.quorum.admission.VoterClaim own, boolean takesPart, long generation) {
        return DescribeNodeRequest.newBuilder()
                .setVoter(toWire(own))
                .setTakesPart(takesPart)
                .setGeneration(generation)
                .build();
    }

    static PeerLog answer(DescribeNodeReply reply) {
        return new PeerLog(
                reply.getNodeId(),
                reply.getClusterId(),
                reply.getDirectoryId(),
                reply.getRaftLogBlank(),
                reply.getKnownDirectoriesMap(),
                reply.getNotesVoters(),
                reply.hasSeen() ? Optional.of(fromWire(reply.getSeen())) : Optional.empty(),
                reply.getRaftVotersList().stream().map(VoterClaims::seat).toList(),
                reply.getRaftVotersSince(),
                reply.getGeneration(),
                new NewestVoters(reply.getNewestRaftIdsSince(), reply.getNewestRaftIdsList()));
    }

    /** Reads {@code raftId@host:port}. */
    private static VoterSeat seat(String text) {
        int at = text.indexOf('@');
        String raftId = text.substring(0, at);
        return new VoterSeat(raftId, RatisIds.nodeId(raftId), text.substring(at + 1));
    }

    static VoterClaim toWire(io.muster.quorum.admission.VoterClaim claim) {
        return VoterClaim.newBuilder()
                .setNodeId(claim.nodeId())
                .setClusterId(claim.clusterId())
                .setDirectoryId(claim.directoryId())
                .setStart(claim.start())
                .setRun(claim.run())
                .setTerm(claim.reached().term())
                .setLastTerm(claim.reached().lastTerm())
                .setLastIndex(claim.reached().lastIndex())
                .setRaftId(claim.raftId())
                .build();
    }

    static io.muster.quorum.admission.VoterClaim fromWire(VoterClaim wire) {
        return new io.muster.quorum.admission.VoterClaim(
                wire.getNodeId(),
                wire.getClusterId(),
                wire.getDirectoryId(),
                wire.getStart(),
                wire.getRun(),
                new VoterPosition(wire.getTerm(), wire.getLastTerm(), wire.getLastIndex()),
                wire.getRaftId().isEmpty() ? Integer.toString(wire.getNodeId()) : wire.getRaftId());
    }
}
