package io.muster.metadata.image.resource;

/**
 * The other resource that a resource is placed by: each of its partitions is placed by the partition with the same number there.
 * At most one of the two is set.
 *
 * @param colocatedWith id of the resource whose partitions these are on the same brokers with; {@link #NONE} if there is none
 * @param apartFrom id of the resource whose partitions these share no broker with; {@link #NONE} if there is none
 */
public record Affinity(long colocatedWith, long apartFrom) {
    /** No resource: the batch at offset 0 creates the cluster. */
    public static final long NONE = 0;

    /** Placed by no other resource. */
    public static final Affinity FREE = new Affinity(NONE, NONE);

    /** True if the partitions go where those of another resource are. */
    public boolean isColocated() {
        return colocatedWith != NONE;
    }

    /** True if the partitions avoid those of another resource. */
    public boolean isApart() {
        return apartFrom != NONE;
    }

    /** The resource that these partitions are placed by, or {@link #NONE}. */
    public long other() {
        return isColocated() ? colocatedWith : apartFrom;
    }
}
