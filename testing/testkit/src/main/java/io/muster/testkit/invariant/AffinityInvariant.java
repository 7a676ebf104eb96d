package io.muster.testkit.invariant;

import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.Separation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Invariant 13, as far as resources are placed by others: finds a partition that is not where it should be, with nothing in the way. Stateless. */
final class AffinityInvariant {
    private AffinityInvariant() {}

    static Optional<String> misplaced(MetadataImage image, Set<Integer> live, Tally tally) {
        for (Resource resource : image.resources()) {
            for (int p = 0; resource.affinity().other() != 0 && p < resource.partitions(); p++) {
                PartitionState state = image.partitionAt(resource.slotOf(p));
                PartitionState anchor = Colocation.anchor(image, state);
                PartitionState other = Separation.other(image, state);
                if (anchor != null
                        && !isWith(image, state, anchor)
                        && isFree(image, state, live, tally)
                        && isFree(image, anchor, live, tally)
                        && !tally.excuses(
                                Exemption.UNHANDLED_RESOURCE,
                                !Arrays.stream(anchor.replicas())
                                        .allMatch(id -> HandledWork.handles(image, id, state)))) {
                    return Optional.of(state + " is not together with " + anchor);
                }
                if (other != null
                        && live.stream().noneMatch(id -> HandledWork.hasEntered(image, id, state))
                        && canBeApart(image, state, other, live)
                        && isFree(image, state, live, tally)
                        && !tally.excuses(
                                Exemption.PIN_OR_AFFINITY, image.sets().isPinned(state.slot()))) {
                    return Optional.of(state + " is not apart from " + other);
                }
            }
        }
        return Optional.empty();
    }

    /** False if its place is explained by something else: a broker that is gone, or a suspicion. */
    private static boolean isFree(MetadataImage image, PartitionState state, Set<Integer> live, Tally tally) {
        return Arrays.stream(state.replicas()).allMatch(live::contains)
                && !tally.excuses(
                        Exemption.AVOIDED_BROKER, image.suspect(state.slot()).isPresent());
    }

    private static boolean isWith(MetadataImage image, PartitionState state, PartitionState anchor) {
        if (anchor.leader() != anchor.replica(0)) {
            return true; // its leadership returns first
        }
        // With fewer replicas, it takes the anchor's first broker of each rack, then the second of each, and so on.
        List<Integer> all = Arrays.stream(anchor.replicas()).boxed().toList();
        ToLongFunction<Integer> earlierInRack = id -> all.subList(0, all.indexOf(id)).stream()
                .filter(other -> RackSpread.rack(image, other).equals(RackSpread.rack(image, id)))
                .count();
        int count = state.resource().replicationFactor();
        int[] wanted = count == all.size()
                ? anchor.replicas()
                : all.stream()
                        .sorted(Comparator.comparingLong(earlierInRack))
                        .limit(count)
                        .mapToInt(id -> id)
                        .toArray();
        return Arrays.equals(state.replicas(), wanted)
                && (state.leader() == anchor.leader() || state.leader() == PartitionState.NONE);
    }

    /** True if they share a broker, and another one could take the place there. */
    private static boolean canBeApart(
            MetadataImage image, PartitionState state, PartitionState other, Set<Integer> live) {
        for (int shared : state.replicas()) {
            for (int id : live) {
                if (other.hasReplica(shared)
                        && !other.hasReplica(id)
                        && !state.hasReplica(id)
                        && !isAvoidedByOthers(image, state, id)
                        && Convergence.mayHost(image, id, state)
                        && (RackSpread.rack(image, id).equals(RackSpread.rack(image, shared))
                                || Arrays.stream(state.replicas())
                                        .noneMatch(each ->
                                                RackSpread.rack(image, each).equals(RackSpread.rack(image, id))))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** True if the broker holds the partition of a third resource that is kept apart from this one. */
    private static boolean isAvoidedByOthers(MetadataImage image, PartitionState state, int id) {
        for (Resource third : image.resources()) {
            PartitionState partition =
                    image.partition(third.id(), state.partition()).orElse(null);
            PartitionState avoided =
                    partition == null || !partition.hasReplica(id) ? null : Separation.other(image, partition);
            if (avoided != null && avoided.slot() == state.slot()) {
                return true;
            }
        }
        return false;
    }
}
