package io.muster.controller.placement.election;

import io.muster.controller.placement.rules.Candidacies;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.Comparator;
import java.util.List;

/**
 * Defines <em>dormant</em>: the partition of an {@linkplain Resource#isOptional optional} resource has no owner, and no running broker can run
 * it. Its code may have been removed, so that is no outage. Stateless.
 */
public final class Dormancy {
    private Dormancy() {}

    /** By the name of their resource. */
    public static List<PartitionState> partitions(MetadataImage image) {
        return image.sets()
                .maybeDormant()
                .mapToObj(image::partitionAt)
                .filter(state -> isDormant(image, state))
                .sorted(Comparator.comparing(state -> state.resource().name()))
                .toList();
    }

    public static boolean isDormant(MetadataImage image, PartitionState state) {
        return state.leader() == PartitionState.NONE
                && !state.isHandingOver()
                && isOptional(image, state)
                && image.mayBeLed(state)
                && Candidacies.runners(image, state.resource()).findAny().isEmpty();
    }

    /** The partition's own copy of its resource does not follow a resize. */
    public static boolean isOptional(MetadataImage image, PartitionState state) {
        return state.partition() == 0
                && image.resource(state.resource().id())
                        .filter(Resource::isOptional)
                        .isPresent();
    }
}
