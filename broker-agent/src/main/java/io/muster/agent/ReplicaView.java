package io.muster.agent;

import io.muster.routes.Leader;
import io.muster.routes.Replica;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One replica's view of a replicated partition. Immutable.
 *
 * @param partition the partition
 * @param self this replica; send it to the leader with each position
 * @param leader the leader; null if there is none
 * @param replicas all replicas, this one included, with their endpoints and whether they are ready
 * @param minReady the ready replicas that a write needs, the leader included
 */
public record ReplicaView(
        Partition partition, Follower self, @Nullable Leader leader, List<Replica> replicas, int minReady) {
    public ReplicaView {
        replicas = List.copyOf(replicas);
    }

    /** The epoch of the leader, or of the last one. Reject all further messages from a leader with a lower epoch. */
    public long leaderEpoch() {
        return self.leaderEpoch();
    }

    /** The leader to copy from; empty if there is none, or it is this broker. */
    public Optional<Leader> leaderToFollow() {
        return Optional.ofNullable(leader).filter(known -> known.nodeId() != self.nodeId());
    }

    /** The node ids of the ready replicas. A view may be stale, so only the {@link ReadySet} determines whether a write may be acknowledged. */
    public Set<Integer> ready() {
        return replicas.stream().filter(Replica::isReady).map(Replica::nodeId).collect(Collectors.toUnmodifiableSet());
    }
}
