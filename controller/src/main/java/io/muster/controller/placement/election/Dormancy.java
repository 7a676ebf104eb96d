package io.muster.controller.placement.election;

import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.placement.rules.Handlers;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Defines <em>dormant</em>: the partition of an {@linkplain Resource#isOptional optional} resource has no owner, and no running broker can run
 * it. Its code may have been removed, so that is no outage. Stateless.
 */
public final class Dormancy {
    private Dormancy() {}

    /** By the name of their resource. */
    public static List<PartitionState> partitions(MetadataImage image) {
        return image.sets()
                .maybeDormant()
                .mapToObj(image::partitionAt)
                .filter(state -> isDormant(image, state))
                .sorted(Comparator.comparing(state -> state.resource().name()))
                .toList();
    }

    public static boolean isDormant(MetadataImage image, PartitionState state) {
        return state.leader() == PartitionState.NONE
                && !state.isHandingOver()
                && isOptional(image, state)
                && image.mayBeLed(state)
                && runners(image, state.resource()).findAny().isEmpty();
    }

    /** True if balancing neither moves the resource nor counts it: it has candidates, or no broker can run it. */
    public static boolean isOutsideBalance(MetadataImage image, Resource resource) {
        return resource.isOptional()
                && (!Candidacies.of(image, resource).isEmpty()
                        || runners(image, resource).findAny().isEmpty());
    }

    /** The partition's own copy of its resource does not follow a resize. */
    public static boolean isOptional(MetadataImage image, PartitionState state) {
        return state.partition() == 0
                && image.resource(state.resource().id())
                        .filter(Resource::isOptional)
                        .isPresent();
    }

    /** The running brokers that have the resource's code. A missing tag, a cordon or a replica limit does not count: an operator can end it. */
    public static Stream<Broker> runners(MetadataImage image, Resource resource) {
        return image.brokerStream()
                .filter(broker -> broker.isUnfenced() && Handlers.handles(image, broker.id(), resource));
    }
}
