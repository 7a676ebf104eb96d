package io.muster.voter;

import io.muster.net.HostPort;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.voter.peers.LeaderWatch;
import io.muster.voter.peers.PeerDirectory;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The quorum as the {@link LeaderWatch} sees it. Thread-safe. */
final class WatchedQuorum implements LeaderWatch.Quorum {
    private final RatisMetadataLog log;
    private final LogView view;
    private final PeerDirectory peers;

    WatchedQuorum(RatisMetadataLog log, LogView view, PeerDirectory peers) {
        this.log = log;
        this.view = view;
        this.peers = peers;
    }

    @Override
    public int leaderId() {
        return view.leaderId();
    }

    @Override
    public Optional<HostPort> listenerOf(int voter) {
        return peers.endpointOf(voter).map(HostPort::parse);
    }

    @Override
    public Optional<HostPort> raftOf(int voter) {
        return view.raftOf(voter);
    }

    @Override
    public boolean hasHungUp(int voter) {
        return log.hasHungUp(voter);
    }

    @Override
    public void leaderIsGone(int leader, BooleanSupplier stillGone) {
        log.leaderIsGone(leader, stillGone);
    }
}
