package io.muster.quorum.admission;

import io.muster.config.Voter;
import io.muster.metadata.image.Generation;
import io.muster.metadata.log.VoterSeat;
import io.muster.net.HostPort;
import io.muster.quorum.NewestVoters;
import io.muster.quorum.admission.PeerLog.Flag;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Answers of voters, for tests. */
public final class TestPeers {
    private TestPeers() {}

    /** An admitted voter that knows a leader. */
    public static PeerLog running(
            int node, String clusterId, long generation, List<VoterSeat> voters, long since, NewestVoters newest) {
        Set<Flag> flags = Set.of(Flag.NOTES_VOTERS, Flag.DIRECTORY_ADMITTED, Flag.ADMITTED, Flag.HAS_LEADER);
        return new PeerLog(
                node,
                clusterId,
                "d" + node,
                new PeerLog.Log(false, 0, generation, voters, since, newest),
                new PeerLog.State("", Integer.toString(node), Set.of(), flags),
                Optional.empty());
    }

    public static PeerLog running(int node, String clusterId, List<VoterSeat> voters, long since) {
        return running(node, clusterId, Generation.FIRST, voters, since, NewestVoters.UNKNOWN);
    }

    static PeerLog withLog(PeerLog peer, PeerLog.Log log) {
        return new PeerLog(peer.nodeId(), peer.clusterId(), peer.directoryId(), log, peer.state(), peer.seen());
    }

    static PeerLog withLogId(PeerLog peer, long id) {
        PeerLog.Log log = peer.log();
        return withLog(
                peer,
                new PeerLog.Log(log.isBlank(), id, log.generation(), log.voters(), log.votersSince(), log.newest()));
    }

    static PeerLog withState(PeerLog peer, Set<Integer> listed, Flag... flags) {
        var state = new PeerLog.State(peer.state().clusterName(), peer.state().raftId(), listed, Set.of(flags));
        return new PeerLog(peer.nodeId(), peer.clusterId(), peer.directoryId(), peer.log(), state, peer.seen());
    }

    static List<Voter> voters(Collection<Integer> ids) {
        return ids.stream()
                .sorted()
                .map(id -> new Voter(id, new HostPort("h", id)))
                .toList();
    }

    static List<VoterSeat> seats(Collection<Integer> ids) {
        return ids.stream()
                .sorted()
                .map(id -> new VoterSeat(Integer.toString(id), id, "h:" + id))
                .toList();
    }
}
