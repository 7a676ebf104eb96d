package io.muster.voter;

import io.muster.config.Voter;
import io.muster.controller.liveness.VoterSigns;
import io.muster.metadata.log.VoterSeat;
import io.muster.net.HostPort;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.voter.peers.LeaderWatch;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The signs of life of the other voters that this one sees, for the {@link LeaderWatch} and for the controller. Thread-safe. */
final class QuorumSigns implements VoterSigns, LeaderWatch.Quorum {
    private final RatisMetadataLog log;
    private final IntSupplier leaderId;
    private volatile IntFunction<Optional<String>> finder = id -> Optional.empty();
    private volatile @Nullable LeaderWatch watch;

    QuorumSigns(RatisMetadataLog log, IntSupplier leaderId) {
        this.log = log;
        this.leaderId = leaderId;
    }

    /** Sets how the gRPC listener of a voter is found. */
    void findEndpointsBy(IntFunction<Optional<String>> newFinder) {
        finder = newFinder;
    }

    /** Sets the watch that detects a dead leader process. Without it {@link #isGone} is always false. */
    void watchedBy(LeaderWatch newWatch) {
        watch = newWatch;
    }

    private Optional<Voter> voter(int node) {
        return log.voters().stream().filter(voter -> voter.id() == node).findFirst();
    }

    /** During a change, the old and the new ones: a lease needs both until the change is applied. */
    Set<Integer> allVoters() {
        return Stream.of(log.seats(), log.allSeats(), log.settledSeats())
                .flatMap(List::stream)
                .map(VoterSeat::nodeId)
                .collect(Collectors.toSet());
    }

    Set<Integer> votersExcept(int node) {
        return log.voters().stream().map(Voter::id).filter(id -> id != node).collect(Collectors.toSet());
    }

    // ---- for the controller

    @Override
    public boolean isVoter(int node) {
        return log.isVoter(node);
    }

    @Override
    public OptionalLong lastHeardNs(int node) {
        return log.lastHeardNs(node);
    }

    @Override
    public Optional<RaftEndpoint> raftEndpoint(int node) {
        return raftOf(node).map(raft -> new RaftEndpoint(raft.host(), raft.port()));
    }

    @Override
    public boolean isGone(int node, String incarnation) {
        LeaderWatch now = watch;
        return now != null && now.isGone(node, incarnation);
    }

    // ---- for the watch over the leader

    @Override
    public int leaderId() {
        return leaderId.getAsInt();
    }

    @Override
    public Optional<HostPort> listenerOf(int voter) {
        return finder.apply(voter).map(HostPort::parse);
    }

    @Override
    public Optional<HostPort> raftOf(int voter) {
        return voter(voter).map(Voter::endpoint);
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
