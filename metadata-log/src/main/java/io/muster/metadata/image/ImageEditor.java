package io.muster.metadata.image;

import static io.muster.metadata.image.InvariantViolation.check;
import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.log.v1.Batch;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.LeaseSnapshot;
import io.muster.log.v1.LeaseWithdrawalRecord;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.PartitionChangesRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.RequestRecord;
import io.muster.log.v1.ResourceRecord;
import io.muster.log.v1.ResourceRemovedRecord;
import io.muster.log.v1.ResourceSizeRecord;
import io.muster.log.v1.RevocationRecord;
import io.muster.log.v1.SettingRecord;
import io.muster.log.v1.SnapshotHeader;
import io.muster.log.v1.SuspectRecord;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Affinity;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.ResourceIndex;
import io.muster.metadata.image.resource.ResourcePolicy;
import io.muster.metadata.image.resource.SlotRuns;
import io.muster.metadata.record.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.organicdesign.fp.collections.PersistentHashMap;
import org.organicdesign.fp.collections.PersistentTreeMap;

/**
 * Replays records on top of an image. Lives for one batch (or one snapshot load); not thread-safe. Each check names the
 * invariant that it protects. If a check fails, the original image is unchanged.
 */
final class ImageEditor {
    private final MetadataImage before;
    private String clusterId;
    private long logId;
    private int lastAssignedNodeId;
    private PersistentHashMap<Long, Resource> resourcesById;
    private PersistentTreeMap<String, Resource> resourcesByName;
    private PersistentTreeMap<Long, Resource> incomplete;
    private ResourceIndex resourceIndex;
    private long resourceBytes;
    private KeptRequests requests;
    private PersistentTreeMap<Integer, Suspect> suspects;
    private Switches switches;
    private long longestSessionTimeoutMs;
    private Leases leases;
    private int formatLevel;
    private long trailingCheckpointBatches;
    private Operations operations;
    private ClusterSettings settings;
    private Revocations revocations;
    final PartitionTableEditor partitions;
    final BrokerTableEditor brokers;

    private final List<Resource> created = new ArrayList<>();
    private final List<Resource> altered = new ArrayList<>();
    private final List<Resource> removed = new ArrayList<>();
    private final List<Integer> suspected = new ArrayList<>();

    ImageEditor(MetadataImage before) {
        this.before = before;
        this.clusterId = before.clusterId;
        this.logId = before.logId;
        this.lastAssignedNodeId = before.lastAssignedNodeId;
        this.resourcesById = before.resourcesById;
        this.resourcesByName = before.resourcesByName;
        this.incomplete = before.incomplete;
        this.resourceIndex = before.resourceIndex;
        this.resourceBytes = before.resourceBytes;
        this.requests = before.requests;
        this.suspects = before.suspects;
        this.switches = before.switches;
        this.longestSessionTimeoutMs = before.longestSessionTimeoutMs;
        this.leases = before.leases;
        this.formatLevel = before.formatLevel;
        this.operations = before.operations;
        this.settings = before.settings;
        this.revocations = before.revocations;
        this.partitions = new PartitionTableEditor(before);
        this.brokers = new BrokerTableEditor(before);
    }

    Applied apply(Batch batch) {
        long offset = batch.getBaseOffset();
        check(offset == before.nextOffset, "batch at offset %d does not follow %d", offset, before.nextOffset - 1);
        check(
                batch.getControllerEpoch() >= before.controllerEpoch,
                1,
                "batch at offset %d of epoch %d comes after epoch %d",
                offset,
                batch.getControllerEpoch(),
                before.controllerEpoch);
        long clockMs = clockMs(batch);
        for (Record record : batch.getRecordsList()) {
            replay(record, batch, clockMs);
        }
        if (offset == 0 && Feature.LOG_ID.isIn(formatLevel)) {
            logId = batch.getTimestampMs();
        }
        for (ImageDelta.BrokerChange change : brokers.changes()) {
            leases = leases.follow(change, offset);
        }
        brokers.checkFencedLeadNothing(partitions);
        checkParkedAreUnled();
        if (batch.getCause().getKind() == CauseKind.CHECKPOINT) {
            trailingCheckpointBatches = before.trailingCheckpointBatches + 1;
        }
        MetadataImage after = build(
                offset + 1, batch.getControllerEpoch(), Math.max(batch.getTimestampMs(), before.timestampMs), clockMs);
        return new Applied(batch, before, after, delta());
    }

    /**
     * The cluster's clock never goes back. For a batch of a version without this clock, the wall time is used, because
     * that version measured delays by it.
     */
    private long clockMs(Batch batch) {
        long clockMs = batch.getClockMs() == 0 ? batch.getTimestampMs() : batch.getClockMs();
        return Math.max(clockMs, before.clockMs);
    }

    MetadataImage build(long nextOffset, long controllerEpoch, long timestampMs, long clockMs) {
        return new MetadataImage(
                clusterId,
                logId,
                lastAssignedNodeId,
                nextOffset,
                controllerEpoch,
                timestampMs,
                brokers.table(),
                partitions.work(),
                resourcesById,
                resourcesByName,
                incomplete,
                resourceIndex,
                partitions.table(),
                partitions.freeSlots(),
                partitions.sets(),
                requests,
                suspects,
                switches,
                clockMs,
                longestSessionTimeoutMs,
                leases,
                formatLevel,
                operations,
                settings,
                revocations,
                brokers.removed(),
                resourceBytes,
                brokers.bytes(),
                partitions.checkpoints(),
                trailingCheckpointBatches);
    }

    private void replay(Record record, Batch batch, long clockMs) {
        long offset = batch.getBaseOffset();
        long timestampMs = batch.getTimestampMs();
        switch (record.getFactCase()) {
            case CLUSTER -> cluster(record.getCluster().getClusterId());
            case BROKER -> brokers.register(record.getBroker(), batch, clockMs);
            case BROKER_STATE -> {
                brokers.state(record.getBrokerState(), timestampMs, clockMs);
                partitions.outdateReports(record.getBrokerState().getBrokerId(), offset);
            }
            case BROKER_REMOVED ->
                brokers.remove(
                        record.getBrokerRemoved(),
                        partitions.workOf(record.getBrokerRemoved().getBrokerId()),
                        timestampMs);
            case BROKER_ID_FREED -> brokers.freeId(record.getBrokerIdFreed().getBrokerId());
            case BROKER_ENDPOINTS -> brokers.endpoints(record.getBrokerEndpoints());
            case BROKER_DATA -> brokers.data(record.getBrokerData());
            case BROKER_WORKLOAD -> brokers.workload(record.getBrokerWorkload());
            case CANDIDACY ->
                brokers.candidacy(record.getCandidacy(), Feature.ELECTION_QUEUE.isIn(formatLevel) ? offset : 0);
            case BROKER_INVENTORY -> brokers.inventory(record.getBrokerInventory());
            case UNCLEAN_ELECTION ->
                record.getUncleanElection().getSlotsList().forEach(partitions::get); // they must exist
            case PASSED_OVER -> {}
            case NODE_ID -> lastAssignedNodeId = record.getNodeId().getNodeId();
            case CORDON -> brokers.cordon(record.getCordon());
            case BROKER_TRAITS -> brokers.traits(record.getBrokerTraits());
            case OPERATION -> operations = operations.apply(record.getOperation(), batch, clockMs);
            case RESOURCE -> resource(record.getResource(), offset);
            case RESOURCE_SIZE -> resourceSize(record.getResourceSize(), offset);
            case RESOURCE_POLICY ->
                resourcePolicy(
                        known(record.getResourcePolicy().getResourceId()),
                        ResourcePolicy.of(record.getResourcePolicy()));
            case JOBS -> {
                record.getJobs()
                        .getResourceIdsList()
                        .forEach(id -> put(known(id).withJobs(true)));
                record.getJobs()
                        .getFormerResourceIdsList()
                        .forEach(id -> put(known(id).withJobs(false)));
            }
            case RESOURCE_REMOVED -> resourceRemoved(record.getResourceRemoved());
            case PARTITION_CHANGES -> partitionChanges(record.getPartitionChanges(), offset);
            case REQUEST -> request(record.getRequest(), offset);
            case FENCING_LIFT ->
                switches = switches.liftFencing(record.getFencingLift().getUntilMs());
            case BALANCE_PAUSE ->
                switches = switches.pauseBalance(record.getBalancePause().getUntilMs());
            case SETTING -> settings = settings.apply(record.getSetting(), batch);
            case REVOCATION -> revocations = revocations.apply(record.getRevocation(), batch);
            case SUSPECT -> suspect(record.getSuspect());
            case PIN -> partitions.pin(record.getPin());
            case PARTITION_LOAD -> partitions.load(record.getPartitionLoad());
            case CHECKPOINTS -> partitions.checkpoints(record.getCheckpoints(), timestampMs);
            case TIMING -> longestSessionTimeout(record.getTiming().getSessionTimeoutMs());
            case LEASE_TERMS -> leases = leases.withTerms(record.getLeaseTerms(), offset);
            case LEASE_WITHDRAWAL -> withdrawal(record.getLeaseWithdrawal(), offset);
            case FORMAT_LEVEL -> formatLevel(record.getFormatLevel().getLevel());
            case FACT_NOT_SET ->
                throw new InvariantViolation(
                        "batch at offset " + offset
                                + " contains a record that this version does not know; upgrade this node before it reads this log");
        }
    }

    void cluster(String id) {
        check(clusterId.isEmpty(), "the cluster already has the id %s, cannot become %s", clusterId, id);
        check(!id.isEmpty(), "a cluster id must not be empty");
        clusterId = id;
    }

    void restoreIds(SnapshotHeader header) {
        logId = header.getLogId();
        lastAssignedNodeId = header.getLastAssignedNodeId();
        trailingCheckpointBatches = header.getTrailingCheckpointBatches();
    }

    void skipNodeIds(int count) {
        if (lastAssignedNodeId > 0) {
            lastAssignedNodeId = lastAssignedNodeId + count;
        }
    }

    /** Only for a copy of a cluster. */
    void rename(String id) {
        clusterId = id;
    }

    void restore(OperationRecord operation) {
        operations = operations.with(operation, operation.getEndedMs());
    }

    void restore(SettingRecord setting) {
        settings = settings.with(setting);
    }

    private void resource(ResourceRecord record, long offset) {
        check(!resourcesByName.containsKey(record.getName()), "resource %s already exists", record.getName());
        check(!resourcesById.containsKey(offset), "two resources created at offset %d", offset);
        checkFactor(record.getName(), record.getReplicationFactor());
        check(record.getPartitions() >= 1, "resource %s: %d partitions", record.getName(), record.getPartitions());
        Resource resource = addResource(record, offset);
        check(
                !resource.isShrinking(),
                "resource %s: %d partitions and only %d planned",
                resource.name(),
                resource.partitions(),
                resource.planned());
        created.add(resource);
        if (resource.isGrowing()) {
            partitions.reserve(resource.slotOf(resource.planned()));
        }
        addPartitions(
                resource,
                0,
                new Seats(record.getReplicasCount(), record::getReplicas, record.getLeadersCount(), record::getLeaders),
                offset);
    }

    private static void checkFactor(String name, int factor) {
        check(factor >= 1 && factor <= PartitionState.MAX_REPLICAS, "resource %s: %d replicas", name, factor);
    }

    /** Its partitions know the policy at once, and follow it by later batches. */
    private void resourcePolicy(Resource old, ResourcePolicy policy) {
        checkFactor(old.name(), policy.replicationFactor());
        Resource resource = old.with(policy);
        put(resource);
        partitions.adopt(resource);
        altered.add(resource);
    }

    /** The replica lists and leaders of new partitions, as a record has them. */
    private record Seats(int replicas, IntUnaryOperator replica, int leaders, IntUnaryOperator leader) {}

    private void resourceSize(ResourceSizeRecord record, long offset) {
        Resource old = known(record.getResourceId());
        int planned = record.hasPlannedPartitions() ? record.getPlannedPartitions() : old.planned();
        Resource placed = record.hasFirstSlot() ? old.continuedAt(record.getFirstSlot()) : old;
        Resource resource = placed.resized(record.getPartitions(), planned);
        check(
                resource.partitions() >= 1 && resource.partitions() <= Math.max(old.partitions(), planned),
                "resource %s cannot go from %d to %d partitions",
                old.name(),
                old.partitions(),
                resource.partitions());
        put(resource);
        if (resource.partitions() > old.partitions()) {
            partitions.reserve(resource.slotOf(planned - 1) + 1);
            addPartitions(
                    resource,
                    old.partitions(),
                    new Seats(
                            record.getReplicasCount(),
                            record::getReplicas,
                            record.getLeadersCount(),
                            record::getLeaders),
                    offset);
        } else {
            removePartitions(old, resource.partitions());
        }
    }

    private void addPartitions(Resource resource, int from, Seats seats, long offset) {
        int factor = resource.replicationFactor();
        int count = resource.partitions() - from;
        check(
                seats.replicas() == count * factor && (seats.leaders() == 0 || seats.leaders() == count),
                "resource %s: replica lists do not fit %d partitions of %d replicas",
                resource.name(),
                count,
                factor);
        for (int n = 0; n < count; n++) {
            int[] replicas = new int[factor];
            int ready = 0;
            for (int i = 0; i < factor; i++) {
                replicas[i] = seats.replica().applyAsInt(n * factor + i);
                Broker broker = brokers.find(replicas[i]);
                if (broker == null) {
                    throw new InvariantViolation("resource " + resource.name() + ": unknown broker " + replicas[i]);
                }
                // A new partition has no data to catch up with, so every live replica is ready from the start.
                ready |= broker.isUnfenced() ? 1 << i : 0;
            }
            int leader = seats.leaders() == 0 ? replicas[0] : seats.leader().applyAsInt(n);
            PartitionState state = new PartitionState(
                            resource, from + n, replicas, leader, leader == NONE ? 0 : offset, ready, 0, 0, NONE, NONE)
                    .withData(0, offset, 0, 0, false);
            checkPartition(state);
            partitions.insert(state);
        }
    }

    Resource addResource(ResourceRecord record, long id) {
        Resource resource = new Resource(
                id,
                record.getName(),
                record.getPartitions(),
                record.hasPlannedPartitions() ? record.getPlannedPartitions() : record.getPartitions(),
                record.getStateKind(),
                record.getOwnership(),
                slots(record),
                new ResourcePolicy(
                        record.getReplicationFactor(),
                        record.getRequiredTagsMap(),
                        record.getProofOfDeath(),
                        record.getWeight(),
                        record.getPaused(),
                        record.getFailures(),
                        new Affinity(record.getColocatedWith(), record.getApartFrom()),
                        record.getPropertiesMap()),
                record.getHasJobs());
        put(resource);
        return resource;
    }

    /** A resource as an excerpt has it now; its partitions that are known already know its policy too. */
    Resource follow(ResourceRecord record) {
        Resource old = resourcesById.get(record.getResourceId());
        Resource resource = addResource(record, record.getResourceId());
        if (old != null && !old.policy().equals(resource.policy())) {
            partitions.adopt(resource);
            altered.add(resource);
        }
        return resource;
    }

    private static SlotRuns slots(ResourceRecord record) {
        return new SlotRuns(
                record.getFirstSlot(),
                record.getLaterRunsList().stream()
                        .map(run -> new SlotRuns.Run(run.getFirstPartition(), run.getFirstSlot()))
                        .toList());
    }

    private void put(Resource resource) {
        reindex(resourcesById.get(resource.id()), resource);
        resourcesById = resourcesById.assoc(resource.id(), resource);
        resourcesByName = resourcesByName.assoc(resource.name(), resource);
        incomplete =
                resource.isComplete() ? incomplete.without(resource.id()) : incomplete.assoc(resource.id(), resource);
    }

    private void reindex(@Nullable Resource old, @Nullable Resource next) {
        resourceIndex = resourceIndex.replace(old, next);
        resourceBytes += (next == null ? 0 : MetadataSize.of(next)) - (old == null ? 0 : MetadataSize.of(old));
    }

    private Resource known(long id) {
        Resource resource = resourcesById.get(id);
        if (resource == null) {
            throw new InvariantViolation("resource " + id + " does not exist and cannot be changed or removed");
        }
        return resource;
    }

    private void resourceRemoved(ResourceRemovedRecord record) {
        Resource resource = known(record.getResourceId());
        forgetResource(resource);
        brokers.endEntries(resource);
        removePartitions(resource, 0);
    }

    void forgetResource(Resource resource) {
        reindex(resourcesById.get(resource.id()), null);
        resourcesById = resourcesById.without(resource.id());
        resourcesByName = resourcesByName.without(resource.name());
        incomplete = incomplete.without(resource.id());
        removed.add(resource);
    }

    /** Removes the partitions of {@code resource} from number {@code from} on. */
    private void removePartitions(Resource resource, int from) {
        for (int p = from; p < resource.partitions(); p++) {
            partitions.remove(resource.slotOf(p));
        }
        for (Suspect suspect : new ArrayList<>(suspects.values())) {
            if (resource.partitionAt(suspect.slot()) >= from) {
                suspects = suspects.without(suspect.slot());
            }
        }
    }

    void restore(Switches saved) {
        switches = saved;
    }

    void restore(RevocationRecord revocation) {
        revocations = revocations.with(revocation);
    }

    /** All that an excerpt says to be revoked. */
    void revoke(Revocations all) {
        revocations = all;
    }

    void longestSessionTimeout(long ms) {
        longestSessionTimeoutMs = ms;
    }

    private void withdrawal(LeaseWithdrawalRecord record, long offset) {
        Broker broker = brokers.current(record.getBrokerId(), record.getBrokerEpoch());
        leases = leases.withWithdrawal(broker, record.getWithdrawn(), offset);
    }

    void restore(LeaseSnapshot saved) {
        leases = Leases.restored(saved);
    }

    void formatLevel(int level) {
        check(level >= formatLevel, "the log's format level cannot go back from %d to %d", formatLevel, level);
        formatLevel = level;
    }

    void suspect(SuspectRecord record) {
        PartitionState state = partitions.get(record.getSlot());
        require(record.getStrikes() > 0 || !record.getParked(), state, "it is parked without a reason");
        suspected.add(record.getSlot());
        suspects = record.getStrikes() == 0
                ? suspects.without(record.getSlot())
                : suspects.assoc(record.getSlot(), Suspect.of(record));
    }

    void clearSuspicion(int slot) {
        suspects = suspects.without(slot);
    }

    /** A parked partition has no leader, regardless of the order of the records. */
    private void checkParkedAreUnled() {
        for (Suspect suspect : suspects.values()) {
            if (suspect.parked()) {
                PartitionState state = partitions.get(suspect.slot());
                require(state.leader() == NONE, state, "it is parked and has a leader");
            }
        }
    }

    private void partitionChanges(PartitionChangesRecord record, long offset) {
        ChangeColumns columns = new ChangeColumns(record);
        while (columns.next()) {
            PartitionState old = partitions.get(columns.slot());
            PartitionState state = columns.applyTo(old, offset);
            boolean granted = state.leader() != NONE && state.leader() != old.leader();
            if (granted && old.leaderEpoch() >= offset) {
                throw new InvariantViolation(4, state + " granted twice at offset " + offset);
            }
            checkPartition(state);
            partitions.replace(old, state);
            if (old.resource().isDurable()) {
                for (int id : old.sharedReplicas()) {
                    if (!state.hasReplica(id)
                            || (old.isReady(id)
                                    && !state.isReady(id)
                                    && !old.resource().isReplicated())) {
                        partitions.outdateReports(id, offset);
                    }
                }
            }
        }
    }

    /** Invariant 6, as far as a single partition can violate it. */
    private void checkPartition(PartitionState state) {
        int[] replicas = state.sharedReplicas();
        int all = PartitionState.allMask(replicas.length);
        int most = state.isMoving() ? PartitionState.MAX_REPLICAS_IN_A_MOVE : PartitionState.MAX_REPLICAS;
        require(replicas.length >= 1 && replicas.length <= most, state, "bad replica count");
        for (int i = 1; i < replicas.length; i++) {
            for (int j = 0; j < i; j++) {
                require(replicas[i] != replicas[j], state, "a broker holds two replicas");
            }
        }
        require(
                ((state.readyMask() | state.eligibleMask() | state.addingMask() | state.removingMask()) & ~all) == 0,
                state,
                6,
                "it names replicas it does not have");
        require(
                state.eligibleMask() == 0
                        || (state.isBelowMinReady() && (state.eligibleMask() & state.readyMask()) == 0),
                state,
                20,
                "only a replica outside a ready set that is below its minimum is eligible");
        int incomplete = state.leader() == NONE ? all & ~state.readyMask() : 0;
        require(
                ((state.missingMask() | state.unflushedMask()) & ~incomplete) == 0,
                state,
                "only an unready replica of a partition without a leader is missing or unflushed");
        if (state.leader() != NONE) {
            require(state.isReady(state.leader()), state, 6, "its leader is not ready");
            require(!state.isHandingOver(), state, "a leader was granted before the last one released");
            require(mayLead(state.leader()), state, 6, "it is led by a broker that is fenced");
        }
    }

    private static void require(boolean holds, PartitionState state, int invariant, String otherwise) {
        if (!holds) {
            throw new InvariantViolation(invariant, state + ": " + otherwise);
        }
    }

    private static void require(boolean holds, PartitionState state, String otherwise) {
        if (!holds) {
            throw new InvariantViolation(state + ": " + otherwise);
        }
    }

    private boolean mayLead(int id) {
        Broker broker = brokers.find(id);
        return broker != null && !broker.isFenced();
    }

    void request(RequestRecord record, long offset) {
        requests = requests.with(record, offset);
    }

    ImageDelta delta() {
        return new ImageDelta(
                partitions.changes(),
                brokers.changes(),
                List.copyOf(created),
                List.copyOf(altered),
                List.copyOf(removed),
                List.copyOf(suspected));
    }
}
