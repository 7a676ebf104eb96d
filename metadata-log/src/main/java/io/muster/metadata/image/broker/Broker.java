package io.muster.metadata.image.broker;

import com.google.common.collect.ImmutableMap;
import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.BrokerStateRecord;
import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.log.v1.BrokerVersion;
import io.muster.log.v1.Duty;
import io.muster.log.v1.Inventory;
import io.muster.metadata.image.resource.Reserved;
import io.muster.metadata.image.resource.Resource;
import io.muster.net.HostPort;
import java.util.Map;
import org.organicdesign.fp.collections.PersistentTreeMap;

/**
 * A registered broker.
 *
 * @param id node id
 * @param epoch the offset at which this incarnation was registered; every message of the broker carries it
 * @param incarnation random UUID of the process start
 * @param directoryId random UUID of the storage directory
 * @param dataId identifies the application's data; empty if the application names none
 * @param startNumber rises with every process start on that directory
 * @param host host name or address for other nodes
 * @param port port of the gRPC listener; also the port that is probed for proof of death
 * @param configuredRack failure domain in its config; empty for none
 * @param configuredTags labels in its config
 * @param configuredCapacity relative capacity in its config
 * @param replicaLimit how many replicas its memory is enough for; 0 if it did not say
 * @param version the version of its application; the default instance if none is recorded
 * @param workload the work that its process can run
 * @param entries the ids of this process's entries, by the name of the election
 * @param entryOffsets since when each entry waits for its name; one from before format level 10 has none
 * @param minFormatLevel lowest log level it reads
 * @param maxFormatLevel highest log level it reads
 * @param endpoints addresses of the application, passed to routers unchanged
 * @param state fenced, unfenced or stopping
 * @param stateSinceMs wall time of the batch that set the state, milliseconds since 1970; for people
 * @param reason why it is in this state, one sentence
 * @param duty what an operator has ordered; survives restarts of the broker
 * @param orders what operators have ordered for it; survives restarts
 * @param losses how often it was lost recently; survives restarts
 * @param absence since when it has not been working; survives restarts
 * @param inventory its forgotten copies; survives restarts
 */
public record Broker(
        int id,
        long epoch,
        String incarnation,
        String directoryId,
        String dataId,
        long startNumber,
        String host,
        int port,
        String configuredRack,
        Map<String, String> configuredTags,
        int configuredCapacity,
        int replicaLimit,
        BrokerVersion version,
        HandledResources workload,
        Map<String, Long> entries,
        Map<String, Long> entryOffsets,
        int minFormatLevel,
        int maxFormatLevel,
        Map<String, String> endpoints,
        BrokerState state,
        long stateSinceMs,
        String reason,
        Duty duty,
        BrokerOrders orders,
        Losses losses,
        Absence absence,
        Inventory inventory) {
    public Broker {
        configuredTags = ImmutableMap.copyOf(configuredTags); // Map.copyOf is slow for many similar keys
        entries = shared(entries);
        entryOffsets = shared(entryOffsets);
        endpoints = Map.copyOf(endpoints);
    }

    /** Its failure domain; empty for none. */
    public String rack() {
        return orders.traits().hasRack() ? orders.traits().getRack() : configuredRack;
    }

    /** Labels that a resource may require. */
    public Map<String, String> tags() {
        return orders.traits().hasTags()
                ? CodeTags.replaceOthers(
                        configuredTags, orders.traits().getTags().getTagsMap())
                : configuredTags;
    }

    /** True if it has all of {@code wanted}, with the same values. An entry counts as the code tag of its election. */
    public boolean carries(Map<String, String> wanted) {
        return CodeTags.without(entries.keySet(), wanted).entrySet().stream()
                .allMatch(tag -> tag.getValue().equals(sourceOf(tag.getKey()).get(tag.getKey())));
    }

    /** The map that decides one of its {@link #tags}. Placement asks often, so this copies nothing. */
    private Map<String, String> sourceOf(String tag) {
        return orders.traits().hasTags() && !Reserved.isCodeTag(tag)
                ? orders.traits().getTags().getTagsMap()
                : configuredTags;
    }

    /** True if it has entered the election of this resource. */
    public boolean isCandidate(Resource resource) {
        return !entries.isEmpty() && entries.containsKey(resource.name());
    }

    /** True unless the resource requires {@link CodeTags} that this process lacks. */
    public boolean hasCode(Resource resource) {
        return isCandidate(resource) || !CodeTags.lacksAny(configuredTags, resource.requiredTags());
    }

    /**
     * @param entryId 0 to leave the election
     * @param offset from when it waits; 0 if the log keeps no queue
     */
    public Broker withEntry(String name, long entryId, long offset) {
        return with(
                put(entries, name, entryId),
                put(entryOffsets, name, entryId == 0 ? 0 : offset),
                state,
                stateSinceMs,
                reason,
                duty,
                orders,
                losses,
                absence);
    }

    private static Map<String, Long> put(Map<String, Long> old, String name, long value) {
        return value == 0 ? shared(old).without(name) : shared(old).assoc(name, value);
    }

    /** Each entry is a record of its own, so it must not copy the others. */
    private static PersistentTreeMap<String, Long> shared(Map<String, Long> entries) {
        return entries instanceof PersistentTreeMap<String, Long> tree
                ? tree
                : PersistentTreeMap.of(entries.entrySet());
    }

    /** Its relative capacity in hundredths of a share. */
    public int capacity() {
        return orders.traits().hasCapacity() ? orders.traits().getCapacity() : configuredCapacity;
    }

    /** What operators have set instead of its config; fields that are not set are as configured. */
    public BrokerTraitsRecord orderedTraits() {
        return orders.traits();
    }

    /** True if it keeps what it has and gets nothing new. */
    public boolean isCordoned() {
        return orders.isCordoned();
    }

    /** True if its own process asked for its cordon, which then ends when it restarts. */
    public boolean isCordonedByItself() {
        return orders.isCordonedByItself();
    }

    /** True if it has a cordon that is not known to be its own. */
    public boolean isCordonedByOperator() {
        return isCordoned() && !isCordonedByItself();
    }

    /** The broker that {@code record} registers at {@code epoch}: fenced until it is caught up and ready. */
    public static Broker registered(
            BrokerRecord record,
            long epoch,
            long nowMs,
            String reason,
            Duty duty,
            BrokerOrders orders,
            Absence absence) {
        return of(record, epoch, BrokerState.FENCED, nowMs, reason, duty, orders, absence);
    }

    public static Broker restored(BrokerRecord record) {
        return of(
                record,
                record.getBrokerEpoch(),
                record.getState(),
                record.getStateSinceMs(),
                record.getReason(),
                record.getDuty() == Duty.DUTY_UNSPECIFIED ? Duty.ACTIVE : record.getDuty(),
                new BrokerOrders(record.getCordoned(), record.getCordonedByBroker(), record.getTraits()),
                Absence.of(record));
    }

    private static Broker of(
            BrokerRecord r,
            long epoch,
            BrokerState state,
            long sinceMs,
            String reason,
            Duty duty,
            BrokerOrders orders,
            Absence absence) {
        return new Broker(
                r.getBrokerId(),
                epoch,
                r.getIncarnation(),
                r.getDirectoryId(),
                r.getDataId(),
                r.getStartNumber(),
                r.getHost(),
                r.getPort(),
                r.getRack(),
                r.getTagsMap(),
                r.getCapacity(),
                r.getReplicaLimit(),
                r.getVersion(),
                r.hasWorkload() ? HandledResources.of(r.getWorkload()) : HandledResources.UNKNOWN,
                r.getEntriesMap(),
                r.getEntryOffsetsMap(),
                r.getMinFormatLevel(),
                r.getMaxFormatLevel(),
                r.getEndpointsMap(),
                state,
                sinceMs,
                reason,
                duty,
                orders,
                Losses.of(r.getLosses()),
                absence,
                r.getInventory());
    }

    /** This broker as a record, including the fields that only snapshots contain. */
    public BrokerRecord toRecord() {
        BrokerRecord.Builder record = BrokerRecord.newBuilder()
                .setBrokerId(id)
                .setIncarnation(incarnation)
                .setDirectoryId(directoryId)
                .setDataId(dataId)
                .setStartNumber(startNumber)
                .setHost(host)
                .setPort(port)
                .setRack(configuredRack)
                .putAllTags(new java.util.TreeMap<>(configuredTags))
                .setCapacity(configuredCapacity)
                .setReplicaLimit(replicaLimit)
                .setMinFormatLevel(minFormatLevel)
                .setMaxFormatLevel(maxFormatLevel)
                .putAllEndpoints(new java.util.TreeMap<>(endpoints))
                .putAllEntries(new java.util.TreeMap<>(entries))
                .putAllEntryOffsets(new java.util.TreeMap<>(entryOffsets))
                .setBrokerEpoch(epoch)
                .setState(state)
                .setStateSinceMs(stateSinceMs)
                .setReason(reason)
                .setDuty(duty)
                .setCordoned(isCordoned())
                .setCordonedByBroker(isCordonedByItself())
                .setTraits(orders.traits())
                .setLosses(losses.toRecord())
                .setAwaySinceClockMs(absence.awaySinceMs())
                .setStopRequested(absence.isRequested())
                .setSeenClockMs(absence.seenMs())
                .setStateSinceClockMs(absence.stateSinceMs());
        if (workload.isKnown()) {
            record.setWorkload(workload.toRecord());
        }
        if (hasInventory()) {
            record.setInventory(inventory);
        }
        return (hasVersion() ? record.setVersion(version) : record).build();
    }

    /** True if it runs an application, or has the data of one that has run here. */
    public boolean hasApplication() {
        return workload.kind() == HandledResources.Kind.APPLICATION || !dataId.isEmpty();
    }

    /** False in a cluster that was never restored, unless the broker has copies of another log. */
    public boolean hasInventory() {
        return !inventory.equals(Inventory.getDefaultInstance());
    }

    /** False if no broker stated a version when this one registered. */
    public boolean hasVersion() {
        return !version.equals(BrokerVersion.getDefaultInstance());
    }

    public Broker withState(BrokerStateRecord change, long nowMs, long clockMs, Duty newDuty, Losses newLosses) {
        Absence newAbsence = absence.changed(state, change, clockMs);
        return with(
                entries,
                entryOffsets,
                change.getState(),
                nowMs,
                change.getReason(),
                newDuty,
                orders,
                newLosses,
                newAbsence);
    }

    public Broker withOrders(BrokerOrders newOrders) {
        return with(entries, entryOffsets, state, stateSinceMs, reason, duty, newOrders, losses, absence);
    }

    private Broker with(
            Map<String, Long> newEntries,
            Map<String, Long> newEntryOffsets,
            BrokerState newState,
            long newSinceMs,
            String newReason,
            Duty newDuty,
            BrokerOrders newOrders,
            Losses newLosses,
            Absence newAbsence) {
        return new Broker(
                id,
                epoch,
                incarnation,
                directoryId,
                dataId,
                startNumber,
                host,
                port,
                configuredRack,
                configuredTags,
                configuredCapacity,
                replicaLimit,
                version,
                workload,
                newEntries,
                newEntryOffsets,
                minFormatLevel,
                maxFormatLevel,
                endpoints,
                newState,
                newSinceMs,
                newReason,
                newDuty,
                newOrders,
                newLosses,
                newAbsence,
                inventory);
    }

    public boolean isFenced() {
        return state == BrokerState.FENCED;
    }

    /** True if it is fenced because its process asked to stop, and has not registered since. Always false below format level 6. */
    public boolean hasStoppedGracefully() {
        return isFenced() && absence.isRequested();
    }

    /** True unless the broker is fenced, or is being fenced. */
    public boolean isLive() {
        return !isFenced() && !isFencing();
    }

    /** True while its partitions are taken away in several batches, the last of which fences it. */
    public boolean isFencing() {
        return state == BrokerState.FENCING;
    }

    /** True if an operator fenced it or is fencing it. It stays fenced until an operator unfences it. */
    public boolean isFencedByOperator() {
        return duty == Duty.HELD;
    }

    public boolean isUnfenced() {
        return state == BrokerState.UNFENCED;
    }

    /** "host:port" of the gRPC listener, an IPv6 address in brackets. */
    public String endpoint() {
        return HostPort.format(host, port);
    }
}
