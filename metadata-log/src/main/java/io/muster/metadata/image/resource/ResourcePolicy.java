package io.muster.metadata.image.resource;

import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.ProofOfDeath;
import io.muster.log.v1.ResourcePolicyRecord;
import java.util.Map;
import java.util.TreeMap;

/**
 * What operators may change about a resource while it exists.
 *
 * @param replicationFactor wanted replicas of each partition
 * @param requiredTags tags that a broker must carry to host a replica
 * @param proofOfDeath whether the next owner is granted at once when the last one is proved dead
 * @param weight how heavy one partition is, in hundredths; {@link #NORMAL_WEIGHT} if 0 is given
 * @param isPaused true if nobody is to lead its partitions
 * @param failures what counts when brokers fail
 * @param affinity the resource that its partitions are placed by, if any
 * @param properties what the application wants to know about it; nothing here reads them
 */
public record ResourcePolicy(
        int replicationFactor,
        Map<String, String> requiredTags,
        ProofOfDeath proofOfDeath,
        int weight,
        boolean isPaused,
        FailurePolicy failures,
        Affinity affinity,
        Map<String, String> properties) {
    /** The weight of a partition that nobody has called light or heavy. */
    public static final int NORMAL_WEIGHT = 100;

    public ResourcePolicy {
        requiredTags = Map.copyOf(requiredTags);
        properties = Map.copyOf(properties);
        weight = weight == 0 ? NORMAL_WEIGHT : weight;
    }

    public static ResourcePolicy of(ResourcePolicyRecord record) {
        return new ResourcePolicy(
                record.getReplicationFactor(),
                record.getRequiredTagsMap(),
                record.getProofOfDeath(),
                record.getWeight(),
                record.getPaused(),
                record.getFailures(),
                new Affinity(record.getColocatedWith(), record.getApartFrom()),
                record.getPropertiesMap());
    }

    /** The record that gives a resource this policy. */
    public ResourcePolicyRecord toRecord(long resourceId) {
        return ResourcePolicyRecord.newBuilder()
                .setResourceId(resourceId)
                .setReplicationFactor(replicationFactor)
                .putAllRequiredTags(new TreeMap<>(requiredTags))
                .setProofOfDeath(proofOfDeath)
                .setWeight(weight)
                .setPaused(isPaused)
                .setFailures(failures)
                .setColocatedWith(affinity.colocatedWith())
                .setApartFrom(affinity.apartFrom())
                .putAllProperties(new TreeMap<>(properties))
                .build();
    }
}
