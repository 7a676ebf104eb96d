package io.muster.voter;

import io.muster.config.Voter;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.VoterSeat;
import io.muster.net.HostPort;
import io.muster.quorum.engine.RatisMetadataLog;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The image, the leader and the voters as this voter's log has them. The image and the leader stay hidden until the log is loaded and
 * names this voter, so that nothing acts on them earlier. Each start of the process begins hidden. Thread-safe.
 */
final class LogView {
    private final RatisMetadataLog log;
    private volatile boolean isLoaded;

    LogView(RatisMetadataLog log) {
        this.log = log;
    }

    void markLoaded() {
        isLoaded = true;
    }

    /** The voter has diverged, and will start again with a blank log. */
    void hide() {
        isLoaded = false;
    }

    boolean isLoaded() {
        return isLoaded;
    }

    MetadataImage image() {
        return isLoaded ? log.image() : MetadataImage.EMPTY;
    }

    /** Node id of the leader as this voter knows it; -1 for none. */
    int leaderId() {
        return isLoaded ? log.leadership().leaderId() : -1;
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

    Set<Integer> allVotersExcept(int node) {
        return allVoters().stream().filter(id -> id != node).collect(Collectors.toSet());
    }

    Optional<HostPort> raftOf(int node) {
        return log.voters().stream()
                .filter(voter -> voter.id() == node)
                .findFirst()
                .map(Voter::endpoint);
    }
}
