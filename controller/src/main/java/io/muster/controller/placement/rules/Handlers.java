package io.muster.controller.placement.rules;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.metadata.image.broker.StoredLists;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.List;

/** Which brokers of an image can run which resources. Immutable. */
public final class Handlers {
    private final List<Broker> naming = new ArrayList<>();
    private final boolean excludesIdle;
    private final boolean isAnyListMissing;

    public Handlers(MetadataImage image) {
        boolean hasApplication = false;
        boolean hasIdle = false;
        boolean lacksList = false;
        for (Broker broker : image.brokers()) {
            hasApplication |= broker.hasApplication();
            hasIdle |= isIdle(broker);
            lacksList |= StoredLists.isMissingOn(broker);
            if (!broker.workload().names().isEmpty()) {
                naming.add(broker);
            }
        }
        // An application that is down counts too: an idle broker would hide the outage, and replace the real copies
        // with empty ones.
        this.excludesIdle = hasApplication && hasIdle;
        this.isAnyListMissing = lacksList;
    }

    private static boolean isIdle(Broker broker) {
        return broker.workload().kind() == HandledResources.Kind.NO_APPLICATION;
    }

    public boolean handles(Broker broker, Resource resource) {
        if (broker.isCandidate(resource)) {
            return true;
        }
        return isIdle(broker)
                ? !excludesIdle && broker.hasCode(resource)
                : hasWorkload(broker, resource) && !lacksList(broker, resource);
    }

    /** True if the broker's application would handle the resource if it listed its stored partitions. */
    public static boolean lacksOnlyList(Broker broker, Resource resource) {
        return lacksList(broker, resource) && hasWorkload(broker, resource);
    }

    /** True if the broker {@linkplain #lacksOnlyList lacks only the list}, and has a replica of the resource. */
    public static boolean holdsWithoutList(MetadataImage image, Broker broker, Resource resource) {
        return lacksOnlyList(broker, resource)
                && image.resourcesOn(broker.id()).stream().anyMatch(held -> held.id() == resource.id());
    }

    private static boolean lacksList(Broker broker, Resource resource) {
        return StoredLists.isRequiredBy(resource) && StoredLists.isMissingOn(broker);
    }

    private static boolean hasWorkload(Broker broker, Resource resource) {
        return broker.hasCode(resource) && !broker.workload().excludes(resource.name());
    }

    /** For a single question. It reads the other brokers only if they matter: callers ask for every broker and dormant resource. */
    public static boolean handles(MetadataImage image, int id, Resource resource) {
        Broker broker = image.broker(id).orElseThrow();
        if (broker.isCandidate(resource)) {
            return true;
        }
        return isIdle(broker) && broker.hasCode(resource)
                ? new Handlers(image).handles(broker, resource)
                : hasWorkload(broker, resource) && !lacksList(broker, resource);
    }

    /** False if the broker handles every resource whose {@link CodeTags} it has. */
    public boolean isRestricted(Broker broker) {
        return isAnyRestricted()
                && (isIdle(broker)
                        ? excludesIdle
                        : !broker.workload().names().isEmpty() || StoredLists.isMissingOn(broker));
    }

    public boolean isAnyRestricted() {
        return excludesIdle || !naming.isEmpty() || isAnyListMissing;
    }

    /** True if the resource needs a list of stored partitions that some broker lacks. */
    public boolean isLimitedByLists(Resource resource) {
        return isAnyListMissing && StoredLists.isRequiredBy(resource);
    }

    /** The ids of the brokers that name this resource. Resources with the same result here and from {@link #isLimitedByLists} have the same handlers. */
    public List<Integer> naming(Resource resource) {
        return naming.isEmpty()
                ? List.of()
                : naming.stream()
                        .filter(broker -> handles(broker, resource))
                        .map(Broker::id)
                        .toList();
    }
}
