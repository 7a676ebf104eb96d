package io.muster.controller.decide.balance;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.placement.election.Election;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.PrimitiveIterator;

/**
 * Takes leaderships and empty replicas from running brokers that cannot run them. That needs no destination and no budget, because such a
 * broker serves nothing. A replica that may have data stays until a move replaces it. Not thread-safe; lives for one decision.
 */
final class UnhandledReplicas {
    private final MetadataImage image;
    private final PartitionTransitions transitions;
    private final BrokerIndex brokers;
    private int taken;

    UnhandledReplicas(MetadataImage image, PartitionTransitions transitions) {
        this.image = image;
        this.transitions = transitions;
        this.brokers = transitions.brokers();
    }

    void takeAll() {
        for (Broker broker : image.brokers()) {
            if (brokers.isLiveId(broker.id()) && hasUnhandled(broker)) {
                PrimitiveIterator.OfInt slots = image.work(broker.id()).iterator();
                while (slots.hasNext() && !transitions.isFull()) {
                    take(transitions.now(slots.nextInt()), broker);
                }
            }
        }
    }

    private boolean hasUnhandled(Broker broker) {
        return (brokers.handlers().isRestricted(broker)
                        || !image.resourceIndex().optional().isEmpty())
                && image.resourcesOn(broker.id()).stream()
                        .anyMatch(resource -> !brokers.handlers().handles(broker, resource));
    }

    private void take(PartitionState state, Broker broker) {
        int id = broker.id();
        if (state.leader() == NONE
                || !state.hasReplica(id)
                || brokers.handlers().handles(broker, state.resource())) {
            return;
        }
        boolean isDurable = state.resource().isDurable();
        if (state.leader() == id) {
            int next = transitions.elections().elect(Election.CLEAN, state, id);
            if (next != NONE || !isDurable) {
                transitions.grants().revoke(state, next);
            }
        } else if (state.isAdding(id)) {
            transitions.moves().cancelTarget(state, id);
        } else if (!state.isMoving()
                && brokers.handlesById(state.leader(), state.resource())
                && !(isDurable && broker.hasApplication())) {
            transitions.moves().drop(state, id);
        }
        if (isDurable && transitions.now(state.slot()).isReady(id)) {
            transitions.put(transitions.now(state.slot())); // takes it out of the ready set
        }
        taken += transitions.now(state.slot()).equals(state) ? 0 : 1;
    }

    int taken() {
        return taken;
    }
}
