package io.muster.controller.decide.copies;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.Evidence;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.Handlers;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;
import java.util.Arrays;

/**
 * The rule for the last complete copy of a durable partition (invariant 15). Every partition change of every decision passes it, except
 * an unclean election and the loss of a disk. It is applied when deciding and not when a batch is replayed, because older logs break it.
 * It corrects a change and never refuses one, because a decision such as a fence must not fail. Stateless.
 */
public final class LastCopy {
    private LastCopy() {}

    /** Returns {@code after}, without the parts of the change that would forget the last complete copy or leave too few confirmed ones. */
    public static PartitionState protect(
            MetadataImage image, Evidence evidence, PartitionState before, PartitionState after) {
        if (!before.resource().isDurable()) {
            return after;
        }
        if (Blocker.of(image, before) == Blocker.UNCONFIRMED
                && (needsChoice(image, before) || after.leader() != before.target())) {
            return before;
        }
        if (isUncleanGrant(image, before, after)
                && !before.resource().policy().failures().getUncleanElection()) {
            return before;
        }
        PartitionState next = keepLast(image, evidence, before, after);
        PartitionState allowed = allowsDrops(image, evidence, before, next) ? next : withDropped(before, next);
        return LastComplete.keep(image, before, allowed);
    }

    /** A replica without the data leads only by policy, or once {@code LostCopies} has made it ready on consent or on evidence. */
    private static boolean isUncleanGrant(MetadataImage image, PartitionState before, PartitionState after) {
        return after.leader() != NONE
                && !before.isComplete(after.leader())
                && Blocker.of(image, before) != Blocker.NONE;
    }

    /**
     * True if the partition has had no leader since a restore, and no copy has been chosen to continue from. The log records the choice as
     * the partition's target. It is void once that replica loses its data.
     */
    public static boolean needsChoice(MetadataImage image, PartitionState state) {
        return Blocker.of(image, state) == Blocker.UNCONFIRMED && !state.isReady(state.target());
    }

    /** True if {@code after} has enough confirmed copies to do without the replicas that only {@code before} has. */
    public static boolean allowsDrops(
            MetadataImage image, Evidence evidence, PartitionState before, PartitionState after) {
        if (!before.resource().isDurable() || before.leaderEpoch() == 0) {
            return true;
        }
        int needed = 0;
        for (int i = 0; i < before.replicaCount(); i++) {
            int id = before.replica(i);
            if (isDropped(before, after, id)) {
                if (Blocker.runs(image, id)
                        && Integer.bitCount(after.readyMask() | after.eligibleMask())
                                < before.resource().minReady()) {
                    return false; // it may be about to catch up
                }
                // Replacing a dead replica must not wait for the minimum, which it may be needed to reach.
                boolean isUsable = Blocker.runs(image, id) && before.isComplete(id);
                needed = Math.max(
                        Math.max(needed, 1), isUsable ? before.resource().minReady() : 0);
            }
        }
        for (int i = 0; i < after.replicaCount() && needed > 0; i++) {
            needed -= evidence.isCopy(image, after, after.replica(i)) ? 1 : 0;
        }
        return needed == 0;
    }

    /**
     * Cancelling the addition of a replica drops no copy, unless it has caught up, even if it has since started without its files. While no replica
     * is ready, any may have the best copy.
     */
    static boolean isDropped(PartitionState before, PartitionState after, int id) {
        boolean hasCaughtUp = before.expectsFiles(id) || before.isMissing(id) || before.target() == id;
        return !after.hasReplica(id) && (hasCaughtUp || !before.isAdding(id) || before.readyCount() == 0);
    }

    /** They stay as surplus replicas, which are dropped when enough copies are confirmed. */
    private static PartitionState withDropped(PartitionState before, PartitionState after) {
        PartitionEdit edit = after.edit();
        for (int id : before.replicas()) {
            if (isDropped(before, after, id)) {
                edit.restoreReplica(before, id);
            }
        }
        return edit.build();
    }

    private static PartitionState keepLast(
            MetadataImage image, Evidence evidence, PartitionState before, PartitionState after) {
        if (after.leader() != NONE) {
            return before.leader() == NONE ? granted(image, after) : after;
        }
        if (Blocker.blocksMoves(image, before)) {
            return before.edit()
                    .releasing(after.releasing())
                    .target(after.target())
                    .build();
        }
        // Without a leader nobody misses a write, and a silent replica may never return with its data.
        boolean hasCopy = Arrays.stream(after.readyBrokers())
                .anyMatch(id -> Blocker.runs(image, id)
                        && evidence.isResponding(id)
                        && Handlers.handles(image, id, after.resource()));
        return !hasCopy && before.readyCount() > 0 ? withReady(after, before.readyBrokers()) : after;
    }

    /** Writes begin again, so replicas that stayed ready while their brokers were fenced leave the ready set. */
    private static PartitionState granted(MetadataImage image, PartitionState after) {
        PartitionEdit edit = after.edit();
        for (int id : after.readyBrokers()) {
            edit.ready(id, id == after.leader() || Blocker.runs(image, id));
        }
        // A replica that lost its disk while there was no leader is marked as being added. That must not lower the
        // minimum.
        for (int id : after.brokersIn(after.addingMask() & ~after.readyMask())) {
            if (after.resource().isReplicated()
                    && edit.build().minReady() < after.resource().minReady()) {
                edit.adding(id, false);
            }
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
