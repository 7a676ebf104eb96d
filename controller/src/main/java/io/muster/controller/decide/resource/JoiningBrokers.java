package io.muster.controller.decide.resource;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.Optional;

/**
 * Brokers that start together are unfenced a few milliseconds apart. A declared resource that was placed in between would leave the last
 * ones without work, and balance would have to move their whole share. Stateless.
 */
public final class JoiningBrokers {
    /** The longest wait for a broker whose application is not ready. */
    static final long WAIT_MS = 1_000;

    private JoiningBrokers() {}

    /** Why declared resources must wait: a broker is still fenced, and none has been here for {@link #WAIT_MS}. Lost brokers do not count. */
    public static Optional<MusterException> refusal(MetadataImage image, long clockMs) {
        if (image.brokerStream()
                .anyMatch(broker ->
                        isPresent(broker) && clockMs - broker.absence().seenMs() >= WAIT_MS)) {
            return Optional.empty();
        }
        return image.brokerStream()
                .filter(broker -> broker.isFenced() && isPresent(broker))
                .findFirst()
                .map(broker -> new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        "Broker " + broker.id() + " is still joining the cluster; retry later.",
                        new BrokerShortage()));
    }

    private static boolean isPresent(Broker broker) {
        return !broker.isFenced() || broker.absence().seenMs() != 0;
    }
}
