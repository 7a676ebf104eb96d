package io.muster.testkit.invariant;

import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.FinalReplicas;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;

/** The part of invariant 13 that concerns racks. Stateless. */
public final class RackSpread {
    private RackSpread() {}

    /** True if a move that starts puts more replicas into one rack than before, and than the brokers require. */
    public static boolean isWorsened(
            Applied applied, PartitionState before, PartitionState after, Invariants invariants) {
        MetadataImage image = applied.after();
        PartitionState anchor = Colocation.anchor(image, after);
        boolean sharesAnchor =
                anchor != null && Arrays.stream(FinalReplicas.of(after)).allMatch(anchor::keeps);
        return crowd(image, after) > crowd(image, before)
                && isCrowded(applied.before(), after)
                && isCrowded(image, after)
                && !invariants.excuses(
                        Exemption.PIN_OR_AFFINITY,
                        sharesAnchor
                                || image.sets().isPinned(after.slot())
                                || applied.before().sets().isPinned(after.slot()))
                && !invariants.excuses(
                        Exemption.FULL_BROKER,
                        hosts(applied.before(), after).anyMatch(id -> ReplicaLimits.wasFull(applied, id)));
    }

    /** A partition of a converged cluster that could be spread over more racks. Co-located ones are checked by their anchors. */
    static Optional<String> crowded(MetadataImage image, Tally tally) {
        for (Resource resource : image.resources()) {
            for (int p = 0; p < resource.partitions() && !resource.affinity().isColocated(); p++) {
                PartitionState state = image.partitionAt(resource.slotOf(p));
                boolean isAnyFull = hosts(image, state)
                        .mapToObj(id -> image.broker(id).orElseThrow())
                        .anyMatch(broker -> broker.replicaLimit() > 0
                                && image.work(broker.id()).replicas() >= broker.replicaLimit());
                if (isCrowded(image, state)
                        && !tally.excuses(
                                Exemption.PIN_OR_AFFINITY, image.sets().isPinned(state.slot()))
                        && !tally.excuses(Exemption.FULL_BROKER, isAnyFull)
                        && !tally.excuses(
                                Exemption.UNMOVED_ELECTION,
                                image.brokerStream()
                                        .anyMatch(broker -> HandledWork.hasEntered(image, broker.id(), state)))
                        && !tally.excuses(
                                Exemption.AVOIDED_BROKER,
                                image.suspect(state.slot()).isPresent())) {
                    return Optional.of(state + " has too many replicas in one rack");
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isCrowded(MetadataImage image, PartitionState state) {
        long limit = crowd(image, state) - 1;
        return limit > 0
                && byRack(image, hosts(image, state)).stream()
                                .mapToLong(size -> Math.min(size, limit))
                                .sum()
                        >= state.resource().replicationFactor();
    }

    /** The most replicas in one rack after the move in progress. */
    private static long crowd(MetadataImage image, PartitionState state) {
        return Collections.max(byRack(image, Arrays.stream(FinalReplicas.of(state))));
    }

    private static Collection<Long> byRack(MetadataImage image, IntStream ids) {
        return ids.mapToObj(id -> rack(image, id))
                .collect(Collectors.groupingBy(rack -> rack, Collectors.counting()))
                .values();
    }

    /** The ids of the unfenced brokers that may hold the partition, whether or not they have room. */
    public static IntStream hosts(MetadataImage image, PartitionState state) {
        return StreamSupport.stream(image.brokers().spliterator(), false)
                .filter(broker -> broker.isUnfenced() && Convergence.mayHost(image, broker.id(), state))
                .mapToInt(Broker::id);
    }

    /** A broker that names no rack is a rack of its own. */
    public static String rack(MetadataImage image, int id) {
        return image.broker(id)
                .map(Broker::rack)
                .filter(name -> !name.isEmpty())
                .orElse("broker " + id);
    }
}
