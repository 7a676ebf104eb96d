package io.muster.voter;

import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.record.PeerVersion;
import io.muster.quorum.NewestVoters;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.admission.PeerLog;
import io.muster.quorum.admission.PeerLog.Flag;
import io.muster.quorum.wire.RatisIds;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeReplyOrBuilder;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.VoterClaim;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    static PeerLog answer(DescribeNodeReplyOrBuilder reply) {
        boolean isLoaded = reply.getRaftVotersCount() > 0;
        var log = new PeerLog.Log(
                reply.getRaftLogBlank(),
                reply.getAppliedOffset() > 0 ? reply.getLogId() : reply.getStoredLogId(),
                reply.getGeneration(),
                (isLoaded ? reply.getRaftVotersList() : reply.getStoredRaftVotersList())
                        .stream().map(VoterClaims::seat).toList(),
                isLoaded ? reply.getRaftVotersSince() : reply.getStoredRaftVotersSince(),
                new NewestVoters(reply.getNewestRaftIdsSince(), reply.getNewestRaftIdsList()));
        var state = new PeerLog.State(
                reply.getClusterName(),
                reply.getRaftId(),
                reply.getQuorumVotersList().stream()
                        .map(voter -> seat(voter).nodeId())
                        .collect(Collectors.toSet()),
                Stream.of(Flag.values()).filter(flag -> isSet(flag, reply)).collect(Collectors.toSet()));
        return new PeerLog(
                reply.getNodeId(),
                reply.getClusterId(),
                reply.getDirectoryId(),
                log,
                state,
                reply.hasSeen() ? Optional.of(fromWire(reply.getSeen())) : Optional.empty());
    }

    private static boolean isSet(Flag flag, DescribeNodeReplyOrBuilder reply) {
        return switch (flag) {
            case UNSUPPORTED_RELEASE -> !PeerVersion.of(reply).isSupported();
            case PREVIOUS_RELEASE -> PeerVersion.of(reply).isPrevious();
            case NOTES_VOTERS -> reply.getNotesVoters();
            case DIRECTORY_ADMITTED -> reply.getKnownDirectoriesCount() > 0 || reply.getAdmitted();
            case ADMITTED -> reply.getAdmitted();
            case HAS_LEADER -> reply.getControllerId() >= 0;
            case AWAITS_ADDITION -> reply.getAwaitsAddition();
            case KNOWS_LOG -> reply.getKnowsLog();
        };
    }

    /** The fields of a reply that come from a voter's disk and its admission. */
    static DescribeNodeReply.Builder toWire(PeerLog own) {
        return DescribeNodeReply.newBuilder()
                .setRaftLogBlank(own.log().isBlank())
                .setStoredLogId(own.log().id())
                .setGeneration(own.log().generation())
                .addAllStoredRaftVoters(toWire(own.log().voters()))
                .setStoredRaftVotersSince(own.log().votersSince())
                .setRaftId(own.state().raftId())
                .setNotesVoters(own.is(Flag.NOTES_VOTERS))
                .setAdmitted(own.is(Flag.ADMITTED))
                .setAwaitsAddition(own.is(Flag.AWAITS_ADDITION))
                .setKnowsLog(own.is(Flag.KNOWS_LOG));
    }

    static List<String> toWire(List<VoterSeat> voters) {
        return voters.stream()
                .map(seat -> seat.raftId() + "@" + seat.endpoint())
                .toList();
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
                .setLogId(claim.logId())
                .setRecordsTruncations(claim.recordsTruncations())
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
                wire.getRaftId().isEmpty() ? Integer.toString(wire.getNodeId()) : wire.getRaftId(),
                wire.getLogId(),
                wire.getRecordsTruncations());
    }
}
