package io.muster.testkit.invariant;

import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Follows the hand-overs that balancing began and that no operator, drain, stop or failure has made necessary since. */
final class BalanceHandOvers {
    private final Set<Integer> slots = new HashSet<>();

    /** Returns those that the batch ends without returning the partition to its owner, as they were before it. */
    List<PartitionState> follow(Applied applied) {
        CauseKind cause = applied.batch().getCause().getKind();
        List<PartitionState> ended = new ArrayList<>();
        for (ImageDelta.PartitionChange change : applied.delta().partitions()) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (before == null) {
                continue;
            }
            if (after == null || cause == CauseKind.OPERATOR || cause == CauseKind.LEAD_FAILED) {
                slots.remove(before.slot());
            } else if (!after.isHandingOver()) {
                if (slots.remove(before.slot())
                        && after.leader() != before.releasing()
                        && hasNoOtherReason(applied.after(), before)) {
                    ended.add(before);
                }
            } else if (!before.isHandingOver()
                    && after.isReady(after.releasing())
                    && (cause == CauseKind.BALANCE || cause == CauseKind.READY_CHANGE)) {
                slots.add(after.slot());
            }
        }
        MetadataImage image = applied.after();
        slots.removeIf(slot -> !image.isUsed(slot) || !hasNoOtherReason(image, image.partitionAt(slot)));
        return ended;
    }

    private static boolean hasNoOtherReason(MetadataImage image, PartitionState state) {
        int owner = state.releasing();
        return image.broker(owner)
                        .filter(Broker::isUnfenced)
                        .filter(broker -> broker.tags()
                                .entrySet()
                                .containsAll(state.resource().requiredTags().entrySet()))
                        .isPresent()
                && image.operations().openOn(owner).isEmpty()
                && image.mayBeLed(state)
                && !image.sets().isPinned(state.slot())
                && (!state.resource().isReplicated() || state.readyCount() >= state.minReady());
    }
}
