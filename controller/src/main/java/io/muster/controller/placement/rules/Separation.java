package io.muster.controller.placement.rules;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the partitions of a resource off the brokers that hold the partitions with the same number of another resource. This is a wish: it
 * never keeps a partition from being placed. Both resources regard it when something moves, so that nothing moves in circles; only the one
 * that is to be apart moves for its sake. Immutable.
 */
public final class Separation {
    private final MetadataImage image;
    /** By resource, those that it shares no broker with. */
    private final Map<Long, Set<Long>> neighbours = new HashMap<>();

    public Separation(MetadataImage image) {
        this.image = image;
        for (Resource resource : image.resourceIndex().apart()) {
            Resource other = other(image, resource).orElse(null);
            if (other != null) {
                long id = other.id();
                neighbours
                        .computeIfAbsent(resource.id(), each -> new HashSet<>())
                        .add(id);
                neighbours.computeIfAbsent(id, each -> new HashSet<>()).add(resource.id());
            }
        }
    }

    /** The partition that one is kept apart from, as the image has it; null if there is none. */
    public static @Nullable PartitionState other(MetadataImage image, PartitionState state) {
        return other(image, state.resource())
                .flatMap(other -> image.partition(other.id(), state.partition()))
                .orElse(null);
    }

    /** The resource that one is kept apart from; a co-located one is represented by the one that it goes with. */
    private static Optional<Resource> other(MetadataImage image, Resource resource) {
        return image.resource(resource.affinity().apartFrom())
                .flatMap(other -> Colocation.isFollower(image, other)
                        ? image.resource(other.affinity().colocatedWith())
                        : Optional.of(other));
    }

    /** The resources that one shares no broker with. */
    public Set<Long> neighbours(long resource) {
        return neighbours.getOrDefault(resource, Set.of());
    }

    /**
     * The brokers that a partition is kept off when all moves are done.
     *
     * @param current the partitions, with what a decision has changed so far
     */
    public int[] avoided(PartitionState state, IntFunction<PartitionState> current, BrokerIndex brokers) {
        return neighbours(state.resource().id()).stream()
                .flatMap(id -> image.partition(id, state.partition()).stream())
                .flatMapToInt(other -> finalBrokers(current.apply(other.slot()), brokers))
                .toArray();
    }

    /** The brokers that hold a partition when its move is done. */
    private static IntStream finalBrokers(PartitionState other, BrokerIndex brokers) {
        return Arrays.stream(FinalReplicas.of(other)).map(brokers::indexOf);
    }

    /** The brokers that hold the partition which a new one is kept apart from; empty if there is no such partition. */
    public static Optional<int[]> avoidedByNew(
            MetadataImage image, Resource resource, int partition, BrokerIndex brokers) {
        return other(image, resource)
                .flatMap(other -> image.partition(other.id(), partition))
                .map(other -> finalBrokers(other, brokers).toArray());
    }
}
