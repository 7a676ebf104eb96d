package io.muster.controller.observed;

import io.muster.controller.placement.rules.Blocker;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.function.BiPredicate;

/**
 * Defines <em>departed</em>: a broker has stopped gracefully, will be forgotten, and no partition waits for its data. Nobody expects it back,
 * so it does not count as down. Stateless.
 */
public record DepartedBrokers(BiPredicate<MetadataImage, Broker> willBeForgotten) {
    boolean contains(MetadataImage image, Broker broker) {
        return broker.hasStoppedGracefully()
                && willBeForgotten.test(image, broker)
                && Blocker.anyUnconfirmed(image).isEmpty()
                && image.partitionsOn(broker.id()).allMatch(state -> Blocker.of(image, state) == Blocker.NONE);
    }
}
