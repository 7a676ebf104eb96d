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

    /** Sets a new replica list. Brokers that stay in the list remain ready, eligible, adding or removing. */
    public PartitionEdit replicas(int... newReplicas) {
        if (newReplicas.length == 0) {
            throw new IllegalArgumentException("the last replica cannot be removed from " + before);
        }
        int newReady = 0;
        int newEligible = 0;
        int newAdding = 0;
        int newRemoving = 0;
        for (int i = 0; i < newReplicas.length; i++) {
            int old = position(replicas, newReplicas[i]);
            if (old != NONE) {
                newReady |= ((ready >>> old) & 1) << i;
                newEligible |= ((eligible >>> old) & 1) << i;
                newAdding |= ((adding >>> old) & 1) << i;
                newRemoving |= ((removing >>> old) & 1) << i;
            }
        }
        replicas = newReplicas.clone();
        ready = newReady;
        eligible = newEligible;
        adding = newAdding;
        removing = newRemoving;
        return this;
    }

    /** Appends a replica that is being added. */
    public PartitionEdit addReplica(int broker) {
        int[] longer = java.util.Arrays.copyOf(replicas, replicas.length + 1);
        longer[replicas.length] = broker;
        return replicas(longer).adding(broker, true);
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
                .withReplication(eligible, version);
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
