package io.muster.controller.explain;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Explains which work waits because brokers have reached their replica limit. Not thread-safe. */
public final class ReplicaShortage {
    private static final String REMEDY =
            " Add brokers, give them more heap or a higher broker.replicas.max, or delete resources.";
    private static final int NAMED = 5;
    /** The status is read every second, so only this many partitions of each set are searched for an example. */
    private static final int SEARCHED = 10_000;

    private final MetadataImage image;
    private final BrokerIndex brokers;

    ReplicaShortage(MetadataImage image, BrokerIndex brokers) {
        this.image = image;
        this.brokers = brokers;
    }

    /** For the cluster's health; empty unless work waits for room or a broker is above its limit. */
    public static String describe(MetadataImage image, DecisionContext context) {
        ReplicaShortage shortage = new ReplicaShortage(image, context.brokers(image));
        return shortage.waitingPartition()
                .or(shortage::waitingResource)
                .or(shortage::excess)
                .orElse("");
    }

    /** Why the partition does not get a replica that it needs; empty if it needs none, or room is not the reason. */
    Optional<String> of(PartitionState state) {
        if (!needsReplica(state) || brokers.hasDestination(state)) {
            return Optional.empty();
        }
        List<Integer> full =
                brokers.fullDestinations(state).mapToObj(brokers::id).toList();
        return full.isEmpty()
                ? Optional.empty()
                : Optional.of("No broker has room for a replica of " + state.name()
                        + ": the replica limit is reached on " + named(full) + "." + REMEDY);
    }

    private boolean needsReplica(PartitionState state) {
        long usable = Arrays.stream(state.replicas())
                .map(brokers::indexOf)
                .filter(this::keepsWork)
                .count();
        return usable < state.resource().replicationFactor() && !Blocker.blocksMoves(image, state);
    }

    private boolean keepsWork(int b) {
        return b >= 0 && brokers.isLive(b) && brokers.use(b) != BrokerUse.LEAVING;
    }

    private Optional<String> waitingPartition() {
        if (indexes().noneMatch(brokers::isFull)) {
            return Optional.empty();
        }
        Optional<String> found =
                search(image.sets().leaderless()).or(() -> search(image.sets().wrongSize()));
        for (int b = 0; b < brokers.size() && found.isEmpty(); b++) {
            // The replicas of a broker in maintenance are not replaced.
            if (!keepsWork(b) && brokers.use(b) != BrokerUse.MAINTENANCE) {
                found = search(image.work(brokers.id(b)).iterator());
            }
        }
        return found;
    }

    private Optional<String> search(PrimitiveIterator.OfInt slots) {
        Optional<String> found = Optional.empty();
        for (int i = 0; i < SEARCHED && slots.hasNext() && found.isEmpty(); i++) {
            found = of(image.partitionAt(slots.nextInt()));
        }
        return found;
    }

    private Optional<String> waitingResource() {
        for (Resource resource : image.incompleteResources()) {
            int missing = resource.planned() - resource.partitions();
            int width = resource.replicationFactor();
            IntPredicate isSuitable = b -> brokers.mayReceive(b, resource) || brokers.lacksOnlyRoom(b, resource);
            if (resource.isGrowing()
                    && indexes().filter(isSuitable).count() >= width
                    && brokers.roomFor(missing, isSuitable) < (long) missing * width) {
                return Optional.of("The brokers' replica limits leave no room for the remaining "
                        + Sentences.count(missing, "partition") + " of resource " + resource.name() + "." + REMEDY);
            }
        }
        return Optional.empty();
    }

    private Optional<String> excess() {
        List<Integer> over = indexes()
                .filter(b -> brokers.isLive(b)
                        && brokers.isFull(b)
                        && brokers.planned(b) > brokers.broker(b).replicaLimit())
                .mapToObj(brokers::id)
                .toList();
        return over.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "The replica limit is exceeded on " + named(over) + ", which may run out of memory." + REMEDY);
    }

    private IntStream indexes() {
        return IntStream.range(0, brokers.size());
    }

    private static String named(List<Integer> ids) {
        return ids.size() <= NAMED ? Sentences.brokers(ids) : ids.size() + " brokers, such as broker " + ids.get(0);
    }
}
