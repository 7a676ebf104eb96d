package io.muster.controller.observed;

import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ReplicaStatus.State;
import io.muster.rpc.v1.ReplicaUpdate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.organicdesign.fp.collections.PersistentTreeMap;
import org.roaringbitmap.RoaringBitmap;

/**
 * All replicas that one broker has reported as not steady. Immutable.
 *
 * @param byResource by resource id and not by slot, because the broker's image may be older or newer than the controller's
 * @param size the number of replicas
 * @param details how many of them have a time and an error
 */
record BrokerConditions(PersistentTreeMap<Long, ReplicaConditions> byResource, int size, int details) {
    static final BrokerConditions NONE = new BrokerConditions(PersistentTreeMap.empty(), 0, 0);

    /** Twice as many are kept of failing and stuck replicas, so that a large creation cannot displace their errors. */
    private static final int DETAILS_MAX = 1_000;

    BrokerConditions with(List<ReplicaUpdate> updates, long nowNs) {
        if (updates.isEmpty()) {
            return this;
        }
        Map<Long, ReplicaConditions> changed = new HashMap<>();
        int newDetails = details;
        for (ReplicaUpdate update : updates) {
            ReplicaConditions conditions = changed.computeIfAbsent(update.getResourceId(), id -> of(id).copy());
            boolean isFault = update.getState() == State.FAILING || update.getState() == State.STUCK;
            int before = conditions.detailCount();
            conditions.apply(update, (isFault ? 2 : 1) * DETAILS_MAX - newDetails, nowNs);
            newDetails += conditions.detailCount() - before;
        }
        PersistentTreeMap<Long, ReplicaConditions> next = byResource;
        int newSize = size;
        for (Map.Entry<Long, ReplicaConditions> entry : changed.entrySet()) {
            int count = entry.getValue().size();
            newSize += count - of(entry.getKey()).size();
            next = count == 0 ? next.without(entry.getKey()) : next.assoc(entry.getKey(), entry.getValue());
        }
        return new BrokerConditions(next, newSize, newDetails);
    }

    ReplicaConditions of(long resourceId) {
        ReplicaConditions found = size == 0 ? null : byResource.get(resourceId);
        return found == null ? ReplicaConditions.NONE : found;
    }

    /** The slots of the replicas that are in a wanted state. */
    RoaringBitmap slots(MetadataImage image, Predicate<State> wanted) {
        RoaringBitmap slots = new RoaringBitmap();
        for (Map.Entry<Long, ReplicaConditions> entry : byResource) {
            image.resource(entry.getKey())
                    .ifPresent(resource -> entry.getValue().addSlots(resource, wanted, slots));
        }
        return slots;
    }

    boolean hasFailing() {
        return byResource.values().stream().anyMatch(ReplicaConditions::hasFailing);
    }
}
