package io.muster.controller.decide.resource;

import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.NewPlacement;
import io.muster.controller.placement.count.ReplicaTable;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.Question;
import io.muster.log.v1.ResourceSizeRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Where the partitions go that a resource does not have yet, and the steps in which they are created. A plan holds the replica lists of
 * the last partitions of the resource as planned. Stateless.
 */
final class NewPartitions {
    private NewPartitions() {}

    /**
     * The replica lists of the partitions from number {@code from} on; empty if too few brokers may get a replica, or they lack
     * room. The same brokers with the same work give the same plan.
     */
    static Optional<ResourceSizeRecord> plan(MetadataImage image, Resource resource, int from, BrokerIndex brokers) {
        if (!isPossible(resource, brokers)) {
            return Optional.empty();
        }
        int more = resource.planned() - from;
        int width = resource.replicationFactor();
        boolean[] eligible = eligible(resource, brokers);
        ResourceSizeRecord.Builder plan = ResourceSizeRecord.newBuilder().setPartitions(resource.planned());
        BitSet unplaced = new BitSet();
        int[] reserved = new int[brokers.size()];
        for (int p = 0; p < more; p++) {
            List<Integer> besideAnchor = besideAnchor(image, resource, from + p, brokers);
            unplaced.set(p, besideAnchor.size() < width);
            for (int i = 0; i < width; i++) {
                if (unplaced.get(p)) {
                    plan.addReplicas(PartitionState.NONE);
                } else {
                    int b = brokers.indexOf(besideAnchor.get(i));
                    plan.addReplicas(brokers.id(b));
                    brokers.reserve(b, 1);
                    reserved[b]++;
                }
            }
        }
        // A table with a row for every partition, or only for the unplaced ones if room is short.
        int rows = fits(more, width, brokers, eligible) ? more : unplaced.cardinality();
        boolean fits = fits(rows, width, brokers, eligible);
        if (fits && !unplaced.isEmpty()) {
            ReplicaTable table = NewPlacement.place(image, resource.withPartitions(rows), from, brokers, eligible);
            for (int p = unplaced.nextSetBit(0), row = 0; p >= 0; p = unplaced.nextSetBit(p + 1), row++) {
                for (int i = 0; i < width; i++) {
                    plan.setReplicas(p * width + i, table.idAt(rows == more ? p : row, i));
                }
            }
        }
        for (int b = 0; b < reserved.length; b++) {
            brokers.reserve(b, -reserved[b]);
        }
        return fits ? Optional.of(plan.build()) : Optional.empty();
    }

    private static boolean fits(int partitions, int width, BrokerIndex brokers, boolean[] eligible) {
        return brokers.roomFor(partitions, b -> eligible[b]) >= (long) partitions * width;
    }

    /** The brokers of the partition that a new one is co-located with, the leader first; fewer than wanted if that has too few that live. */
    private static List<Integer> besideAnchor(
            MetadataImage image, Resource resource, int partition, BrokerIndex brokers) {
        if (!resource.affinity().isColocated()) {
            return List.of();
        }
        return image.partition(resource.affinity().colocatedWith(), partition)
                .map(anchor -> Colocation.replicas(resource, anchor, brokers))
                .orElse(List.of());
    }

    /** True if enough brokers may get a replica now. */
    static boolean isPossible(Resource resource, BrokerIndex brokers) {
        return count(eligible(resource, brokers)) >= resource.replicationFactor();
    }

    /** Why there is no {@link #plan}, a clause. */
    static String whyNot(Resource resource, BrokerIndex brokers) {
        boolean[] eligible = eligible(resource, brokers);
        if (count(eligible) >= resource.replicationFactor()) {
            return "the new partitions do not fit within the replica limits of the eligible brokers";
        }
        return "it requires " + Sentences.count(resource.replicationFactor(), "replica") + " and " + count(eligible)
                + " of " + Sentences.count(brokers.size(), "broker") + " may get one"
                + objection(resource, brokers, eligible);
    }

    /** A resource may be created before its code is deployed. Brokers that do not handle it then fill the replica lists, but never lead. */
    private static boolean[] eligible(Resource resource, BrokerIndex brokers) {
        boolean[] eligible = new boolean[brokers.size()];
        for (int b = 0; b < eligible.length; b++) {
            // Every first replica leads from the start, and each broker is the first of some.
            eligible[b] = brokers.mayHost(b, resource);
        }
        IntStream.range(0, eligible.length)
                .filter(b -> !eligible[b] && brokers.mayHostIfHandled(b, resource))
                .boxed()
                .sorted(Comparator.comparingInt(b -> -brokers.room(b)))
                .limit(Math.max(0, resource.replicationFactor() - count(eligible)))
                .forEach(b -> eligible[b] = true);
        return eligible;
    }

    private static int count(boolean[] eligible) {
        return (int)
                IntStream.range(0, eligible.length).filter(b -> eligible[b]).count();
    }

    /** Why the first of those that may not get a replica may not. */
    private static String objection(Resource resource, BrokerIndex brokers, boolean[] eligible) {
        for (int b = 0; b < eligible.length; b++) {
            if (!eligible[b]) {
                Question asked = brokers.mayReceive(b, resource) ? Question.LEAD : Question.RECEIVE;
                return ": " + brokers.objection(asked, b, resource);
            }
        }
        return "";
    }

    /** Whether the plan says where the partitions {@code from} to {@code to} go, and the cluster still has these brokers, with enough room. */
    static boolean isCurrent(Resource resource, int from, int to, ResourceSizeRecord plan, BrokerIndex brokers) {
        int first = indexOf(resource, from, plan);
        if (first < 0) {
            return false;
        }
        int[] added = new int[brokers.size()];
        for (int i = first; i < indexOf(resource, to, plan); i++) {
            int b = brokers.indexOf(plan.getReplicas(i));
            if (b < 0 || ++added[b] > brokers.room(b)) {
                return false;
            }
        }
        return true;
    }

    /** Where the replica list of a partition begins in the plan; negative if the plan begins later. */
    private static int indexOf(Resource resource, int partition, ResourceSizeRecord plan) {
        return plan.getReplicasCount() - (resource.planned() - partition) * resource.replicationFactor();
    }

    /** Creates the partitions {@code from} to {@code to} as planned. Who may no longer lead does not lead, and nobody does if the resource is paused. */
    static ResourceSizeRecord step(Resource resource, int from, int to, ResourceSizeRecord plan, BrokerIndex brokers) {
        int width = resource.replicationFactor();
        ResourceSizeRecord.Builder step =
                ResourceSizeRecord.newBuilder().setResourceId(resource.id()).setPartitions(to);
        boolean firstsLead = true;
        for (int p = from; p < to; p++) {
            int list = indexOf(resource, p, plan);
            int leader = PartitionState.NONE;
            for (int i = width - 1; i >= 0 && !resource.isPaused(); i--) {
                int id = plan.getReplicas(list + i);
                leader = brokers.mayLead(brokers.indexOf(id), resource) ? id : leader;
            }
            for (int i = 0; i < width; i++) {
                step.addReplicas(plan.getReplicas(list + i));
            }
            step.addLeaders(leader);
            firstsLead &= leader == plan.getReplicas(list);
        }
        return (firstsLead ? step.clearLeaders() : step).build();
    }
}
