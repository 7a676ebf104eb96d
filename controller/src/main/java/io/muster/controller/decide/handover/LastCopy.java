package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.placement.Blocker;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;

/**
 * The rule for the last complete copy of a durable partition (invariant 15). Every partition change of every decision passes it, except
 * an unclean election and the loss of a disk. It is applied when deciding and not when a batch is replayed, because older logs break it.
 * It corrects a change and never refuses one, because a decision such as a fence must not fail. Stateless.
 */
final class LastCopy {
    private LastCopy() {}

    /** Returns {@code after}, without the parts of the change that would lose or forget the last complete copy. */
    static PartitionState protect(MetadataImage image, PartitionState before, PartitionState after) {
        if (before.resource().stateKind() != StateKind.STATE_DURABLE) {
            return after;
        }
        if (after.leader() != NONE) {
            return before.leader() == NONE ? granted(image, before, after) : after;
        }
        if (Blocker.blocksMoves(image, before)) {
            return before.edit()
                    .releasing(after.releasing())
                    .target(after.target())
                    .build();
        }
        return after.readyCount() == 0 && before.readyCount() > 0 ? withReady(after, before.readyBrokers()) : after;
    }

    /**
     * Writes begin again, so replicas that stayed ready while their brokers were fenced leave the ready set. After a restore all but the
     * leader do, because they may have fallen behind since the backup.
     */
    private static PartitionState granted(MetadataImage image, PartitionState before, PartitionState after) {
        boolean wasUnconfirmed = Blocker.of(image, before) == Blocker.UNCONFIRMED;
        PartitionEdit edit = after.edit();
        for (int id : after.readyBrokers()) {
            edit.ready(id, id == after.leader() || (!wasUnconfirmed && Blocker.runs(image, id)));
        }
        return edit.build();
    }

    private static PartitionState withReady(PartitionState state, int[] holders) {
        PartitionEdit edit = state.edit();
        for (int id : holders) {
            if (!state.hasReplica(id)) {
                edit.addReplica(id).adding(id, false);
            }
            edit.ready(id, true);
        }
        return edit.build();
    }
}
