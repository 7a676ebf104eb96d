package io.muster.metadata.image;

import static io.muster.metadata.image.PartitionState.NONE;

/**
 * The next state of one partition, described in broker ids. Not thread-safe. The result is checked against invariant 6
 * when its batch is applied, not here.
 */
public final class PartitionEdit {
    private final PartitionState before;
    private int[] replicas;
    private int leader;
    private int ready;
    private int adding;
    private int removing;
    private int releasing;
    private int target;
    private int eligible;
    private long version;
    private int missing;
    private int unflushed;
    private boolean isWritten;

    PartitionEdit(PartitionState before) {
        this.before = before;
        this.replicas = before.sharedReplicas();
        this.leader = before.leader();
        this.ready = before.readyMask();
        this.adding = before.addingMask();
        this.removing = before.removingMask();
        this.releasing = before.releasing();
        this.target = before.target();
        this.eligible = before.eligibleMask();
        this.version = before.version();
        this.missing = before.missingMask();
        this.unflushed = before.unflushedMask();
        this.isWritten = before.isWritten();
    }

    /** Grants leadership to {@code broker}; {@link PartitionState#NONE} removes the leader. */
    public PartitionEdit leader(int broker) {
        leader = broker;
        return this;
    }

    public PartitionEdit ready(int broker, boolean isReady) {
        ready = with(ready, broker, isReady);
        return this;
    }

    public PartitionEdit eligible(int broker, boolean isEligible) {
        eligible = with(eligible, broker, isEligible);
        return this;
    }

    /** See {@link PartitionState#missingMask}. It has no effect on a complete replica, or if there is a leader. */
    public PartitionEdit missing(int broker, boolean isMissing) {
        missing = with(missing, broker, isMissing);
        return this;
    }

    /** See {@link PartitionState#unflushedMask}. It has no effect on a complete replica, or if there is a leader. */
    public PartitionEdit unflushed(int broker, boolean isUnflushed) {
        unflushed = with(unflushed, broker, isUnflushed);
        return this;
    }

    public PartitionEdit written(boolean written) {
        isWritten = written;
        return this;
    }

    /** Gives a replicated partition a new version, even if nothing else changes. */
    public PartitionEdit nextVersion() {
        version = PartitionState.NEXT_VERSION;
        return this;
    }

    public PartitionEdit releasing(int broker) {
        releasing = broker;
        return this;
    }

    public PartitionEdit target(int broker) {
        target = broker;
        return this;
    }

    public PartitionEdit adding(int broker, boolean isAdding) {
        adding = with(adding, broker, isAdding);
        return this;
    }

    public PartitionEdit removing(int broker, boolean isRemoving) {
        removing = with(removing, broker, isRemoving);
        return this;
    }

    /** Sets a new replica list. Brokers that stay in the list keep their place in every mask. */
    public PartitionEdit replicas(int... newReplicas) {
        if (newReplicas.length == 0) {
            throw new IllegalArgumentException("the last replica cannot be removed from " + before);
        }
        ready = remap(ready, newReplicas);
        eligible = remap(eligible, newReplicas);
        adding = remap(adding, newReplicas);
        removing = remap(removing, newReplicas);
        missing = remap(missing, newReplicas);
        unflushed = remap(unflushed, newReplicas);
        replicas = newReplicas.clone();
        return this;
    }

    private int remap(int mask, int[] newReplicas) {
        int mapped = 0;
        for (int i = 0; mask != 0 && i < newReplicas.length; i++) {
            int old = position(replicas, newReplicas[i]);
            mapped |= old == NONE ? 0 : ((mask >>> old) & 1) << i;
        }
        return mapped;
    }

    /** Appends a replica that is being added. */
    public PartitionEdit addReplica(int broker) {
        int[] longer = java.util.Arrays.copyOf(replicas, replicas.length + 1);
        longer[replicas.length] = broker;
        return replicas(longer).adding(broker, true);
    }

    /** Appends a replica that {@code earlier} has, and keeps whether it was missing or unflushed there. */
    public PartitionEdit restoreReplica(PartitionState earlier, int broker) {
        boolean isUnflushed = (earlier.unflushedMask() & 1 << earlier.indexOf(broker)) != 0;
        return addReplica(broker)
                .adding(broker, false)
                .missing(broker, earlier.isMissing(broker))
                .unflushed(broker, isUnflushed);
    }

    public PartitionEdit dropReplica(int broker) {
        return replicas(
                java.util.Arrays.stream(replicas).filter(b -> b != broker).toArray());
    }

    public PartitionState before() {
        return before;
    }

    /** The edited state. A new leader gets the epoch of its grant only when the batch is applied. */
    public PartitionState build() {
        int incomplete = leader == NONE ? ~(ready | eligible) : 0;
        return new PartitionState(
                        before.resource(),
                        before.partition(),
                        replicas,
                        leader,
                        before.leaderEpoch(),
                        ready,
                        adding,
                        removing,
                        releasing,
                        target)
                .withData(eligible, version, missing & incomplete, unflushed & incomplete, isWritten);
    }

    private int with(int mask, int broker, boolean on) {
        int i = position(replicas, broker);
        if (i == NONE) {
            throw new IllegalArgumentException("broker " + broker + " is not a replica of " + before);
        }
        return on ? mask | (1 << i) : mask & ~(1 << i);
    }

    private static int position(int[] list, int broker) {
        for (int i = 0; i < list.length; i++) {
            if (list[i] == broker) {
                return i;
            }
        }
        return NONE;
    }
}
