package io.muster.controller.decide.operation;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.placement.Blocker;
import io.muster.controller.placement.BrokerIndex;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.PrimitiveIterator;

/** Which replicas of dead brokers others can get. Durable state that only the dead one may have is not among them. Not thread-safe. */
final class Replaceable {
    private final MetadataImage image;
    /** Every broker counts as live: one that restarts just now takes replicas in a moment. */
    private final BrokerIndex brokers;

    Replaceable(MetadataImage image, DecisionContext context) {
        this.image = image;
        this.brokers = context.brokers(image);
        for (Broker broker : image.brokers()) {
            brokers.setLive(broker.id(), true);
        }
    }

    /** Replicas of the broker that others may get, those on the way included. */
    static int count(MetadataImage image, int broker) {
        int count = 0;
        PrimitiveIterator.OfInt slots = image.work(broker).iterator();
        while (slots.hasNext()) {
            count += mustStay(image, image.partitionAt(slots.nextInt()), broker) ? 0 : 1;
        }
        return count;
    }

    /** True if a replica of the broker is on the way to another, or there is one that can take it. */
    boolean isAnyOn(int broker) {
        PrimitiveIterator.OfInt slots = image.work(broker).iterator();
        while (slots.hasNext()) {
            PartitionState state = image.partitionAt(slots.nextInt());
            boolean moves = state.isMoving() && !Blocker.blocksMoves(image, state);
            if (moves
                    || state.isHandingOver()
                    || (!mustStay(image, state, broker)
                            && brokers.destinations(state).findAny().isPresent())) {
                return true;
            }
        }
        return false;
    }

    /** True if the dead broker has the last copy, or a replacement would have nothing to copy from. */
    static boolean mustStay(MetadataImage image, PartitionState state, int broker) {
        return state.dependsOn(broker) || Blocker.blocksMoves(image, state);
    }
}
