package io.muster.testkit.invariant;

import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The part of invariant 13 that concerns replica limits. Logs of earlier releases may break it, so only the simulator checks it. Stateless. */
public final class ReplicaLimits {
    private ReplicaLimits() {}

    /**
     * No batch adds replicas to a broker above its limit, except to list data that the broker already stores after a restore. Dormant ones take no
     * room, and may wake up where they are (elections.md).
     */
    public static void check(Applied applied, Invariants invariants) {
        for (Broker broker : applied.after().brokers()) {
            if (broker.replicaLimit() > 0) {
                int id = broker.id();
                int held = applied.after().replicasTakingRoom(id);
                long found = additions(applied, id)
                        .map(PartitionChange::before)
                        .filter(before -> before != null && Generation.isUnconfirmed(before, applied.offset()))
                        .count();
                long excess =
                        held - Math.max(broker.replicaLimit(), applied.before().replicasTakingRoom(id));
                invariants.judge(
                        13,
                        excess <= 0
                                || invariants.excuses(Exemption.WOKEN_NAME, excess <= woken(applied, id))
                                || invariants.excuses(Exemption.FOUND_COPY, excess <= woken(applied, id) + found),
                        () -> "a replica limit is exceeded: broker " + id + " has " + held + " of "
                                + broker.replicaLimit() + " at offset " + applied.offset());
            }
        }
    }

    /** A pause wakes a name up too, without a change of its partition. */
    private static long woken(Applied applied, int id) {
        return applied.after()
                .partitionsOn(id)
                .filter(after -> !after.mayBeDormant())
                .flatMap(after -> applied.before().partition(after.resource().id(), after.partition()).stream())
                .filter(before -> before.hasReplica(id) && before.mayBeDormant())
                .count();
    }

    /** True if the broker may have been at its limit at some point of the batch. */
    static boolean wasFull(Applied applied, int id) {
        int limit = applied.after().broker(id).map(Broker::replicaLimit).orElse(0);
        return limit > 0
                && applied.before().work(id).replicas() + additions(applied, id).count() >= limit;
    }

    /** True if the change only drops stateless standbys, from full brokers that adopt an unserved partition in the same batch. */
    static boolean isEviction(PartitionState before, PartitionState after, Applied applied) {
        return after.resource().stateKind() != StateKind.STATE_DURABLE
                && after.leader() != PartitionState.NONE
                && after.replicaCount() < before.replicaCount()
                && Arrays.stream(before.replicas())
                        .allMatch(id -> after.hasReplica(id) || (wasFull(applied, id) && adopts(applied, id)));
    }

    private static boolean adopts(Applied applied, int id) {
        return additions(applied, id)
                .map(PartitionChange::before)
                .anyMatch(before -> before != null && before.leader() == PartitionState.NONE);
    }

    private static Stream<PartitionChange> additions(Applied applied, int id) {
        return applied.delta().partitions().stream()
                .filter(change -> holds(change.after(), id) && !holds(change.before(), id));
    }

    private static boolean holds(@Nullable PartitionState state, int id) {
        return state != null && state.hasReplica(id);
    }
}
