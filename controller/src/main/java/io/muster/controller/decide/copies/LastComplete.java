package io.muster.controller.decide.copies;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.placement.rules.Blocker;
import io.muster.metadata.image.DataIds;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.Arrays;
import java.util.List;

/**
 * The replicas that were complete when their partition lost its leader, and have since left the ready set but kept their data directory. Only
 * they allow an election without an operator: if all their disks were replaced, the data may be on a disk that is not mounted. The next grant
 * clears them.
 *
 * <p>A log from below format level 7 may still hold only the last of them, as the partition's target, which has no other use while nobody leads or
 * releases it.
 *
 * @param intact those that started without their files, and have lost no write otherwise
 * @param unflushed those that stopped uncleanly
 * @param missing those that may have started without their files, after any kind of stop. A target always may have.
 */
public record LastComplete(List<Integer> intact, List<Integer> unflushed, List<Integer> missing) {

    public static LastComplete of(MetadataImage image, PartitionState state) {
        int missing = state.missingMask();
        int unflushed = state.unflushedMask();
        if (hasTarget(image, state)) {
            int bit = 1 << state.indexOf(state.target());
            missing |= bit;
            unflushed |= image.broker(state.target())
                            .filter(broker -> DataIds.hasStoppedUncleanly(broker.dataId()))
                            .isPresent()
                    ? bit
                    : 0;
        }
        return new LastComplete(ids(state, missing & ~unflushed), ids(state, unflushed), ids(state, missing));
    }

    private static List<Integer> ids(PartitionState state, int mask) {
        return mask == 0
                ? List.of()
                : Arrays.stream(state.brokersIn(mask)).boxed().toList();
    }

    public boolean isEmpty() {
        return intact.isEmpty() && unflushed.isEmpty();
    }

    boolean contains(int id) {
        return intact.contains(id) || unflushed.contains(id);
    }

    /** Broker {@code id} has stopped uncleanly. If it is ready, it is about to leave the ready set. */
    public static PartitionState stoppedUncleanly(MetadataImage image, PartitionState state, int id) {
        if (!(state.isReady(id) || state.isMissing(id)) || !applies(image, state)) {
            return state;
        }
        return state.edit().ready(id, false).unflushed(id, true).build();
    }

    /** Broker {@code id} has started without the partition's files, and is about to leave the ready set. */
    public static PartitionState lacksFiles(MetadataImage image, PartitionState state, int id) {
        if (!applies(image, state)) {
            return state;
        }
        return state.edit().ready(id, false).missing(id, true).build();
    }

    /** Broker {@code id} has lost its data. */
    public static PartitionState without(MetadataImage image, PartitionState state, int id) {
        boolean isTarget = state.target() == id && !state.isHandingOver() && applies(image, state);
        return state.edit()
                .missing(id, false)
                .unflushed(id, false)
                .target(isTarget ? NONE : state.target())
                .build();
    }

    /** Returns {@code after} with the target of {@code before}, which survives fences, restarts and pauses. */
    static PartitionState keep(MetadataImage image, PartitionState before, PartitionState after) {
        if (after.leader() != NONE || !hasTarget(image, before)) {
            return after;
        }
        int id = before.target();
        return after.edit()
                .target(after.hasReplica(id) && !after.isReady(id) ? id : NONE)
                .build();
    }

    private static boolean hasTarget(MetadataImage image, PartitionState state) {
        return state.hasReplica(state.target())
                && !state.isReady(state.target())
                && !state.isHandingOver()
                && applies(image, state);
    }

    private static boolean applies(MetadataImage image, PartitionState state) {
        return state.leader() == NONE
                && state.leaderEpoch() > 0
                && state.resource().isDurable()
                && Blocker.of(image, state) != Blocker.UNCONFIRMED;
    }
}
