package io.muster.agent.core.handover;

import io.muster.agent.Partition;
import io.muster.agent.core.replica.PartitionKey;
import io.muster.rpc.v1.OptionalReleases;
import io.muster.rpc.v1.PartitionRefs;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Which of this broker's hand-overs are optional or part of a drain, according to the controller's latest answer. Not thread-safe. */
public final class OptionalMoves {
    private final Set<PartitionKey> optional = new HashSet<>();
    private final Set<PartitionKey> draining = new HashSet<>();
    /** A hand-over that leaves the list may have been cancelled by a controller of 0.6.0. Only an image with the offset of that answer tells. */
    private final Map<PartitionKey, Long> unlistedAt = new HashMap<>();
    /** The answer covers every revoke below this offset. */
    private long offset = Long.MAX_VALUE;

    /** @param appliedOffset the next offset of this broker's image */
    public void update(OptionalReleases answer, long appliedOffset) {
        offset = answer.getOffset();
        optional.forEach(key -> unlistedAt.put(key, offset));
        unlistedAt.values().removeIf(at -> at <= appliedOffset);
        replace(optional, answer.getPartitionsList());
        replace(draining, answer.getDrainingList());
    }

    private static void replace(Set<PartitionKey> keys, List<PartitionRefs> listed) {
        keys.clear();
        for (PartitionRefs refs : listed) {
            refs.getPartitionsList().forEach(number -> keys.add(new PartitionKey(refs.getResourceId(), number)));
        }
    }

    /**
     * True unless the controller has said that the hand-over is required, so a late answer never overrides a guarded action.
     *
     * @param revokeOffset the next offset of an image that shows the revoke
     */
    boolean mayBeOptional(Partition partition, long revokeOffset) {
        return !covers(revokeOffset) || isListed(partition) || unlistedAt.containsKey(PartitionKey.of(partition));
    }

    /** True if the controller has said which kind of hand-over a revoke is. */
    boolean covers(long revokeOffset) {
        return offset >= revokeOffset;
    }

    boolean isListed(Partition partition) {
        return optional.contains(PartitionKey.of(partition));
    }

    boolean isDraining(Partition partition) {
        return draining.contains(PartitionKey.of(partition));
    }
}
