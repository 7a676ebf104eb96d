package io.muster.metadata.image;

import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One partition: its replicas, which of them may lead, who leads, and the state of a hand-over. Immutable. Takes only
 * about 56 bytes and the replica list, because an image may contain a million partitions.
 *
 * <p>Sets of replicas are bit masks over the replica list, so a partition has at most {@link #MAX_REPLICAS} replicas.
 */
public sealed class PartitionState {
    /** No broker. */
    public static final int NONE = -1;
    /** Most replicas of one partition. */
    public static final int MAX_REPLICAS = 31;
    /** Most replicas while one is being replaced by another. */
    public static final int MAX_REPLICAS_IN_A_MOVE = MAX_REPLICAS + 1;

    /** The version of a replicated partition in a decision that changes it; the batch gives it its offset. */
    static final long NEXT_VERSION = -1;

    private final Resource resource;
    private final int[] replicas;
    private final int partition;
    private final int leader;
    private final int ready;
    private final int adding;
    private final int removing;
    private final int releasing;
    private final int target;
    private final long leaderEpoch;

    PartitionState(
            Resource resource,
            int partition,
            int[] replicas,
            int leader,
            long leaderEpoch,
            int ready,
            int adding,
            int removing,
            int releasing,
            int target) {
        this.resource = resource;
        this.partition = partition;
        this.replicas = replicas;
        this.leader = leader;
        this.leaderEpoch = leaderEpoch;
        this.ready = ready;
        this.adding = adding;
        this.removing = removing;
        this.releasing = releasing;
        this.target = target;
    }

    /** Only replicated partitions, and durable ones that wait for their last replicas, pay for these fields. */
    private static final class WithData extends PartitionState {
        private final int eligible;
        private final int missing;
        private final int unflushed;
        private final boolean isWritten;
        private final long version;

        WithData(PartitionState s, int eligible, long version, int missing, int unflushed, boolean isWritten) {
            super(
                    s.resource,
                    s.partition,
                    s.replicas,
                    s.leader,
                    s.leaderEpoch,
                    s.ready,
                    s.adding,
                    s.removing,
                    s.releasing,
                    s.target);
            this.eligible = eligible;
            this.version = version;
            this.missing = missing;
            this.unflushed = unflushed;
            this.isWritten = isWritten;
        }

        @Override
        public int eligibleMask() {
            return eligible;
        }

        @Override
        public long version() {
            return version;
        }

        @Override
        public int missingMask() {
            return missing;
        }

        @Override
        public int unflushedMask() {
            return unflushed;
        }

        @Override
        public boolean isWritten() {
            return isWritten;
        }
    }

    /** This state with those of the fields that apply to its resource. */
    PartitionState withData(int eligible, long version, int missing, int unflushed, boolean isWritten) {
        if (resource.isReplicated()) {
            return new WithData(this, eligible, version, missing, unflushed, isWritten);
        }
        return (missing | unflushed) == 0 ? this : new WithData(this, 0, 0, missing, unflushed, false);
    }

    /**
     * The resource with its present policy. Its number of partitions may be outdated while it is created or deleted; the image
     * knows the present one.
     */
    public Resource resource() {
        return resource;
    }

    public int partition() {
        return partition;
    }

    /** What operators call it: "orders/3". */
    public String name() {
        return resource.name() + "/" + partition;
    }

    /** Index in the image's partition table. */
    public int slot() {
        return resource.slotOf(partition);
    }

    public int replicaCount() {
        return replicas.length;
    }

    /** Broker id of the {@code i}-th replica; the 0th is preferred. */
    public int replica(int i) {
        return replicas[i];
    }

    /** A fresh copy of the replica list. */
    public int[] replicas() {
        return replicas.clone();
    }

    int[] sharedReplicas() {
        return replicas;
    }

    /** Position of {@code broker} in the replica list, or {@link #NONE}. */
    public int indexOf(int broker) {
        for (int i = 0; i < replicas.length; i++) {
            if (replicas[i] == broker) {
                return i;
            }
        }
        return NONE;
    }

    /** The {@link #replicas}, as a list. */
    public List<Integer> replicaList() {
        return Arrays.stream(replicas()).boxed().toList();
    }

    public boolean hasReplica(int broker) {
        return indexOf(broker) != NONE;
    }

    /** True if {@code broker} has a replica, or still has to release its leadership. */
    public boolean concerns(int broker) {
        return releasing == broker || hasReplica(broker);
    }

    /** True if both are the same to {@code broker}: which of the other replicas are ready matters only through the {@link #version}. */
    public boolean isSameTo(int broker, PartitionState other) {
        return isReady(broker) == other.isReady(broker) && isSameButForReadiness(other);
    }

    /** True if its state is durable and {@code broker} has the only ready replica, so that nobody else may lead it. */
    public boolean dependsOn(int broker) {
        return resource.isDurable() && readyCount() == 1 && isReady(broker);
    }

    /** True if its state is durable and no other broker has a ready replica: if anybody has its data, {@code broker} has. */
    public boolean mayOnlyBeOn(int broker) {
        return resource.isDurable() && (readyCount() == 0 || dependsOn(broker));
    }

    /** The leading broker, or {@link #NONE}. */
    public int leader() {
        return leader;
    }

    /**
     * The offset at which leadership was last granted, which is the fencing token. 0 if never. It does not change when
     * the leader is removed.
     */
    public long leaderEpoch() {
        return leaderEpoch;
    }

    /** Mask of the replicas that may lead. */
    public int readyMask() {
        return ready;
    }

    /** Mask of the replicas that are not ready but have every acknowledged write; 0 unless the resource is replicated. */
    public int eligibleMask() {
        return 0;
    }

    /** The offset of the last change of a replicated partition; otherwise 0. */
    public long version() {
        return 0;
    }

    /**
     * Mask of the replicas that were complete until their brokers started without their files. The files may still exist. 0 while there is a
     * leader, because its writes make them stale.
     */
    public int missingMask() {
        return 0;
    }

    /** Mask of the replicas that were complete until their brokers stopped uncleanly. 0 while there is a leader. */
    public int unflushedMask() {
        return 0;
    }

    /** True if it is replicated, and every complete replica is known to have a position above zero. */
    public boolean isWritten() {
        return false;
    }

    /** See {@link #missingMask}. */
    public boolean isMissing(int broker) {
        return isIn(missingMask(), broker);
    }

    /** True if the replica is complete or has only lost unflushed writes, so an election expects its files. */
    public boolean expectsFiles(int broker) {
        return isComplete(broker) || isIn(unflushedMask() & ~missingMask(), broker);
    }

    /** True if the replica is ready or eligible, so that it can lead without loss. */
    public boolean isComplete(int broker) {
        return isIn(ready | eligibleMask(), broker);
    }

    /** True if the log lists fewer ready replicas than wanted. The observed status may find further partitions under-replicated. */
    public boolean isUnderReplicated() {
        return readyCount() < resource.replicationFactor();
    }

    /** True if it is replicated and led, and has too few ready replicas to acknowledge a write. */
    public boolean isBelowMinReady() {
        return leader != NONE && lacksReadyReplicas();
    }

    /** As {@link #isBelowMinReady}, with or without a leader. */
    public boolean lacksReadyReplicas() {
        return resource.isReplicated() && readyCount() < minReady();
    }

    /**
     * The ready replicas that a write needs: the resource's minimum, or all established replicas while a raised replica count has not yet
     * produced that many. A new replica is established once it has caught up. Eligible replicas count, so no write passes one by.
     */
    public int minReady() {
        int copying = Integer.bitCount(adding & ~(ready | eligibleMask()));
        return Math.min(resource.minReady(), Math.max(1, replicas.length - copying));
    }

    public int addingMask() {
        return adding;
    }

    public int removingMask() {
        return removing;
    }

    public boolean isReady(int broker) {
        return isIn(ready, broker);
    }

    public boolean isAdding(int broker) {
        return isIn(adding, broker);
    }

    public boolean isRemoving(int broker) {
        return isIn(removing, broker);
    }

    /** True if the broker has a replica when the present move is done. */
    public boolean keeps(int broker) {
        return hasReplica(broker) && !isRemoving(broker);
    }

    private boolean isIn(int mask, int broker) {
        int i = indexOf(broker);
        return i != NONE && (mask & (1 << i)) != 0;
    }

    public int readyCount() {
        return Integer.bitCount(ready);
    }

    /** The broker that must release (or lose its lease) before the next grant, or {@link #NONE}. */
    public int releasing() {
        return releasing;
    }

    /** The broker that leads the partition or still has to release it, or {@link #NONE}. */
    public int owner() {
        return isHandingOver() ? releasing : leader;
    }

    /** The broker chosen as the next leader, or {@link #NONE}. */
    public int target() {
        return target;
    }

    public boolean isHandingOver() {
        return releasing != NONE;
    }

    /** True for the first partition of a resource with the optional property, if it is not paused, and nobody leads or releases it. */
    public boolean mayBeDormant() {
        return leader == NONE
                && partition == 0
                && !isHandingOver()
                && !resource.isPaused()
                && resource.hasOptionalProperty();
    }

    public boolean isMoving() {
        return (adding | removing) != 0;
    }

    /** True if the other state has the same replicas, and adds and removes the same ones. */
    public boolean hasSameMove(@Nullable PartitionState other) {
        return other != null
                && adding == other.adding
                && removing == other.removing
                && Arrays.equals(replicas, other.replicas);
    }

    /** All replicas ready. */
    public boolean isFullyReady() {
        return ready == allMask(replicas.length);
    }

    public int[] readyBrokers() {
        return brokersIn(ready);
    }

    public int[] brokersIn(int mask) {
        return IntStream.range(0, replicas.length)
                .filter(i -> (mask & (1 << i)) != 0)
                .map(i -> replicas[i])
                .toArray();
    }

    /** Its phase. */
    public Phase phase() {
        if (isHandingOver()) {
            return Phase.HANDING_OVER;
        }
        if (leader == NONE) {
            return Phase.LEADERLESS;
        }
        return isMoving() ? Phase.MOVING : Phase.STEADY;
    }

    /** How many replicas it has when its move is done. */
    public int finalReplicaCount() {
        return replicas.length - Integer.bitCount(removing);
    }

    /** The same partition with another policy. If a lower minimum lets writes resume, the eligible replicas will miss them. */
    public PartitionState of(Resource altered) {
        return new PartitionState(
                        altered, partition, replicas, leader, leaderEpoch, ready, adding, removing, releasing, target)
                .withData(
                        readyCount() < altered.minReady() ? eligibleMask() : 0,
                        version(),
                        missingMask(),
                        unflushedMask(),
                        isWritten());
    }

    /** Starts an edit of this state. */
    public PartitionEdit edit() {
        return new PartitionEdit(this);
    }

    static int allMask(int count) {
        return count == 0 ? 0 : -1 >>> (32 - count);
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof PartitionState other
                && ready == other.ready
                && eligibleMask() == other.eligibleMask()
                && isSameButForReadiness(other);
    }

    private boolean isSameButForReadiness(PartitionState other) {
        return resource.id() == other.resource.id()
                && partition == other.partition
                && leader == other.leader
                && leaderEpoch == other.leaderEpoch
                && adding == other.adding
                && removing == other.removing
                && releasing == other.releasing
                && target == other.target
                && version() == other.version()
                && missingMask() == other.missingMask()
                && unflushedMask() == other.unflushedMask()
                && isWritten() == other.isWritten()
                && Arrays.equals(replicas, other.replicas);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(resource.id() * 31 + partition) * 31 + Long.hashCode(leaderEpoch) + leader;
    }

    @Override
    public String toString() {
        return resource.name() + "/" + partition + "{replicas=" + Arrays.toString(replicas) + ", ready="
                + Arrays.toString(readyBrokers()) + ", leader=" + leader + "@" + leaderEpoch + ", phase=" + phase()
                + (eligibleMask() == 0 ? "" : ", eligible=" + Arrays.toString(brokersIn(eligibleMask())))
                + (missingMask() == 0 ? "" : ", missing=" + Arrays.toString(brokersIn(missingMask())))
                + (unflushedMask() == 0 ? "" : ", unflushed=" + Arrays.toString(brokersIn(unflushedMask())))
                + (isWritten() ? ", written" : "")
                + (releasing == NONE ? "" : ", releasing=" + releasing) + (target == NONE ? "" : ", target=" + target)
                + "}";
    }
}
