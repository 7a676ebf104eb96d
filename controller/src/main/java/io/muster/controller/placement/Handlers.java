package io.muster.controller.placement;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.List;

/** Which brokers of an image can run which resources. Immutable. */
public final class Handlers {
    private final List<Broker> naming = new ArrayList<>();
    private final boolean excludesIdle;

    public Handlers(MetadataImage image) {
        boolean hasApplication = false;
        boolean hasIdle = false;
        for (Broker broker : image.brokers()) {
            hasApplication |= broker.hasApplication();
            hasIdle |= isIdle(broker);
            if (!broker.workload().names().isEmpty()) {
                naming.add(broker);
            }
        }
        // An application that is down counts too: an idle broker would hide the outage, and replace the real copies
        // with empty ones.
        this.excludesIdle = hasApplication && hasIdle;
    }

    private static boolean isIdle(Broker broker) {
        return broker.workload().kind() == HandledResources.Kind.NO_APPLICATION;
    }

    public boolean handles(Broker broker, Resource resource) {
        return hasCode(broker, resource)
                && (!isRestricted(broker)
                        || !(isIdle(broker) || broker.workload().excludes(resource.name())));
    }

    private static boolean hasCode(Broker broker, Resource resource) {
        return !CodeTags.lacksAny(broker.configuredTags(), resource.requiredTags());
    }

    /** For a single question. */
    public static boolean handles(MetadataImage image, int id, Resource resource) {
        Broker broker = image.broker(id).orElseThrow();
        return isIdle(broker)
                ? new Handlers(image).handles(broker, resource)
                : hasCode(broker, resource) && !broker.workload().excludes(resource.name());
    }

    /** False if the broker handles every resource whose {@link CodeTags} it has. */
    public boolean isRestricted(Broker broker) {
        return isAnyRestricted()
                && (isIdle(broker) ? excludesIdle : !broker.workload().names().isEmpty());
    }

    public boolean isAnyRestricted() {
        return excludesIdle || !naming.isEmpty();
    }

    /** The ids of the brokers that name this resource. Resources with the same result have the same handlers. */
    List<Integer> naming(Resource resource) {
        return naming.isEmpty()
                ? List.of()
                : naming.stream()
                        .filter(broker -> handles(broker, resource))
                        .map(Broker::id)
                        .toList();
    }
}
