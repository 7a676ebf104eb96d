package io.muster.controller.decide.resource;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import java.util.Optional;

/** What a cluster holds at most. Stateless. */
public final class ClusterRoom {
    /** Most partitions of all resources together. */
    public static final int MAX_TOTAL_PARTITIONS = 2_000_000;
    /** Most replicas of all partitions together: each takes memory on every node. */
    public static final int MAX_TOTAL_REPLICAS = 6_000_000;

    /** Most resources: each takes memory on every voter, and a round of balance reads them all. */
    public static final int MAX_RESOURCES = 200_000;

    private ClusterRoom() {}

    /** A clause that says what to do if no further resource may be created; empty if there is room. */
    static Optional<String> problemWithOneMore(int resources) {
        return resources < MAX_RESOURCES
                ? Optional.empty()
                : Optional.of(
                        "the cluster has " + resources + " resources and its limit is " + MAX_RESOURCES
                                + "; delete resources that are no longer needed, or let several users share the partitions of one");
    }

    /**
     * What is wrong with more partitions or replicas, a clause that says what to do; empty if there is room.
     *
     * @param resource what is to have them
     * @param morePartitions new partitions
     * @param moreReplicas new replicas, of old partitions too
     */
    static Optional<String> problem(Resource resource, int morePartitions, long moreReplicas, MetadataImage image) {
        long partitions = image.resourceIndex().partitions() + morePartitions;
        long replicas = image.resourceIndex().replicas() + moreReplicas;
        if (partitions > MAX_TOTAL_PARTITIONS) {
            return Optional.of(tooMany(morePartitions, partitions, MAX_TOTAL_PARTITIONS, "partitions"));
        }
        if (replicas > MAX_TOTAL_REPLICAS) {
            return Optional.of(tooMany(moreReplicas, replicas, MAX_TOTAL_REPLICAS, "replicas"));
        }
        return MemoryRoom.problem(resource, morePartitions, moreReplicas, image);
    }

    private static String tooMany(long more, long total, long limit, String what) {
        return more + " more " + what + " would make " + total + " and the limit of a cluster is " + limit
                + "; request fewer, or delete resources that are no longer needed";
    }
}
