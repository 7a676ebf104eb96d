package io.muster.metadata.image;

import static io.muster.metadata.image.InvariantViolation.check;

import com.google.protobuf.ByteString;
import io.muster.log.v1.Batch;
import io.muster.log.v1.OwnershipMode;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.RemovedBroker;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.ResourceIndex;
import io.muster.metadata.image.resource.SlotRuns;
import io.muster.metadata.record.LogCodec;
import java.util.Comparator;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.organicdesign.fp.collections.PersistentHashMap;
import org.organicdesign.fp.collections.PersistentTreeMap;
import org.roaringbitmap.RoaringBitmap;

/**
 * The immutable state that results from replaying the log: brokers, resources, partitions, and the replies kept for
 * retries.
 *
 * <p>{@link #apply} is the only way to create the next image, on the controller and on followers of the log. A broker may hold an {@link
 * #isExcerpt excerpt}. Reading needs no
 * lock, and an image may be kept for any length of time. Thread-safe.
 */
public final class MetadataImage {
    /** The number of replies kept for retries; of older requests, only the ids are kept. */
    public static final int MAX_KEPT_REQUESTS = 4096;
    /** The number of applied requests that are remembered, with or without their reply; older ones are dropped. */
    public static final int MAX_KNOWN_REQUESTS = 32_768;

    /** The image before the first batch. */
    public static final MetadataImage EMPTY = empty(DenseTable.EMPTY);
    /** The start of an {@linkplain ExcerptLoader excerpt}. */
    static final MetadataImage EMPTY_EXCERPT = empty(SparseTable.EMPTY);

    final String clusterId;
    final long logId;
    final int lastAssignedNodeId;
    final long nextOffset;
    final long controllerEpoch;
    final long timestampMs;
    final PersistentTreeMap<Integer, Broker> brokers;
    final PersistentTreeMap<Integer, BrokerWork> work;
    final PersistentHashMap<Long, Resource> resourcesById;
    final PersistentTreeMap<String, Resource> resourcesByName;
    final PersistentTreeMap<Long, Resource> incomplete;
    final ResourceIndex resourceIndex;
    final PartitionTable table;
    final RoaringBitmap freeSlots;
    final PartitionSets sets;
    final KeptRequests requests;
    final PersistentTreeMap<Integer, Suspect> suspects;
    final Switches switches;
    final long clockMs;
    final long longestSessionTimeoutMs;
    final Leases leases;
    final int formatLevel;
    final Operations operations;
    final ClusterSettings settings;
    final Revocations revocations;
    final PersistentTreeMap<Integer, RemovedBroker> removedBrokers;
    final long resourceBytes;
    final long brokerBytes;
    final Checkpoints checkpoints;
    final long trailingCheckpointBatches;

    MetadataImage(
            String clusterId,
            long logId,
            int lastAssignedNodeId,
            long nextOffset,
            long controllerEpoch,
            long timestampMs,
            PersistentTreeMap<Integer, Broker> brokers,
            PersistentTreeMap<Integer, BrokerWork> work,
            PersistentHashMap<Long, Resource> resourcesById,
            PersistentTreeMap<String, Resource> resourcesByName,
            PersistentTreeMap<Long, Resource> incomplete,
            ResourceIndex resourceIndex,
            PartitionTable table,
            RoaringBitmap freeSlots,
            PartitionSets sets,
            KeptRequests requests,
            PersistentTreeMap<Integer, Suspect> suspects,
            Switches switches,
            long clockMs,
            long longestSessionTimeoutMs,
            Leases leases,
            int formatLevel,
            Operations operations,
            ClusterSettings settings,
            Revocations revocations,
            PersistentTreeMap<Integer, RemovedBroker> removedBrokers,
            long resourceBytes,
            long brokerBytes,
            Checkpoints checkpoints,
            long trailingCheckpointBatches) {
        this.clusterId = clusterId;
        this.logId = logId;
        this.lastAssignedNodeId = lastAssignedNodeId;
        this.nextOffset = nextOffset;
        this.controllerEpoch = controllerEpoch;
        this.timestampMs = timestampMs;
        this.brokers = brokers;
        this.work = work;
        this.resourcesById = resourcesById;
        this.resourcesByName = resourcesByName;
        this.incomplete = incomplete;
        this.resourceIndex = resourceIndex;
        this.table = table;
        this.freeSlots = freeSlots;
        this.sets = sets;
        this.requests = requests;
        this.suspects = suspects;
        this.switches = switches;
        this.clockMs = clockMs;
        this.longestSessionTimeoutMs = longestSessionTimeoutMs;
        this.leases = leases;
        this.formatLevel = formatLevel;
        this.operations = operations;
        this.settings = settings;
        this.revocations = revocations;
        this.removedBrokers = removedBrokers;
        this.resourceBytes = resourceBytes;
        this.brokerBytes = brokerBytes;
        this.checkpoints = checkpoints;
        this.trailingCheckpointBatches = trailingCheckpointBatches;
    }

    private static MetadataImage empty(PartitionTable table) {
        return new MetadataImage(
                "",
                0,
                0,
                0,
                0,
                0,
                PersistentTreeMap.empty(),
                PersistentTreeMap.empty(),
                PersistentHashMap.empty(),
                PersistentTreeMap.empty(),
                PersistentTreeMap.empty(),
                ResourceIndex.EMPTY,
                table,
                new RoaringBitmap(),
                PartitionSets.EMPTY,
                KeptRequests.NONE,
                PersistentTreeMap.empty(),
                Switches.NONE,
                0,
                0,
                Leases.NONE,
                LogCodec.FIRST_LEVEL,
                Operations.NONE,
                ClusterSettings.NONE,
                Revocations.NONE,
                PersistentTreeMap.empty(),
                0,
                0,
                Checkpoints.NONE,
                0);
    }

    /**
     * Applies one batch.
     *
     * @throws InvariantViolation if the batch is not the next one, or breaks invariant 4 or 6, or if this image is an
     *     excerpt; this image is unchanged
     */
    public Applied apply(Batch batch) {
        check(!isExcerpt(), "an excerpt cannot apply the batch at offset %d", batch.getBaseOffset());
        return new ImageEditor(this).apply(batch);
    }

    /**
     * Tells apart logs with the same cluster id: it is the timestamp of the first batch. Feed messages and registrations carry it, so that no
     * follower continues its image with another log. A restore or a recovery keeps it. 0 if the log was created below format level 5.
     */
    public long logId() {
        return logId;
    }

    /** True if this image is not empty, and belongs to another log than the one with that id. */
    public boolean isOfOtherLog(long otherLogId) {
        return nextOffset > 0 && logId != otherLogId;
    }

    /** Whether this image supersedes one of the same log. The epoch comes first, because a diverged voter may have reached a higher offset. */
    public boolean isLaterThan(MetadataImage other) {
        return Generation.of(nextOffset) == Generation.of(other.nextOffset) && controllerEpoch != other.controllerEpoch
                ? controllerEpoch > other.controllerEpoch
                : nextOffset > other.nextOffset;
    }

    /** The node id that the controller assigned last; 0 if none. */
    public int lastAssignedNodeId() {
        return lastAssignedNodeId;
    }

    /**
     * True if this holds only what one broker needs: all brokers, and of the partitions and resources those that concern
     * it.
     */
    public boolean isExcerpt() {
        return table instanceof SparseTable;
    }

    /** The cluster's id; empty before the first batch. */
    public String clusterId() {
        return clusterId;
    }

    /** The number of batches applied: the offset that the next batch takes. */
    public long nextOffset() {
        return nextOffset;
    }

    /** The {@link #nextOffset} before the batches at the end of the log that only saved checkpoints. While it stays, so does all other metadata. */
    public long changeOffset() {
        return nextOffset - trailingCheckpointBatches;
    }

    /** An excerpt holds only those of the partitions that its broker leads, and may lack that broker's own saves. */
    public Checkpoints checkpoints() {
        return checkpoints;
    }

    /** The epoch of the last applied batch; 0 before the first. */
    public long controllerEpoch() {
        return controllerEpoch;
    }

    /** Wall time of the last applied batch, milliseconds since 1970; for people. */
    public long timestampMs() {
        return timestampMs;
    }

    /**
     * The cluster's clock at the last applied batch, milliseconds: the time that active controllers measured. Delays
     * are measured with it, so a wrong wall clock does not change them.
     */
    public long clockMs() {
        return clockMs;
    }

    /** The longest session timeout of which leases may still run, milliseconds; 0 if no controller has recorded one. */
    public long longestSessionTimeoutMs() {
        return longestSessionTimeoutMs;
    }

    /** The lease terms and withdrawals. An excerpt holds none. */
    public Leases leases() {
        return leases;
    }

    /** The format level that the log is written at. */
    public int formatLevel() {
        return formatLevel;
    }

    public Optional<Broker> broker(int id) {
        return Optional.ofNullable(brokers.get(id));
    }

    /** All registered brokers, fenced ones too, in order of id. */
    public Iterable<Broker> brokers() {
        return brokers.values();
    }

    /** The {@link #brokers}, as a stream. */
    public Stream<Broker> brokerStream() {
        return StreamSupport.stream(brokers().spliterator(), false);
    }

    /** The largest id of a registered broker; 0 without any. */
    int largestBrokerId() {
        return brokers.isEmpty() ? 0 : brokers.lastKey();
    }

    public int brokerCount() {
        return brokers.size();
    }

    /** The broker of this id that was removed for good, if one was. */
    public Optional<RemovedBroker> removedBroker(int id) {
        return Optional.ofNullable(removedBrokers.get(id));
    }

    /** Tasks that take more than one decision. An excerpt holds none. */
    public Operations operations() {
        return operations;
    }

    /** What operators have set for the whole cluster. An excerpt holds none. */
    public ClusterSettings settings() {
        return settings;
    }

    /** Certificates that do not count although they are still valid. */
    public Revocations revocations() {
        return revocations;
    }

    /** The broker's replicas; empty for an unknown broker. */
    public BrokerWork work(int broker) {
        BrokerWork held = work.get(broker);
        return held == null ? BrokerWork.EMPTY : held;
    }

    /** Whether the registered process of this broker may own partitions. No other process replaces it meanwhile. */
    public boolean mayOwn(int broker) {
        return broker(broker)
                .filter(known -> !known.isFenced() || work(broker).releasingCount() > 0)
                .isPresent();
    }

    /** The partitions with a replica on the broker, by slot. */
    public Stream<PartitionState> partitionsOn(int broker) {
        return work(broker).replicaSlots().mapToObj(this::partitionAt);
    }

    /** The replicas that count against the broker's limit: all but those that {@linkplain PartitionState#mayBeDormant may be dormant}. */
    public int replicasTakingRoom(int broker) {
        BrokerWork held = work(broker);
        return held.replicas() - RoaringBitmap.andCardinality(held.slots, sets().maybeDormant);
    }

    /** The broker's replicas of names that an entry has created, and that have an owner. */
    public int ownedElectionsOn(int broker) {
        return RoaringBitmap.andCardinality(work(broker).slots, sets().ownedElections);
    }

    /** True if the broker neither leads nor releases a partition. */
    public boolean hasNothing(int broker) {
        BrokerWork held = work(broker);
        return held.leaders() == 0 && held.releasing.isEmpty();
    }

    public Optional<Resource> resource(String name) {
        return Optional.ofNullable(resourcesByName.get(name));
    }

    public Optional<Resource> resource(long id) {
        return Optional.ofNullable(resourcesById.get(id));
    }

    /** All resources in order of name. */
    public Iterable<Resource> resources() {
        return resourcesByName.values();
    }

    /** Totals and indexes that save a walk over {@link #resources}. */
    public ResourceIndex resourceIndex() {
        return resourceIndex;
    }

    /** The resources that have a partition without a leader. */
    public Set<Resource> leaderlessResources() {
        return resourcesAt(sets.leaderless);
    }

    /** The resources that have a replica on the broker. */
    public Set<Resource> resourcesOn(int broker) {
        return resourcesAt(work(broker).slots);
    }

    /** In order of name. Visits one slot of each run of a resource. */
    public Set<Resource> resourcesAt(RoaringBitmap slots) {
        Set<Resource> found = new TreeSet<>(Comparator.comparing(Resource::name));
        var next = slots.getIntIterator();
        while (next.hasNext()) {
            int slot = next.next();
            Resource resource = resource(partitionAt(slot).resource().id()).orElseThrow();
            found.add(resource);
            for (SlotRuns.Range run : resource.slots().ranges(resource.partitions())) {
                if (run.from() <= slot && slot < run.to()) {
                    next.advanceIfNeeded(run.to());
                }
            }
        }
        return found;
    }

    /** The {@link MetadataSize} of all resources, brokers and checkpoints; a running total. */
    public long sizeBytes() {
        return resourceBytes + brokerBytes + checkpoints.sizeBytes();
    }

    /** The brokers' part of {@link #sizeBytes}. */
    public long brokerBytes() {
        return brokerBytes;
    }

    public int resourceCount() {
        return resourcesByName.size();
    }

    /** Resources that are being created or deleted step by step; mostly none. */
    public Iterable<Resource> incompleteResources() {
        return incomplete.values();
    }

    /** All partitions that this image holds. */
    public long partitionCount() {
        return table instanceof SparseTable held ? held.used().size() : table.size() - freeSlots.getLongCardinality();
    }

    /** The partition, or empty if the resource or the number does not exist (in an excerpt: if it is not held). */
    public Optional<PartitionState> partition(long resourceId, int partition) {
        Resource resource = resourcesById.get(resourceId);
        if (resource == null || partition < 0 || partition >= resource.partitions()) {
            return Optional.empty();
        }
        return Optional.ofNullable(table.get(resource.slotOf(partition)));
    }

    /**
     * The partition at a slot that is in use.
     *
     * @throws IllegalArgumentException if the slot is free
     */
    public PartitionState partitionAt(int slot) {
        PartitionState state = slot < 0 || slot >= table.size() ? null : table.get(slot);
        if (state == null) {
            throw new IllegalArgumentException("slot " + slot + " holds no partition");
        }
        return state;
    }

    /** Length of the partition table, free slots included. */
    public int tableSize() {
        return table.size();
    }

    /** True if {@code slot} holds a partition. */
    public boolean isUsed(int slot) {
        return slot >= 0 && slot < table.size() && table.get(slot) != null;
    }

    /** Partitions that need attention. */
    public PartitionSets sets() {
        return sets;
    }

    /** Partitions that are suspected of harming their owners, parked ones included, by slot; few. */
    public Iterable<Suspect> suspects() {
        return suspects.values();
    }

    public int suspectCount() {
        return suspects.size();
    }

    /** What the partition at {@code slot} is suspected of, if it is. */
    public Optional<Suspect> suspect(int slot) {
        return suspects.isEmpty() ? Optional.empty() : Optional.ofNullable(suspects.get(slot));
    }

    /** True if nobody may be granted the partition at {@code slot} because of what it has done to its owners. */
    public boolean isParked(int slot) {
        Suspect suspect = suspects.isEmpty() ? null : suspects.get(slot);
        return suspect != null && suspect.parked();
    }

    /** False if nobody may be granted a partition of this image, because it is parked or its resource is paused. */
    public boolean mayBeLed(PartitionState state) {
        return !state.resource().isPaused() && !isParked(state.slot());
    }

    /** True while a broker leads a partition of this leased resource, or has yet to release one. */
    public boolean hasLeasedOwner(Resource resource) {
        return resource.ownership() != OwnershipMode.TOKEN_FENCED
                && (sets.leaderlessIn(resource) < resource.partitions()
                        || brokerStream().anyMatch(broker -> releases(broker.id(), resource)));
    }

    private boolean releases(int broker, Resource resource) {
        for (PrimitiveIterator.OfInt slots = work(broker).releasing(); slots.hasNext(); ) {
            if (resource.partitionAt(slots.nextInt()) >= 0) {
                return true;
            }
        }
        return false;
    }

    /** True while a deletion waits for the owners. That can take hours, so the replicas may move meanwhile. */
    public boolean isDeletionWaiting(Resource resource) {
        return resource.isShrinking() && resource.isPaused() && hasLeasedOwner(resource);
    }

    public int parkedCount() {
        int parked = 0;
        for (Suspect suspect : suspects.values()) {
            parked += suspect.parked() ? 1 : 0;
        }
        return parked;
    }

    /**
     * Until when an operator has lifted the fencing hold, on the cluster's clock, milliseconds; 0 if it is not lifted.
     */
    public long fencingLiftedUntilMs() {
        return switches.fencingLiftedUntilMs();
    }

    /**
     * Until when an operator has paused the moves that only even out the load, on the cluster's clock, milliseconds; 0 if they are not
     * paused.
     */
    public long balancePausedUntilMs() {
        return switches.balancePausedUntilMs();
    }

    /** The reply to a request, if it is still kept. */
    public Optional<ByteString> answerTo(String requestId) {
        return request(requestId).flatMap(KeptAnswer::reply);
    }

    /** What is known about an applied request; empty if it was not applied, or so long ago that it was dropped. */
    public Optional<KeptAnswer> request(String requestId) {
        return requests.find(requestId);
    }

    /** {@link #request} knows every request that was applied at this offset or later; 0 as long as none was dropped. */
    public long requestsKnownFrom() {
        return requests.completeFrom();
    }

    /**
     * The first slot of a run of {@code count} free slots: the lowest gap that is large enough, or else the end of the
     * table. The caller writes it into the record, so that all replicas use the same slot.
     */
    public int allocateSlots(int count) {
        int start = -1;
        int length = 0;
        var free = unplannedSlots().getIntIterator();
        while (free.hasNext()) {
            int slot = free.next();
            if (start >= 0 && slot == start + length) {
                length++;
            } else {
                start = slot;
                length = 1;
            }
            if (length == count) {
                return start;
            }
        }
        return start >= 0 && start + length == table.size() ? start : table.size();
    }

    /** The first slot for {@code count} more partitions of a resource: behind its last one if there is room, to keep them together. */
    public int allocateSlots(Resource resource, int count) {
        int next = resource.slotOf(resource.partitions() - 1) + 1;
        int end = Math.min(next + count, table.size());
        boolean isFree = next >= end || unplannedSlots().rangeCardinality(next, end) == end - next;
        return isFree ? next : allocateSlots(count);
    }

    /** Free slots that are not kept for a resource that is still growing. */
    private RoaringBitmap unplannedSlots() {
        if (incomplete.isEmpty()) {
            return freeSlots;
        }
        RoaringBitmap slots = freeSlots.clone();
        for (Resource resource : incomplete.values()) {
            if (resource.isGrowing()) {
                slots.remove((long) resource.slotOf(resource.partitions()), resource.slotOf(resource.planned()));
            }
        }
        return slots;
    }

    /** Partitions without a leader because an operator has paused their resource. */
    public int pausedLeaderlessCount() {
        return sets.pausedLeaderless;
    }
}
