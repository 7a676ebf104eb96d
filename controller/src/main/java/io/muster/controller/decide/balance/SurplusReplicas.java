package io.muster.controller.decide.balance;

import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.need.Need;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;

/** Drops the replicas that partitions have beyond their replica count. Not thread-safe; lives for one decision. */
final class SurplusReplicas {
    private final MetadataImage image;
    private final PartitionTransitions transitions;
    /** Replicas of a resource that each broker, by its index, holds. */
    private final Map<Long, int[]> held = new HashMap<>();

    private int dropped;

    SurplusReplicas(MetadataImage image, PartitionTransitions transitions) {
        this.image = image;
        this.transitions = transitions;
    }

    /** Returns false if the batch is full first. */
    boolean drop() {
        PrimitiveIterator.OfInt slots = image.sets().wrongSize();
        while (slots.hasNext()) {
            PartitionState state = transitions.now(slots.nextInt());
            Need need = transitions.needs().of(Need.Purpose.SURPLUS, state);
            if (need == null || !need.canProceed()) {
                continue;
            }
            if (transitions.isFull()) {
                return false;
            }
            while (state.replicaCount() > state.resource().replicationFactor()) {
                int id = worst(state);
                if (id == PartitionState.NONE || !transitions.moves().drop(state, id)) {
                    break; // the brokers have not confirmed yet which replicas have the data
                }
                held(state.resource())[transitions.brokers().indexOf(id)]--;
                state = transitions.now(state.slot());
                dropped++;
            }
        }
        return true;
    }

    /** The replica that is missed least: never the leader, and never one that may alone have the data. */
    private int worst(PartitionState state) {
        int worst = PartitionState.NONE;
        for (int id : state.replicas()) {
            boolean isNeeded = id == state.leader() || state.mayOnlyBeOn(id);
            if (!isNeeded && (worst == PartitionState.NONE || isWorse(state, id, worst))) {
                worst = id;
            }
        }
        return worst;
    }

    private boolean isWorse(PartitionState state, int id, int other) {
        BrokerIndex brokers = transitions.brokers();
        int a = brokers.indexOf(id);
        int b = brokers.indexOf(other);
        if (state.isReady(id) != state.isReady(other)) {
            return !state.isReady(id);
        }
        if (state.isComplete(id) != state.isComplete(other)) {
            return !state.isComplete(id);
        }
        boolean isConfirmed = transitions.evidence().confirmsCopy(state, id);
        if (isConfirmed != transitions.evidence().confirmsCopy(state, other)) {
            return !isConfirmed;
        }
        List<Integer> ids = state.replicaList();
        int crowding = Long.compare(brokers.inRack(id, ids), brokers.inRack(other, ids));
        if (crowding != 0) {
            return crowding > 0;
        }
        int[] replicas = held(state.resource());
        return (long) replicas[a] * brokers.capacity(b) > (long) replicas[b] * brokers.capacity(a);
    }

    private int[] held(Resource resource) {
        BrokerIndex brokers = transitions.brokers();
        return held.computeIfAbsent(
                resource.id(),
                id -> IntStream.range(0, brokers.size())
                        .map(b -> image.work(brokers.id(b)).replicasIn(resource))
                        .toArray());
    }

    int dropped() {
        return dropped;
    }
}
