package io.muster.metadata.image.resource;

import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import java.util.Map;

/**
 * A named set of partitions with one policy. A large one is created and deleted step by step: then it has another number of
 * partitions than planned, and the controller goes on until both are equal.
 *
 * @param id the offset of the batch that created it; unique within one log
 * @param name unique while the resource exists
 * @param partitions number of partitions that exist, dense from 0
 * @param planned number of partitions that it is to have; 0 while it is being deleted
 * @param stateKind whether replicas hold state of their own
 * @param ownership how a new owner is kept from acting at the same time as the old one
 * @param slots places of its partitions in the image's partition table
 * @param policy what operators may change
 * @param hasJobs whether each of its partitions is known to run a periodic job; current only in {@code MetadataImage.resource}
 */
public record Resource(
        long id,
        String name,
        int partitions,
        int planned,
        StateKind stateKind,
        OwnershipMode ownership,
        SlotRuns slots,
        ResourcePolicy policy,
        boolean hasJobs) {
    /** Most partitions of one resource. */
    public static final int PARTITIONS_MAX = 1_000_000;

    /** True for a stateless singleton that need not be served while no running broker can run it. */
    public boolean isOptional() {
        return partitions == 1 && !isDurable() && hasOptionalProperty();
    }

    /** The part of {@link #isOptional} that a resize does not change. */
    public boolean hasOptionalProperty() {
        return Reserved.isOptional(policy.properties());
    }

    /** True if the first entry in an election has created it. */
    public boolean wasCreatedByEntry() {
        return Reserved.isElection(policy.properties());
    }

    /** Wanted replicas of each partition. */
    public int replicationFactor() {
        return policy.replicationFactor();
    }

    /** Tags that a broker must carry to host a replica. */
    public Map<String, String> requiredTags() {
        return policy.requiredTags();
    }

    /** True if nobody is to lead its partitions. */
    public boolean isPaused() {
        return policy.isPaused();
    }

    /** The resource that its partitions are placed by, if any. */
    public Affinity affinity() {
        return policy.affinity();
    }

    /**
     * Whether the next owner waits for the end of the last owner's lease even if that owner is proved dead. A leased resource does by
     * default, because a transparent proxy can forge the proof (ADR 3).
     */
    public boolean declinesProofOfDeath() {
        return switch (policy.proofOfDeath()) {
            case PROOF_OF_DEATH_ALWAYS -> false;
            case PROOF_OF_DEATH_NEVER -> true;
            case PROOF_OF_DEATH_UNSPECIFIED, UNRECOGNIZED -> ownership != OwnershipMode.TOKEN_FENCED;
        };
    }

    /** How long an owner may take to release one of its partitions, given the cluster's {@code broker.release.timeout.ms}. */
    public long releaseTimeoutMs(long clusterMs) {
        return policy.failures().hasReleaseTimeoutMs() ? policy.failures().getReleaseTimeoutMs() : clusterMs;
    }

    /** How long {@code lead} may run on a node with this setting. */
    public long leadTimeoutMs(long nodeMs) {
        return policy.failures().hasLeadTimeoutMs() ? policy.failures().getLeadTimeoutMs() : nodeMs;
    }

    /** How long {@code prepare} may run without progress on a node with this setting. */
    public long prepareTimeoutMs(long nodeMs) {
        return policy.failures().hasPrepareTimeoutMs() ? policy.failures().getPrepareTimeoutMs() : nodeMs;
    }

    /** Whether an owner keeps serving after its lease has expired. */
    public boolean servesWithoutQuorum() {
        return ownership() == OwnershipMode.TOKEN_FENCED && policy.failures().getServeWithoutQuorum();
    }

    public boolean isDurable() {
        return stateKind == StateKind.STATE_DURABLE;
    }

    /** True if the leaders of its partitions keep their ready sets. */
    public boolean isReplicated() {
        return policy.failures().getReplicated();
    }

    /** Ready replicas that a stop must leave, and that a write to a replicated resource needs. */
    public int minReady() {
        if (policy.failures().hasMinReady()) {
            return policy.failures().getMinReady();
        }
        return isDurable() ? defaultMinReady(replicationFactor()) : 0;
    }

    /** Of durable state one replica may be missing, but not a second one. */
    public static int defaultMinReady(int replicas) {
        return Math.clamp(replicas - 1, 1, 2);
    }

    public int slotOf(int partition) {
        return slots.slotOf(partition);
    }

    /** The partition at a slot; -1 if none of its partitions is there. */
    public int partitionAt(int slot) {
        return slots.partitionAt(slot, partitions);
    }

    /** True while some of its partitions do not exist yet. */
    public boolean isGrowing() {
        return partitions < planned;
    }

    /** True while it is being deleted. */
    public boolean isShrinking() {
        return partitions > planned;
    }

    /** True unless it is being created or deleted. */
    public boolean isComplete() {
        return partitions == planned;
    }

    /** A resource like this with as many partitions, to plan with. */
    public Resource withPartitions(int count) {
        return resized(count, count);
    }

    /** The same resource with its next partitions at another place than behind the last one. */
    public Resource continuedAt(int slot) {
        return with(partitions, planned, slots.then(partitions, slot));
    }

    /** The same resource with another number of partitions. */
    public Resource resized(int existing, int nowPlanned) {
        return with(existing, nowPlanned, slots);
    }

    /** The same resource with another policy. */
    public Resource with(ResourcePolicy other) {
        return new Resource(id, name, partitions, planned, stateKind, ownership, slots, other, hasJobs);
    }

    public Resource withJobs(boolean has) {
        return new Resource(id, name, partitions, planned, stateKind, ownership, slots, policy, has);
    }

    private Resource with(int existing, int nowPlanned, SlotRuns places) {
        return new Resource(id, name, existing, nowPlanned, stateKind, ownership, places, policy, hasJobs);
    }
}
