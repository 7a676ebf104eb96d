package io.muster.metadata.image;

import io.muster.log.v1.PartitionLoadRecord;
import io.muster.log.v1.PinRecord;
import org.jspecify.annotations.Nullable;
import org.organicdesign.fp.collections.PersistentTreeMap;
import org.roaringbitmap.RoaringBitmap;

/**
 * Updates {@link PartitionSets} for one batch. A set is changed only when a partition enters or leaves it, and copied
 * before its first change. Most changes affect few sets. Not thread-safe.
 */
final class PartitionSetsEdit {
    private static final int LEADERLESS = 1;
    private static final int UNSETTLED = 2;
    private static final int NOT_PREFERRED = 4;
    private static final int NOT_READY = 8;
    private static final int WRONG_SIZE = 16;
    private static final int UNDER_REPLICATED = 32;
    private static final int BELOW_MIN_READY = 64;
    private static final int PAUSED_LEADERLESS = 128;
    private static final int MAYBE_DORMANT = 256;
    private static final int OWNED_ELECTION = 512;

    private final PartitionSets before;
    private @Nullable RoaringBitmap leaderless;
    private @Nullable RoaringBitmap unsettled;
    private @Nullable RoaringBitmap notPreferred;
    private @Nullable RoaringBitmap notReady;
    private @Nullable RoaringBitmap wrongSize;
    private @Nullable RoaringBitmap underReplicated;
    private @Nullable RoaringBitmap belowMinReady;
    private @Nullable RoaringBitmap maybeDormant;
    private @Nullable RoaringBitmap ownedElections;
    private int pausedLeaderless;
    private PersistentTreeMap<Integer, PinRecord> pins;
    private PartitionLoads loads;
    /** Slots that this batch freed. */
    private final RoaringBitmap freed = new RoaringBitmap();

    PartitionSetsEdit(PartitionSets before) {
        this.before = before;
        this.pausedLeaderless = before.pausedLeaderless;
        this.pins = before.pins;
        this.loads = before.loads();
    }

    /** A partition was changed, created ({@code old} is null) or deleted ({@code state} is null). */
    void update(int slot, @Nullable PartitionState old, @Nullable PartitionState state) {
        if (state == null) {
            pins = pins.isEmpty() ? pins : pins.without(slot);
            if (!loads.isEmpty()) {
                freed.add(slot);
            }
        }
        int now = membership(state);
        int changed = membership(old) ^ now;
        if (changed == 0) {
            return;
        }
        if ((changed & LEADERLESS) != 0) {
            leaderless = flip(leaderless, before.leaderless, slot, now & LEADERLESS);
        }
        if ((changed & UNSETTLED) != 0) {
            unsettled = flip(unsettled, before.unsettled, slot, now & UNSETTLED);
        }
        if ((changed & NOT_PREFERRED) != 0) {
            notPreferred = flip(notPreferred, before.notPreferred, slot, now & NOT_PREFERRED);
        }
        if ((changed & NOT_READY) != 0) {
            notReady = flip(notReady, before.notReady, slot, now & NOT_READY);
        }
        if ((changed & WRONG_SIZE) != 0) {
            wrongSize = flip(wrongSize, before.wrongSize, slot, now & WRONG_SIZE);
        }
        if ((changed & UNDER_REPLICATED) != 0) {
            underReplicated = flip(underReplicated, before.underReplicated, slot, now & UNDER_REPLICATED);
        }
        if ((changed & BELOW_MIN_READY) != 0) {
            belowMinReady = flip(belowMinReady, before.belowMinReady, slot, now & BELOW_MIN_READY);
        }
        if ((changed & MAYBE_DORMANT) != 0) {
            maybeDormant = flip(maybeDormant, before.maybeDormant, slot, now & MAYBE_DORMANT);
        }
        if ((changed & OWNED_ELECTION) != 0) {
            ownedElections = flip(ownedElections, before.ownedElections, slot, now & OWNED_ELECTION);
        }
        if ((changed & PAUSED_LEADERLESS) != 0) {
            pausedLeaderless += (now & PAUSED_LEADERLESS) != 0 ? 1 : -1;
        }
    }

    void pin(PinRecord record) {
        pins = record.getReplicasCount() == 0 ? pins.without(record.getSlot()) : pins.assoc(record.getSlot(), record);
    }

    void load(PartitionLoadRecord record) {
        loads = loads.with(record);
    }

    private static int membership(@Nullable PartitionState state) {
        if (state == null) {
            return 0;
        }
        boolean led = state.leader() != PartitionState.NONE;
        int wanted = state.resource().replicationFactor();
        return (led ? asElection(state) : LEADERLESS | whyLeaderless(state))
                | (state.isHandingOver() || state.isMoving() ? UNSETTLED : 0)
                | (led && state.leader() != state.replica(0) ? NOT_PREFERRED : 0)
                | (state.isFullyReady() && state.replicaCount() >= wanted ? 0 : NOT_READY)
                | (state.finalReplicaCount() == wanted ? 0 : WRONG_SIZE)
                | (state.isUnderReplicated() ? UNDER_REPLICATED : 0)
                | (state.isBelowMinReady() ? BELOW_MIN_READY : 0);
    }

    private static int asElection(PartitionState state) {
        return state.partition() == 0 && state.resource().wasCreatedByEntry() ? OWNED_ELECTION : 0;
    }

    private static int whyLeaderless(PartitionState state) {
        return state.resource().isPaused() ? PAUSED_LEADERLESS : state.mayBeDormant() ? MAYBE_DORMANT : 0;
    }

    private static RoaringBitmap flip(@Nullable RoaringBitmap copy, RoaringBitmap original, int slot, int member) {
        RoaringBitmap bits = copy == null ? original.clone() : copy;
        if (member != 0) {
            bits.add(slot);
        } else {
            bits.remove(slot);
        }
        return bits;
    }

    PartitionSets build() {
        return new PartitionSets(
                leaderless == null ? before.leaderless : leaderless,
                unsettled == null ? before.unsettled : unsettled,
                notPreferred == null ? before.notPreferred : notPreferred,
                notReady == null ? before.notReady : notReady,
                wrongSize == null ? before.wrongSize : wrongSize,
                underReplicated == null ? before.underReplicated : underReplicated,
                belowMinReady == null ? before.belowMinReady : belowMinReady,
                maybeDormant == null ? before.maybeDormant : maybeDormant,
                ownedElections == null ? before.ownedElections : ownedElections,
                pausedLeaderless,
                pins,
                freed.isEmpty() ? loads : loads.without(freed));
    }
}
