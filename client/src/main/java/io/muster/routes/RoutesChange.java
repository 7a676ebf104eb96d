package io.muster.routes;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes since the last call of a {@link RoutesListener}. Successive changes are coalesced into their net result.
 *
 * @param routes the routes after the change
 * @param leaders partitions that have a new leader or leader epoch, and those that were created or deleted; sorted by resource and number
 * @param members brokers that joined, left, or changed their state or addresses; sorted by node id
 * @param replicas partitions of replicated resources that were created, or whose replicas or ready set changed; sorted by resource and number
 */
public record RoutesChange(
        Routes routes, List<LeaderChange> leaders, List<MemberChange> members, List<ReplicasChange> replicas) {
    /** The replica changes of one resource. */
    public List<ReplicasChange> replicasOf(String resource) {
        return replicas.stream()
                .filter(change -> change.resource().equals(resource))
                .toList();
    }

    /** The leader changes of one resource. */
    public List<LeaderChange> leadersOf(String resource) {
        return leaders.stream()
                .filter(change -> change.resource().equals(resource))
                .toList();
    }

    /**
     * A partition whose leader has changed, or that was created or deleted.
     *
     * @param resource its resource
     * @param partition its number
     * @param before the previous leader; null if there was none
     * @param after the new leader; null if there is none, or if the partition was deleted
     */
    public record LeaderChange(
            String resource,
            int partition,
            @Nullable Leader before,
            @Nullable Leader after) {}

    /**
     * A broker that has changed.
     *
     * @param nodeId its node id
     * @param before null if it was not registered
     * @param after null if it is no longer registered
     */
    public record MemberChange(
            int nodeId, @Nullable Member before, @Nullable Member after) {}

    /**
     * A replicated partition whose replicas or ready set have changed.
     *
     * @param resource its resource
     * @param partition its number
     * @param after its replicas now
     */
    public record ReplicasChange(String resource, int partition, List<Replica> after) {}
}
