package io.muster.routes;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of partition leadership at one offset of the metadata log. Immutable; query the {@link RouteSource} again for newer ones. Use it
 * to route requests, not to decide who may act: only an {@code Ownership} proves that.
 */
public interface Routes {
    /** The offset in the metadata log that these routes reflect; 0 if nothing is known yet. Newer routes never have a lower one. */
    long offset();

    /** Names of all resources, in order. */
    List<String> resources();

    /** The partition count of a resource; 0 if there is no such resource. */
    int partitionsOf(String resource);

    /** The leader of a partition; empty if it has none now, or does not exist. */
    Optional<Leader> leaderOf(String resource, int partition);

    /** The replicas of a partition, the preferred leader first; empty if it does not exist. */
    default List<Replica> replicasOf(String resource, int partition) {
        return List.of();
    }

    /** True if the resource exists and is replicated, so that its ready replicas have every acknowledged write. */
    default boolean isReplicated(String resource) {
        return false;
    }

    /**
     * The partition of a key, as Kafka's default partitioner chooses it for a record with that key. Adding partitions to the resource
     * moves keys.
     *
     * @return -1 if there is no such resource; {@link #leaderOf} is then empty
     */
    default int partitionOf(String resource, byte[] key) {
        return partitionOf(key, partitionsOf(resource));
    }

    /** Like {@link #partitionOf(String, byte[])}, for the key in UTF-8. */
    default int partitionOf(String resource, String key) {
        return partitionOf(resource, key.getBytes(StandardCharsets.UTF_8));
    }

    /** The partition of a key for the given partition count; -1 if there are no partitions. */
    static int partitionOf(byte[] key, int partitions) {
        return partitions <= 0 ? -1 : (KeyHash.of(key) & Integer.MAX_VALUE) % partitions;
    }

    /** All registered brokers, including fenced ones, sorted by node id. */
    List<Member> members();

    /** A broker; empty if it is not registered. */
    Optional<Member> member(int nodeId);
}
