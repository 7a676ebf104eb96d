package io.muster.metadata.image.broker;

import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.ProofOfDeath;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.resource.Affinity;
import io.muster.metadata.image.resource.Reserved;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.ResourcePolicy;
import io.muster.rpc.v1.CreateResourceRequest;
import java.util.Map;

/**
 * A singleton is a resource of one partition that requires its own {@linkplain CodeTags code tag}. A member declares it, or creates it by
 * entering an election. Either way it starts stateless, leased and optional, with one replica.
 */
public enum Singleton {
    DECLARED(Reserved.OPTIONAL_PROPERTIES),
    ELECTION(Reserved.ELECTION_PROPERTIES);

    private final Map<String, String> properties;

    Singleton(Map<String, String> properties) {
        this.properties = properties;
    }

    public static boolean is(Resource resource) {
        return is(resource.name(), resource.partitions(), resource.requiredTags());
    }

    public static boolean is(String name, int partitions, Map<String, String> requiredTags) {
        return partitions == 1 && CodeTags.isRequiredBy(name, requiredTags);
    }

    /** The request that creates it. */
    public CreateResourceRequest request(String name) {
        return CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(1)
                .setReplicas(1)
                .setStateKind(StateKind.STATE_NONE)
                .setOwnership(OwnershipMode.LEASED)
                .putAllRequiredTags(CodeTags.of(name))
                .putAllProperties(properties)
                .build();
    }

    /** True if the resource is exactly what {@link #request} would create. */
    public boolean isAsCreated(Resource resource) {
        return resource.isOptional()
                && resource.isComplete()
                && resource.ownership() == OwnershipMode.LEASED
                && resource.policy()
                        .equals(new ResourcePolicy(
                                1,
                                CodeTags.of(resource.name()),
                                ProofOfDeath.PROOF_OF_DEATH_UNSPECIFIED,
                                ResourcePolicy.NORMAL_WEIGHT,
                                false,
                                FailurePolicy.getDefaultInstance(),
                                Affinity.FREE,
                                properties));
    }
}
