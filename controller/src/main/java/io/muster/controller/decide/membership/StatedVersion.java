package io.muster.controller.decide.membership;

import io.muster.log.v1.BrokerVersion;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.Registration;
import java.util.Optional;

/** What the log records about the application version of a registering broker. Stateless. */
final class StatedVersion {
    private StatedVersion() {}

    /** A broker without a version gets a record only beside brokers with one, so that a rollback to it is a rollout too. */
    static Optional<BrokerVersion> of(MetadataImage image, Registration registration, long clockMs) {
        String name = registration.getApplicationVersion();
        Broker old = image.broker(registration.getBrokerId()).orElse(null);
        if (old != null && old.version().getName().equals(name)) {
            return Optional.of(old).filter(Broker::hasVersion).map(Broker::version);
        }
        if (name.isEmpty()
                && image.brokerStream()
                        .allMatch(other -> other.version().getName().isEmpty())) {
            return Optional.empty();
        }
        return Optional.of(BrokerVersion.newBuilder()
                .setName(name)
                .setSinceClockMs(clockMs)
                .setInPlace(old != null)
                .build());
    }
}
