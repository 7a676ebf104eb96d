package io.muster.routes;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What has changed since the last call of a {@link RoutesListener}. If something changed twice meanwhile, only the result is here.
 *
 * @param routes the routes after the change
 * @param leaders partitions that have another leader, or another epoch of the same one, and those that were created or deleted; in order
 *     of resource and number
 * @param members brokers that joined, left, or changed their state or addresses; in order of node id
 * @param replicas partitions of replicated resources that were created, or have other replicas or another ready set; in order of resource
 *     and number
 */
public record RoutesChange(
        Routes routes, List<LeaderChange> leaders, List<MemberChange> members, List<ReplicasChange> replicas) {
    /** Without changes of replicas. */
    public RoutesChange(Routes routes, List<LeaderChange> leaders, List<MemberChange> members) {
        this(routes, leaders, members, List.of());
    }

    /** The changes of replicas of this resource alone. */
    public List<ReplicasChange> replicasOf(String resource) {
        return replicas.stream()
                .filter(change -> change.resource().equals(resource))
                .toList();
    }

    /** The changes of this resource alone. */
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
     * @param before who led it; null for nobody
     * @param after who leads it now; null for nobody, or if the partition was deleted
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
     * @param before null if the cluster did not know it
     * @param after null if the cluster does not know it any more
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
