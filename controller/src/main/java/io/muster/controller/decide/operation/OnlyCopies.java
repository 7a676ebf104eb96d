package io.muster.controller.decide.operation;

import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.Evidence;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Set;

/** Durable partitions whose last ready replica is on brokers that are to go. Stateless. */
final class OnlyCopies {
    private static final int NAMED = 10;

    private OnlyCopies() {}

    /** "orders/3, orders/7 and 12 more"; empty if there are none. */
    static Optional<String> describe(MetadataImage image, Evidence evidence, List<Broker> brokers) {
        Set<Integer> ids = new HashSet<>();
        brokers.forEach(broker -> ids.add(broker.id()));
        List<String> named = new ArrayList<>();
        Set<Integer> seen = new HashSet<>();
        for (Broker broker : brokers) {
            PrimitiveIterator.OfInt slots = image.work(broker.id()).iterator();
            while (slots.hasNext()) {
                PartitionState state = image.partitionAt(slots.nextInt());
                if (isOnlyOn(image, evidence, state, ids) && seen.add(state.slot()) && named.size() < NAMED) {
                    named.add(state.name());
                }
            }
        }
        if (seen.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Sentences.some(named, seen.size()));
    }

    /** True if the state is durable and no other broker has a confirmed copy. */
    private static boolean isOnlyOn(
            MetadataImage image, Evidence evidence, PartitionState state, Set<Integer> brokers) {
        if (state.resource().stateKind() != StateKind.STATE_DURABLE) {
            return false;
        }
        for (int ready : state.readyBrokers()) {
            if (!brokers.contains(ready) && evidence.isCopy(image, state, ready)) {
                return false;
            }
        }
        return true;
    }
}
