package io.muster.controller.decide.balance;

import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.placement.Blocker;
import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.ClusterPlan;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.HashMap;
import java.util.Map;
import java.util.PrimitiveIterator;

/**
 * Lets partitions follow the policy of their resource after an operator has changed it: as part of one {@link BalanceRound}, so that a
 * new controller goes on where the last one stood. Not thread-safe.
 */
final class PolicyRound {
    private final MetadataImage image;
    private final PartitionTransitions transitions;
    /** Replicas of a resource that each broker, by its index, holds. */
    private final Map<Long, int[]> held = new HashMap<>();

    private int paused;
    private int dropped;

    PolicyRound(MetadataImage image, PartitionTransitions transitions) {
        this.image = image;
        this.transitions = transitions;
    }

    /** Takes back the leaderships of paused resources; false if there is more to do than one batch may change. */
    boolean pause() {
        for (Resource resource : image.resourceIndex().paused()) {
            int led = resource.partitions() - image.sets().leaderlessIn(resource);
            for (int p = 0; p < resource.partitions() && led > 0; p++) {
                PartitionState state = transitions.now(resource.slotOf(p));
                if (state.leader() == PartitionState.NONE) {
                    continue;
                }
                if (transitions.isFull()) {
                    return false;
                }
                transitions.grants().park(state);
                paused++;
                led--;
            }
        }
        return true;
    }

    /** Drops replicas that are no longer wanted; false if there is more to do than one batch may change. */
    boolean drop() {
        PrimitiveIterator.OfInt slots = image.sets().wrongSize();
        while (slots.hasNext()) {
            PartitionState state = transitions.now(slots.nextInt());
            // A broker keeps the data of a replica that is removed in the batch of the first grant after a restore.
            boolean isRestored = Generation.isUnconfirmed(image.partitionAt(state.slot()), image.nextOffset());
            if (isRestored || !isAtRest(state) || Blocker.keepsReplicas(state)) {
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

    /** Plans a replica more for partitions that have too few. */
    void add(ClusterPlan plan) {
        PrimitiveIterator.OfInt slots = image.sets().wrongSize();
        while (slots.hasNext() && plan.hasRoom()) {
            PartitionState state = transitions.now(slots.nextInt());
            if (isAtRest(state)) {
                plan.add(state);
            }
        }
    }

    private boolean isAtRest(PartitionState state) {
        return !state.isMoving() && !state.isHandingOver() && !Blocker.blocksMoves(image, state);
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
        int crowding = Integer.compare(inRackOf(state, id), inRackOf(state, other));
        if (crowding != 0) {
            return crowding > 0;
        }
        int[] replicas = held(state.resource());
        return (long) replicas[a] * brokers.capacity(b) > (long) replicas[b] * brokers.capacity(a);
    }

    private int inRackOf(PartitionState state, int id) {
        int count = 0;
        for (int other : state.replicas()) {
            count += transitions.brokers().isSameRack(id, other) ? 1 : 0;
        }
        return count;
    }

    private int[] held(Resource resource) {
        return held.computeIfAbsent(resource.id(), id -> {
            BrokerIndex brokers = transitions.brokers();
            int[] replicas = new int[brokers.size()];
            for (int b = 0; b < replicas.length; b++) {
                replicas[b] = image.work(brokers.id(b)).replicasIn(resource);
            }
            return replicas;
        });
    }

    int paused() {
        return paused;
    }

    int dropped() {
        return dropped;
    }
}
