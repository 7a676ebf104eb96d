package io.muster.quorum.admission;

import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.admission.PeerLog.Flag;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sorts the answers of other nodes by cluster. The name finds a cluster, and the log id identifies it. Pure and immutable. */
final class Peers {
    private final StartingVoter self;
    private final List<PeerLog> all;
    private final List<PeerLog> replies;

    /** That of this voter's log. A voter without one takes that of the log that has a leader. */
    private final long logId;

    private final long generation;
    private final List<PeerLog> ofThisQuorum;
    private final Optional<PeerLog> withNewestVoters;

    Peers(StartingVoter self, List<PeerLog> replies, List<PeerLog> surveyed) {
        this.self = self;
        this.replies = replies;
        this.all = Stream.concat(replies.stream(), surveyed.stream())
                .filter(peer -> !peer.directoryId().equals(self.claim().directoryId()))
                .toList();
        this.logId = self.log().id() != 0
                ? self.log().id()
                : ofThisName()
                        .filter(peer -> peer.is(Flag.HAS_LEADER))
                        .max(Comparator.comparingInt(peer -> peer.log().voters().size()))
                        .map(peer -> peer.log().id())
                        .orElse(0L);
        this.generation = self.log().generation();
        this.ofThisQuorum = all.stream().filter(this::isOfThisQuorum).toList();
        this.withNewestVoters = ofThisQuorum.stream()
                .filter(peer -> !peer.log().voters().isEmpty())
                .max(Comparator.comparingLong(peer -> peer.log().votersSince()));
    }

    Stream<PeerLog> ofThisName() {
        return all.stream().filter(this::hasThisName);
    }

    /** Of another name or another log. */
    Stream<PeerLog> foreign() {
        return all.stream().filter(this::isForeign);
    }

    /** Of this log and this generation, or blank. */
    Stream<PeerLog> ofThisQuorum() {
        return ofThisQuorum.stream();
    }

    /** Also those that a blank voter would join after a recovery. */
    Stream<PeerLog> ofThisOrNewerQuorum() {
        return all.stream().filter(peer -> !isForeign(peer) && peer.log().generation() >= generation);
    }

    /** Those of {@link #ofThisQuorum} that have checked this voter's claim. */
    Stream<PeerLog> replies() {
        return replies.stream().filter(peer -> peer.nodeId() != self.nodeId() && isOfThisQuorum(peer));
    }

    boolean haveLeader() {
        return ofThisQuorum().anyMatch(peer -> peer.is(Flag.HAS_LEADER));
    }

    /** The peer with the newest committed voters. */
    Optional<PeerLog> withNewestVoters() {
        return withNewestVoters;
    }

    /** The peer with the newest generation above this voter's. Against a quorum with a leader, only an admitted one counts. */
    Optional<PeerLog> withNewerGeneration() {
        return all.stream()
                .filter(peer -> peer.log().generation() > generation && !isForeign(peer))
                // A recovery keeps the log id, even the missing one of an old log.
                .filter(peer -> self.log().isBlank()
                        || peer.log().id() == 0
                        || peer.log().id() == logId)
                .filter(peer -> peer.is(Flag.ADMITTED) || !haveLeader())
                .max(Comparator.comparingLong(peer -> peer.log().generation()));
    }

    /** A voter of another log of this name, if that log has a leader or enough running voters to elect one. */
    Optional<PeerLog> withRivalQuorum(Set<Integer> among) {
        return ofThisName()
                .filter(peer -> peer.log().differsFrom(logId) && among.contains(peer.nodeId()))
                .filter(peer -> peer.is(Flag.HAS_LEADER)
                        || isMajority(
                                peer,
                                peer.log().voters().stream()
                                        .map(VoterSeat::nodeId)
                                        .collect(Collectors.toSet())))
                .findFirst();
    }

    /** A node of another cluster to which most of these nodes belong. */
    Optional<PeerLog> withForeignMajority(Set<Integer> nodes) {
        return foreign().filter(peer -> isMajority(peer, nodes)).findFirst();
    }

    /** Whether most of these nodes belong to the cluster of this foreign node. */
    boolean isMajority(PeerLog member, Set<Integer> nodes) {
        long alike = foreign()
                .filter(peer -> peer.clusterId().equals(member.clusterId())
                        && peer.log().id() == member.log().id())
                .map(PeerLog::nodeId)
                .filter(nodes::contains)
                .distinct()
                .count();
        return 2 * alike > nodes.size();
    }

    private boolean hasThisName(PeerLog peer) {
        return peer.clusterId().equals(self.claim().clusterId());
    }

    private boolean isForeign(PeerLog peer) {
        // A directory from a founding that never finished has records of other voters, but no log id.
        boolean isOfOtherFounding = self.log().id() != 0
                && peer.log().isBlank()
                && peer.seen()
                        .filter(seen -> seen.raftId().equals(self.claim().raftId())
                                && !seen.directoryId().equals(self.claim().directoryId()))
                        .isPresent();
        return !hasThisName(peer) || peer.log().differsFrom(logId) || isOfOtherFounding;
    }

    private boolean isOfThisQuorum(PeerLog peer) {
        return !isForeign(peer) && peer.log().generation() == generation;
    }
}
