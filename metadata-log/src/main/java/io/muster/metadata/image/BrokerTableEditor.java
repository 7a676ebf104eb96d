package io.muster.metadata.image;

import static io.muster.metadata.image.InvariantViolation.check;

import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerDataRecord;
import io.muster.log.v1.BrokerEndpointsRecord;
import io.muster.log.v1.BrokerInventoryRecord;
import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.BrokerRemovedRecord;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.BrokerStateRecord;
import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.log.v1.BrokerWorkloadRecord;
import io.muster.log.v1.CandidacyRecord;
import io.muster.log.v1.CordonRecord;
import io.muster.log.v1.Duty;
import io.muster.metadata.image.broker.Absence;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.BrokerOrders;
import io.muster.metadata.image.broker.Losses;
import io.muster.metadata.image.broker.RemovedBroker;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.organicdesign.fp.collections.PersistentTreeMap;

/** The brokers of an image while records are replayed on it. Lives as long as its {@link ImageEditor}; not thread-safe. */
final class BrokerTableEditor {
    private final PersistentTreeMap<Integer, Broker> before;
    private PersistentTreeMap<Integer, Broker> brokers;
    private PersistentTreeMap<Integer, RemovedBroker> removed;
    private long bytes;

    private final Map<Integer, @Nullable Broker> changed = new LinkedHashMap<>();
    /**
     * A cache of {@link #brokers} for the partitions' checks, which saves a tree lookup for each. Cleared when a broker
     * changes.
     */
    private IntTable<Broker> asked = new IntTable<>();

    BrokerTableEditor(MetadataImage image) {
        this.before = image.brokers;
        this.brokers = image.brokers;
        this.removed = image.removedBrokers;
        this.bytes = image.brokerBytes;
    }

    long bytes() {
        return bytes;
    }

    private long bytesOf(int id) {
        Broker broker = brokers.get(id);
        return broker == null ? 0 : MetadataSize.of(broker);
    }

    PersistentTreeMap<Integer, Broker> table() {
        return brokers;
    }

    PersistentTreeMap<Integer, RemovedBroker> removed() {
        return removed;
    }

    @Nullable
    Broker find(int id) {
        Broker broker = asked.get(id);
        if (broker == null) {
            broker = brokers.get(id);
            if (broker != null) {
                asked.put(id, broker);
            }
        }
        return broker;
    }

    void register(BrokerRecord record, Batch batch, long clockMs) {
        long offset = batch.getBaseOffset();
        Broker old = brokers.get(record.getBrokerId());
        check(
                old == null || old.epoch() < offset,
                4,
                "broker %d registered at offset %d after epoch %d",
                record.getBrokerId(),
                offset,
                old == null ? 0 : old.epoch());
        put(Broker.registered(
                old == null
                        ? record
                        : record.toBuilder().setInventory(old.inventory()).build(),
                offset,
                batch.getTimestampMs(),
                batch.getCause().getSentence(),
                old == null ? Duty.ACTIVE : old.duty(),
                old == null ? BrokerOrders.NONE : old.orders(),
                Absence.joined(old, clockMs)));
    }

    void put(Broker broker) {
        remember(broker.id());
        bytes += MetadataSize.of(broker) - bytesOf(broker.id());
        brokers = brokers.assoc(broker.id(), broker);
    }

    private void remember(int id) {
        if (!changed.containsKey(id)) {
            changed.put(id, before.get(id));
        }
        asked = new IntTable<>();
    }

    Broker current(int id, long epoch) {
        Broker broker = brokers.get(id);
        if (broker == null || broker.epoch() != epoch) {
            throw new InvariantViolation(
                    4,
                    "record names broker " + id + " at epoch " + epoch + ", the image has "
                            + (broker == null ? "no such broker" : "epoch " + broker.epoch()));
        }
        return broker;
    }

    void state(BrokerStateRecord record, long timestampMs, long clockMs) {
        check(
                record.getState() != BrokerState.BROKER_STATE_UNSPECIFIED
                        && record.getState() != BrokerState.UNRECOGNIZED,
                "broker %d: unknown state",
                record.getBrokerId());
        Broker broker = current(record.getBrokerId(), record.getBrokerEpoch());
        Losses losses = record.hasLosses() ? Losses.of(record.getLosses()) : broker.losses();
        Duty duty = record.getDuty() == Duty.DUTY_UNSPECIFIED ? broker.duty() : record.getDuty();
        check(
                duty != Duty.HELD || record.getState() != BrokerState.UNFENCED,
                "broker %d is held by an operator and cannot be unfenced",
                broker.id());
        put(broker.withState(record, timestampMs, clockMs, duty, losses));
    }

    void endpoints(BrokerEndpointsRecord record) {
        Broker broker = current(record.getBrokerId(), record.getBrokerEpoch());
        put(Broker.restored(broker.toRecord().toBuilder()
                .clearEndpoints()
                .putAllEndpoints(record.getEndpointsMap())
                .build()));
    }

    void data(BrokerDataRecord record) {
        Broker broker = current(record.getBrokerId(), record.getBrokerEpoch());
        put(Broker.restored(
                broker.toRecord().toBuilder().setDataId(record.getDataId()).build()));
    }

    void workload(BrokerWorkloadRecord record) {
        Broker broker = current(record.getBrokerId(), record.getBrokerEpoch());
        put(Broker.restored(
                broker.toRecord().toBuilder().setWorkload(record.getWorkload()).build()));
    }

    /** @param offset 0 if the log keeps no queue */
    void candidacy(CandidacyRecord record, long offset) {
        putEntry(current(record.getBrokerId(), record.getBrokerEpoch()), record.getName(), record.getEntryId(), offset);
    }

    /** Unlike {@link #put}, it does not measure the broker's other entries again. */
    private void putEntry(Broker broker, String name, long entryId, long offset) {
        Broker next = broker.withEntry(name, entryId, offset);
        remember(broker.id());
        bytes += (next.entries().size() - broker.entries().size()) * MetadataSize.ofNames(Set.of(name));
        brokers = brokers.assoc(broker.id(), next);
    }

    /** Ends the entries for a resource that is removed, so that none applies to a later one of that name. */
    void endEntries(Resource resource) {
        for (Broker broker : List.copyOf(brokers.values())) {
            if (broker.isCandidate(resource)) {
                putEntry(broker, resource.name(), 0, 0);
            }
        }
    }

    void inventory(BrokerInventoryRecord record) {
        Broker broker = current(record.getBrokerId(), record.getBrokerEpoch());
        put(Broker.restored(broker.toRecord().toBuilder()
                .setInventory(record.getInventory())
                .build()));
    }

    void cordon(CordonRecord record) {
        Broker broker = known(record.getBrokerId());
        put(broker.withOrders(broker.orders().withCordon(record)));
    }

    void traits(BrokerTraitsRecord record) {
        Broker broker = known(record.getBrokerId());
        put(broker.withOrders(broker.orders().withTraits(record)));
    }

    private Broker known(int id) {
        Broker broker = brokers.get(id);
        if (broker == null) {
            throw new InvariantViolation("broker " + id + " is not registered and cannot be configured");
        }
        return broker;
    }

    /** @param work what the broker still has to do with */
    void remove(BrokerRemovedRecord record, BrokerWork work, long timestampMs) {
        Broker broker = current(record.getBrokerId(), record.getBrokerEpoch());
        check(
                work.replicas() == 0 && work.releasingCount() == 0,
                "broker %d still holds replicas and cannot be removed",
                broker.id());
        forget(broker.id());
        if (!record.getForgotten()) {
            restore(RemovedBroker.of(broker, removed.get(broker.id()), timestampMs));
        }
    }

    void forget(int id) {
        remember(id);
        bytes -= bytesOf(id);
        brokers = brokers.without(id);
    }

    void restore(RemovedBroker broker) {
        removed = removed.assoc(broker.id(), broker);
    }

    void freeId(int id) {
        RemovedBroker old = removed.get(id);
        if (old == null) {
            throw new InvariantViolation("broker " + id + " was not removed, so its id cannot be freed");
        }
        restore(old.withFreeId());
    }

    /** Invariant 6, as far as a change of a broker can violate it: a fenced broker leads nothing. */
    void checkFencedLeadNothing(PartitionTableEditor partitions) {
        for (int id : changed.keySet()) {
            Broker broker = brokers.get(id);
            if (broker == null || broker.isFenced()) {
                int led = partitions.workOf(id).leaders();
                check(led == 0, 6, "broker %d is fenced and leads %d partitions", id, led);
            }
        }
    }

    List<ImageDelta.BrokerChange> changes() {
        List<ImageDelta.BrokerChange> changes = new ArrayList<>(changed.size());
        changed.forEach((id, old) -> changes.add(new ImageDelta.BrokerChange(old, brokers.get(id))));
        return changes;
    }
}
