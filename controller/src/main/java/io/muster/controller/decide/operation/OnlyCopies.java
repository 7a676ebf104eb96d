package io.muster.controller.decide.operation;

import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.Sentences;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Durable partitions whose last ready replica is on brokers that are to go. Stateless. */
final class OnlyCopies {
    private static final int NAMED = 10;

    private OnlyCopies() {}

    /** "orders/3, orders/7 and 12 more"; empty if there are none. */
    static Optional<String> describe(MetadataImage image, Evidence evidence, List<Broker> brokers) {
        List<Integer> ids = brokers.stream().map(Broker::id).toList();
        List<String> names = ids.stream()
                .flatMap(image::partitionsOn)
                .filter(state -> state.resource().isDurable())
                .filter(state -> Arrays.stream(state.readyBrokers())
                        .noneMatch(id -> !ids.contains(id) && evidence.isCopy(image, state, id)))
                .map(PartitionState::name)
                .distinct()
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(Sentences.first(NAMED, names));
    }
}
