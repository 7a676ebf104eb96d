package io.muster.testkit.sim.quorum;

import io.muster.config.Voter;
import io.muster.error.MusterException;
import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.record.PeerVersion;
import io.muster.net.HostPort;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.testkit.sim.world.AddressBook;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Who votes. Voters come and go one at a time, if the real controller lets them ({@link VoterRules}). A node that was removed or lost its disk comes back under
 * another Raft id. Not thread-safe.
 */
final class SimMembers {
    private static final long SILENT_MS = 60_000;

    private final String clusterId;
    private final VoterRules rules;
    private List<VoterSeat> seats;
    /** The seats with parsed addresses, which every step of a voter reads. */
    private List<Voter> voters;

    private int changes;

    /** The last Raft id of each voter that was added later. */
    private final Map<Integer, String> addedAs = new HashMap<>();

    SimMembers(String clusterId, List<Integer> ids, VoterRules rules) {
        this.rules = rules;
        this.clusterId = clusterId;
        this.seats = ids.stream()
                .map(id -> new VoterSeat(Integer.toString(id), id, endpoint(id)))
                .toList();
        this.voters = votersOf(seats);
    }

    private static String endpoint(int id) {
        return new HostPort(AddressBook.nameOf(id), 1).toString();
    }

    boolean has(int id) {
        for (VoterSeat seat : seats) {
            if (seat.nodeId() == id) {
                return true;
            }
        }
        return false;
    }

    List<VoterSeat> seats() {
        return seats;
    }

    String raftId(int id) {
        return addedAs.getOrDefault(id, Integer.toString(id));
    }

    int size() {
        return seats.size();
    }

    List<Voter> voters() {
        return voters;
    }

    private static List<Voter> votersOf(List<VoterSeat> seats) {
        return seats.stream()
                .map(seat -> new Voter(seat.nodeId(), HostPort.parse(seat.endpoint())))
                .toList();
    }

    /** @param answering the voters that answer the leader; false if the controller refuses */
    boolean remove(int id, Collection<Integer> answering) {
        return change(ChangeVotersRequest.newBuilder().setRemove(id).build(), answering, Optional.empty());
    }

    /** @param answering the voters that answer the leader; false if the controller refuses */
    boolean add(int id, Collection<Integer> answering) {
        DescribeNodeReply newcomer = DescribeNodeReply.newBuilder()
                .setProtocol(PeerVersion.PROTOCOL)
                .setNodeId(id)
                .setClusterId(clusterId)
                .setRaftId(id + "-" + changes)
                .setQuorumEndpoint(endpoint(id))
                .build();
        return change(
                ChangeVotersRequest.newBuilder()
                        .setAdd(id)
                        .setOnlyToReplaceItself(has(id))
                        .build(),
                answering,
                Optional.of(newcomer));
    }

    private boolean change(
            ChangeVotersRequest request, Collection<Integer> answering, Optional<DescribeNodeReply> newcomer) {
        List<VoterStatus> statuses = seats.stream()
                .map(seat -> new VoterStatus(
                        seat.nodeId(),
                        seat.raftId(),
                        seat.endpoint(),
                        0,
                        answering.contains(seat.nodeId()) ? 0 : SILENT_MS))
                .toList();
        try {
            seats = rules.next(request, seats, statuses, newcomer);
            voters = votersOf(seats);
            changes++;
            newcomer.ifPresent(node -> addedAs.put(node.getNodeId(), node.getRaftId()));
            return true;
        } catch (MusterException refused) {
            return false;
        }
    }
}
