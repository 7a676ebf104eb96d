package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.placement.Blocker;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;

/**
 * Records that one of the last ready replicas of a partition has left the ready set, but kept its data directory. Only then is the newest
 * copy elected without an operator: if all their disks were replaced, the data may be on a disk that is not mounted.
 *
 * <p>The mark is the partition's target, which has no other use while nobody leads or releases it. The next grant clears it. Stateless.
 */
final class RecoveryMark {
    private RecoveryMark() {}

    static boolean isSet(MetadataImage image, PartitionState state) {
        return state.hasReplica(state.target()) && !state.isReady(state.target()) && applies(image, state);
    }

    /** Broker {@code id} is about to leave the ready set, and has kept its directory. */
    static PartitionState set(MetadataImage image, PartitionState state, int id) {
        return state.isReady(id) && applies(image, state)
                ? state.edit().target(id).build()
                : state;
    }

    /** Broker {@code id} has lost its data. */
    static PartitionState clear(MetadataImage image, PartitionState state, int id) {
        return state.target() == id && applies(image, state)
                ? state.edit().target(NONE).build()
                : state;
    }

    /** Returns {@code after} with the mark of {@code before}, which survives fences, restarts and pauses. */
    static PartitionState keep(MetadataImage image, PartitionState before, PartitionState after) {
        if (after.leader() != NONE || !isSet(image, before)) {
            return after;
        }
        int id = before.target();
        return after.edit()
                .target(after.hasReplica(id) && !after.isReady(id) ? id : NONE)
                .build();
    }

    private static boolean applies(MetadataImage image, PartitionState state) {
        return state.leader() == NONE
                && !state.isHandingOver()
                && state.leaderEpoch() > 0
                && state.resource().stateKind() == StateKind.STATE_DURABLE
                && Blocker.of(image, state) != Blocker.UNCONFIRMED;
    }
}
