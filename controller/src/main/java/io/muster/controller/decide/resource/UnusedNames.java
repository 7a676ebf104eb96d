package io.muster.controller.decide.resource;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Singleton;
import io.muster.metadata.image.resource.Resource;
import java.util.Comparator;
import java.util.stream.Stream;

/** Finds the elections that can be deleted without a loss, because the next entry would create them exactly as they are. Stateless. */
public final class UnusedNames {
    private UnusedNames() {}

    /** In the order of their last grants. */
    public static Stream<PartitionState> oldestFirst(MetadataImage image) {
        return image.sets()
                .maybeDormant()
                .mapToObj(image::partitionAt)
                .sorted(Comparator.comparingLong(PartitionState::leaderEpoch))
                .filter(state -> isUnused(image, state));
    }

    /** A fenced broker counts, because its entries and its singletons apply again when it returns. */
    private static boolean isUnused(MetadataImage image, PartitionState state) {
        Resource resource = image.resource(state.resource().id()).orElseThrow();
        return Singleton.ELECTION.isAsCreated(resource)
                && image.checkpoints().at(state.slot()).isEmpty()
                && !image.sets().isPinned(state.slot())
                && !image.isParked(state.slot())
                && image.resourceIndex().colocatedWith(resource.id()).isEmpty()
                && image.resourceIndex().apart().stream()
                        .noneMatch(other -> other.affinity().apartFrom() == resource.id())
                && image.brokerStream().noneMatch(broker -> broker.hasCode(resource));
    }
}
