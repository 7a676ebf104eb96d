package io.muster.testkit.sim.work;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.invariant.HandledWork;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.sim.world.SimProcess;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The data of a correct replicating application in one broker process. {@code prepare} copies a durable partition from its leader, {@code
 * drop} deletes it, and a leader acknowledges a write when every ready replica has it, and every follower that has joined this leader.
 * Checks invariants 15 and 16 in the callbacks. Not thread-safe.
 */
final class LocalCopies {
    private static final long WRITE_DELAY_NS = 1_000_000;

    private final SimData cluster;
    private final Invariants invariants;
    private final WorkHost host;
    private final SimProcess process;
    private final int me;
    private final long startNumber;
    private final Map<Partition, Ownership> leading = new LinkedHashMap<>();
    /** By the name under which an application stores it, the partition whose {@code prepare} began last. */
    private final Map<String, Partition> prepared = new HashMap<>();

    LocalCopies(SimData cluster, Invariants invariants, WorkHost host, long startNumber) {
        this.cluster = cluster;
        this.invariants = invariants;
        this.host = host;
        this.process = host.process();
        this.me = host.brokerId();
        this.startNumber = startNumber;
    }

    /** As a strict read returns it; null if there is no such partition. */
    private @Nullable PartitionState describe(Partition partition) {
        return invariants
                .image()
                .partition(partition.resourceId(), partition.number())
                .orElse(null);
    }

    /** Null if the partition is not durable, or if a later process on a clone of the directory has taken over the data. */
    private @Nullable PartitionData data(Partition partition) {
        PartitionData data = cluster.find(partition);
        return data == null
                        || invariants
                                .image()
                                .broker(me)
                                .filter(broker -> broker.startNumber() > startNumber)
                                .isPresent()
                ? null
                : data;
    }

    /** A callback begins. */
    void began(Callback callback) {
        if (callback.kind() == CallbackKind.PREPARE) {
            beganPrepare(callback.partition());
        } else if (callback.kind() == CallbackKind.RELEASE) {
            leading.remove(callback.partition());
        }
    }

    void beganPrepare(Partition partition) {
        prepared.put(partition.toString(), partition);
        checkUntouched(partition, "prepares");
    }

    /** A process that has not heard of the new log yet still acts on the old one. */
    private void checkUntouched(Partition partition, String verb) {
        MetadataImage current = invariants.image();
        if (host.image().logId() == current.logId()
                && host.image().nextOffset() <= current.nextOffset()
                && Generation.of(host.image().nextOffset()) == Generation.of(current.nextOffset())) {
            cluster.checkUntouched(process.node(), partition, verb);
        }
    }

    /**
     * Catches up with the leader; false if that is not possible now.
     *
     * @param eager whether to succeed without data if there is neither a leader nor a ready replica
     */
    boolean catchUp(Partition partition, boolean eager) {
        PartitionData data = data(partition);
        PartitionState state = describe(partition);
        if (data == null || state == null || !state.hasReplica(me)) {
            return cluster.find(partition) == null;
        }
        cluster.serve(me, process);
        data.create(me);
        if (state.leaderEpoch() == 0 || state.leader() == me) {
            return true;
        }
        if (state.leader() == NONE) {
            return state.isReady(me) || (eager && state.readyCount() == 0);
        }
        if (data.ledAtEpoch != state.leaderEpoch() || !cluster.answers(state.leader(), process)) {
            return false;
        }
        // A process without the code has nothing that could fetch the data.
        if (HandledWork.handles(invariants.image(), me, state)) {
            copy(data, state);
        }
        return true;
    }

    /** A user's {@code prepare} has returned. It may have a source that the simulator does not know, so it counts as caught up. */
    void caughtUp(Partition partition) {
        PartitionData data = data(partition);
        PartitionState state = describe(partition);
        if (data != null && state != null) {
            cluster.serve(me, process);
            data.create(me);
            if (!state.isReady(me)) {
                copy(data, state);
            }
        }
    }

    private void copy(PartitionData data, PartitionState state) {
        data.join(me, state.leaderEpoch());
        cluster.count(DataEvent.COPIES);
    }

    /** {@code lead} has succeeded. */
    void lead(Ownership ownership) {
        PartitionData data = data(ownership.partition());
        if (data == null || current(ownership) == null) {
            return;
        }
        invariants.judge(
                16,
                data.isComplete(me),
                () -> "a stale replica leads " + ownership.partition() + " at epoch " + ownership.epoch()
                        + " without an unclean election: " + data.describe(me));
        leading.put(ownership.partition(), ownership);
        data.ledAtEpoch = ownership.epoch();
        data.writeSoon = () -> process.after(WRITE_DELAY_NS, () -> write(ownership));
        write(ownership);
    }

    /** The partition, if nobody has replaced this owner; otherwise null, because followers would refuse its epoch. */
    private @Nullable PartitionState current(Ownership ownership) {
        PartitionState state = describe(ownership.partition());
        return state != null
                        && state.leaderEpoch() == ownership.epoch()
                        && (state.leader() == me || state.releasing() == me)
                ? state
                : null;
    }

    /** Attempts a write to each durable partition that this process leads. */
    void writeAll() {
        for (Ownership ownership : leading.values()) {
            PartitionData data = cluster.find(ownership.partition());
            PartitionState state = current(ownership);
            if (data != null && state != null) {
                // Not at once: a follower may never see a readiness that is undone before its next update.
                data.joined(ownership.epoch()).removeIf(state::isReady);
            }
            write(ownership);
        }
    }

    private void write(Ownership ownership) {
        PartitionData data = cluster.find(ownership.partition());
        PartitionState state = current(ownership);
        if (data == null || state == null || !ownership.isValid()) {
            return;
        }
        Set<Integer> joined = data.joined(ownership.epoch());
        joined.removeIf(id -> !accepts(data, id) && (!state.hasReplica(id) || isFenced(id)));
        Set<Integer> replicas = new TreeSet<>(joined);
        Arrays.stream(state.readyBrokers()).forEach(replicas::add);
        replicas.add(me);
        // A resume after a restore relies on the ready set that the leader's own broker has last seen.
        if (host.image()
                .partition(state.resource().id(), state.partition())
                .filter(seen -> !Arrays.stream(seen.readyBrokers()).allMatch(replicas::contains))
                .isPresent()) {
            return;
        }
        if (replicas.stream().allMatch(id -> id == me || accepts(data, id))) {
            data.write(replicas);
            cluster.count(DataEvent.WRITES);
        }
    }

    private boolean accepts(PartitionData data, int follower) {
        return data.hasCopy(follower) && cluster.answers(follower, process);
    }

    private boolean isFenced(int broker) {
        return invariants.image().broker(broker).map(Broker::isFenced).orElse(true);
    }

    /** A restore may forget a resource and bring back an earlier one of that name. Deleting that name then means both. */
    private boolean isForgotten(Partition partition) {
        return describe(partition) == null
                && Generation.of(partition.resourceId())
                        < Generation.of(invariants.image().nextOffset());
    }

    /** Deletes the copy. */
    void drop(Partition partition) {
        checkUntouched(partition, "drops");
        Partition latest = prepared.remove(partition.toString());
        invariants.judge(
                15,
                latest == null || latest.equals(partition) || isForgotten(latest),
                () -> "broker " + me + " drops " + partition + " of a deleted resource after it began to prepare"
                        + " the new one of that name");
        PartitionData data = data(partition);
        if (data == null) {
            return;
        }
        boolean isLast = data.isWritten() && data.completeCopies().equals(List.of(me));
        invariants.judge(
                15,
                !isLast || invariants.excuses(Exemption.FAULT_AFTER_REMOVAL, data.isDamaged()),
                () -> "the last complete copy is dropped: " + partition + " on broker " + me + "; the metadata has "
                        + Objects.toString(describe(partition), "no such partition"));
        if (data.delete(me)) {
            cluster.count(DataEvent.DROPS);
        }
    }
}
