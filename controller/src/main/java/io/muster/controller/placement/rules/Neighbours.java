package io.muster.controller.placement.rules;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the partitions that an affinity ties a partition to.
 *
 * @param current by slot, the partitions with the changes of the decision so far
 */
public record Neighbours(MetadataImage image, IntFunction<PartitionState> current) {
    /** Null if the partition is not co-located. */
    public @Nullable PartitionState anchor(PartitionState state) {
        PartitionState anchor = Colocation.anchor(image, state);
        return anchor == null ? null : current.apply(anchor.slot());
    }

    public int leaderOfAnchor(PartitionState state) {
        PartitionState anchor = anchor(state);
        return anchor == null ? PartitionState.NONE : Colocation.leader(anchor);
    }

    public @Nullable PartitionState apartFrom(PartitionState state) {
        PartitionState other = Separation.other(image, state);
        return other == null ? null : current.apply(other.slot());
    }
}
