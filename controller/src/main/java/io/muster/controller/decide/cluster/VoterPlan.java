package io.muster.controller.decide.cluster;

import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.Voters;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.record.PeerVersion;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Who will vote after a change, checked. The quorum must be able to decide afterwards with the voters that answer now, as etcd's strict
 * reconfiguration demands. Pure.
 *
 * @param next the voters that there will be; the same as now if nothing has to change
 * @param sentence what is changed
 */
public record VoterPlan(List<VoterSeat> next, String sentence) {
    public VoterPlan {
        next = List.copyOf(next);
    }

    /**
     * Plans what {@code request} asks for.
     *
     * @param now the voters as Raft knows them
     * @param statuses what the leader knows of them
     * @param silentMs a voter that has been silent for longer does not count
     * @param newcomer how the node that is to be added describes itself; empty if none is, or it does not answer
     * @throws MusterException with the reason if it cannot be done, or would do harm
     */
    public static VoterPlan of(
            ChangeVotersRequest request,
            String clusterId,
            List<VoterSeat> now,
            List<VoterStatus> statuses,
            long silentMs,
            Optional<DescribeNodeReply> newcomer) {
        if (!request.hasAdd() && !request.hasRemove()) {
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, "The request names no voter to add or to remove.");
        }
        List<VoterSeat> next = new ArrayList<>(now);
        List<String> parts = new ArrayList<>();
        if (request.hasRemove()) {
            int gone = request.getRemove();
            boolean isVoter = next.removeIf(seat -> seat.nodeId() == gone);
            if (!isVoter && !request.hasAdd()) {
                return new VoterPlan(now, "Node " + gone + " is not a voter");
            }
            if (!isVoter) {
                return finishedReplacement(request, clusterId, now, newcomer);
            }
            parts.add("node " + gone + " was removed from the quorum");
        }
        if (request.hasAdd()) {
            VoterSeat added = seat(request.getAdd(), clusterId, now, newcomer);
            if (now.contains(added) && request.hasRemove() && request.getRemove() != added.nodeId()) {
                throw refusal("Node " + added.nodeId() + " is a voter already, so it cannot replace voter "
                        + request.getRemove() + ". Name another node, or use 'muster quorum remove-voter "
                        + request.getRemove() + "'.");
            }
            if (now.contains(added)) {
                return new VoterPlan(now, "Node " + added.nodeId() + " is already a voter");
            }
            if (request.getOnlyToReplaceItself()) {
                checkReplacesItself(added, now, statuses);
            }
            boolean isReplaced = next.removeIf(seat -> seat.nodeId() == added.nodeId());
            next.add(added);
            parts.add("node " + added.nodeId()
                    + (isReplaced ? " rejoined the quorum with a new directory" : " joined the quorum"));
        }
        checkMajority(now, next, Voters.of(statuses, silentMs));
        int failures = (next.size() - 1) / 2;
        return new VoterPlan(
                next,
                Sentences.begin(String.join(", ", parts)) + "; a quorum of " + next.size() + " tolerates "
                        + Sentences.count(failures, "failure"));
    }

    /** No operator has asked for this change, so it must neither evict a voter nor bring a removed one back. */
    private static void checkReplacesItself(VoterSeat added, List<VoterSeat> now, List<VoterStatus> statuses) {
        int node = added.nodeId();
        if (now.stream().noneMatch(added::succeeds)) {
            throw refusal("The quorum has no voter " + node + " at " + added.endpoint()
                    + ". To add this node, run 'muster quorum add-voter " + node + "'.");
        }
        if (statuses.stream().anyMatch(voter -> voter.nodeId() == node && voter.isRunning())) {
            throw refusal("Voter " + node + " still responds, so it was not replaced. Give each node its own node.id.");
        }
    }

    /** The old node is no voter. That is a retry if the new one votes already, and otherwise a mistake. */
    private static VoterPlan finishedReplacement(
            ChangeVotersRequest request, String clusterId, List<VoterSeat> now, Optional<DescribeNodeReply> newcomer) {
        int added = request.getAdd();
        if (now.stream().anyMatch(seat -> seat.nodeId() == added)
                && now.contains(seat(added, clusterId, now, newcomer))) {
            return new VoterPlan(
                    now, "Node " + added + " is already a voter, and node " + request.getRemove() + " is not a voter");
        }
        throw new MusterException(
                ErrorCode.NOT_FOUND,
                "Node " + request.getRemove()
                        + " is not a voter, so it cannot be replaced. 'muster quorum status' shows the voters; 'muster quorum "
                        + "add-voter " + added + "' adds one without removing another.");
    }

    private static VoterSeat seat(
            int node, String clusterId, List<VoterSeat> now, Optional<DescribeNodeReply> newcomer) {
        DescribeNodeReply answer = newcomer.orElseThrow(() -> refusal("Node " + node
                + " does not respond. Start it with the controller role, and give its gRPC listener with --listener if it is"
                + " not a broker."));
        if (answer.getNodeId() != node || !answer.getClusterId().equals(clusterId)) {
            throw refusal("That address belongs to node " + answer.getNodeId() + " of cluster " + answer.getClusterId()
                    + ", not node " + node + " of this cluster.");
        }
        PeerVersion version = PeerVersion.of(answer);
        if (!version.isSupported()) {
            throw refusal(version.refusal("Node " + node));
        }
        if (answer.getRaftId().isEmpty()) {
            throw refusal("Node " + node + " has no controller role. Add 'controller' to its process.roles, set its"
                    + " quorum.listener, and restart it.");
        }
        if (answer.getAwaitsAddition() && VoterSeat.isInitial(answer.getRaftId())) {
            throw refusal("Node " + node
                    + " has not reached a voter that knows the controller yet. Check its log, and retry.");
        }
        Optional<VoterSeat> same = now.stream()
                .filter(seat -> seat.raftId().equals(answer.getRaftId()))
                .findFirst();
        if (same.isPresent()) {
            if (!same.get().endpoint().equals(answer.getQuorumEndpoint())) {
                throw refusal("Node " + node + " is already a voter, and the others know its quorum.listener as "
                        + same.get().endpoint()
                        + ", which cannot change. Remove it, move its log.dir aside, and add it again.");
            }
            return same.get();
        }
        if (VoterSeat.isInitial(answer.getRaftId())) {
            throw refusal("Node " + node
                    + " has not found this quorum, or still has the directory of a former voter. Its log says which. Check that it "
                    + "can reach the voters and that its former log.dir was moved aside, and retry.");
        }
        return new VoterSeat(answer.getRaftId(), node, answer.getQuorumEndpoint());
    }

    private static void checkMajority(List<VoterSeat> now, List<VoterSeat> next, Voters before) {
        if (next.isEmpty()) {
            throw refusal("The last voter cannot be removed.");
        }
        Voters after = new Voters(
                next.stream().map(VoterSeat::nodeId).collect(Collectors.toSet()),
                next.stream()
                        .filter(seat -> !now.contains(seat)
                                || before.running().contains(seat.nodeId())) // a new one has just answered
                        .map(VoterSeat::nodeId)
                        .collect(Collectors.toSet()));
        if (!after.haveMajority()) {
            throw refusal("Only " + after.running().size() + " of the " + next.size()
                    + " resulting voters respond, so the quorum would have no majority. Replace or restart the voters that are "
                    + "down first.");
        }
    }

    private static MusterException refusal(String sentence) {
        return new MusterException(ErrorCode.FAILED_PRECONDITION, sentence);
    }
}
