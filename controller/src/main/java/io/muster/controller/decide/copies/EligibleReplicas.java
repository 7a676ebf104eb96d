package io.muster.controller.decide.copies;

import io.muster.controller.placement.rules.Blocker;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;

/**
 * Remembers the complete replicas of a replicated partition that leave its ready set (invariant 20). No write is acknowledged without a leader
 * or below the minimum of ready replicas, so a replica that leaves then misses nothing. Without a leader it simply stays ready, and the rules
 * for durable partitions apply. With one it is eligible, until the ready set has its minimum again. Stateless.
 */
public final class EligibleReplicas {
    private EligibleReplicas() {}

    /** Returns {@code next} with the replicas that are still complete. */
    public static PartitionState remember(MetadataImage image, PartitionState before, PartitionState next) {
        if (!before.resource().isReplicated()) {
            return next;
        }
        PartitionState after = keepMinimum(before, next);
        boolean isLed = after.leader() != PartitionState.NONE;
        boolean keepsEligible = after.isBelowMinReady()
                && before.isComplete(after.leader())
                && Blocker.of(image, before) != Blocker.UNCONFIRMED;
        PartitionEdit edit = after.edit();
        for (int i = 0; i < after.replicaCount(); i++) {
            int id = after.replica(i);
            boolean hasLeft = before.isComplete(id) && !after.isReady(id);
            edit.eligible(id, hasLeft && keepsEligible);
            if (hasLeft && !isLed) {
                edit.ready(id, true);
            }
        }
        return edit.build();
    }

    /**
     * {@link PartitionState#minReady} never falls. A new replica that has raised it keeps counting if it leaves the ready set before its move
     * ends, and the source of a move that began before the raise stays.
     */
    public static PartitionState keepMinimum(PartitionState before, PartitionState after) {
        if (!after.resource().isReplicated() || after.leader() == PartitionState.NONE) {
            return after;
        }
        PartitionState kept = after;
        for (int i = 0; i < after.replicaCount() && kept.minReady() < before.minReady(); i++) {
            int id = after.replica(i);
            if (before.isComplete(id) && !after.isComplete(id)) {
                kept = kept.edit().adding(id, false).build();
            }
        }
        for (int i = 0; i < before.replicaCount() && kept.minReady() < before.minReady(); i++) {
            int id = before.replica(i);
            if (LastCopy.isDropped(before, kept, id)) {
                kept = kept.edit().addReplica(id).adding(id, false).build();
            }
        }
        return kept;
    }
}
