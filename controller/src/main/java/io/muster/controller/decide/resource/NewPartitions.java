package io.muster.controller.decide.resource;

import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.Colocation;
import io.muster.controller.placement.NewPlacement;
import io.muster.controller.placement.Question;
import io.muster.controller.placement.ReplicaTable;
import io.muster.log.v1.ResourceSizeRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where the partitions go that a resource does not have yet, and the steps in which they are created. A plan holds the replica lists of
 * the last partitions of the resource as planned. Stateless.
 */
final class NewPartitions {
    private NewPartitions() {}

    /**
     * The replica lists of the partitions from number {@code from} on; empty if too few brokers may get a replica. The same brokers with
     * the same work give the same plan.
     */
    static Optional<ResourceSizeRecord> plan(MetadataImage image, Resource resource, int from, BrokerIndex brokers) {
        if (!isPossible(resource, brokers)) {
            return Optional.empty();
        }
        int more = resource.planned() - from;
        ReplicaTable table = null;
        ResourceSizeRecord.Builder plan = ResourceSizeRecord.newBuilder().setPartitions(resource.planned());
        for (int p = 0; p < more; p++) {
            List<Integer> besideAnchor = besideAnchor(image, resource, from + p, brokers);
            if (besideAnchor.size() == resource.replicationFactor()) {
                plan.addAllReplicas(besideAnchor);
                continue;
            }
            if (table == null) {
                table = NewPlacement.place(
                        image, resource.withPartitions(more), from, brokers, eligible(resource, brokers));
            }
            for (int i = 0; i < resource.replicationFactor(); i++) {
                plan.addReplicas(table.idAt(p, i));
            }
        }
        return Optional.of(plan.build());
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
        return "it requires " + Sentences.count(resource.replicationFactor(), "replica") + " and " + count(eligible)
                + " of " + Sentences.count(brokers.size(), "broker") + " may get one"
                + objection(resource.requiredTags(), brokers, eligible);
    }

    private static boolean[] eligible(Resource resource, BrokerIndex brokers) {
        boolean[] eligible = new boolean[brokers.size()];
        for (int b = 0; b < eligible.length; b++) {
            // Every first replica leads from the start, and each broker is the first of some.
            eligible[b] =
                    brokers.mayGetReplica(b, resource.requiredTags()) && brokers.mayLead(b, resource.requiredTags());
        }
        return eligible;
    }

    private static int count(boolean[] eligible) {
        int count = 0;
        for (boolean each : eligible) {
            count += each ? 1 : 0;
        }
        return count;
    }

    /** Why the first of those that may not get a replica may not. */
    private static String objection(Map<String, String> tags, BrokerIndex brokers, boolean[] eligible) {
        for (int b = 0; b < eligible.length; b++) {
            if (!eligible[b]) {
                Question asked = brokers.mayGetReplica(b, tags) ? Question.LEAD : Question.GET_REPLICA;
                return ": " + brokers.objection(asked, b, tags);
            }
        }
        return "";
    }

    /** Whether the plan says where the partitions {@code from} to {@code to} go, and the cluster still has these brokers. */
    static boolean isCurrent(Resource resource, int from, int to, ResourceSizeRecord plan, BrokerIndex brokers) {
        int first = indexOf(resource, from, plan);
        if (first < 0) {
            return false;
        }
        for (int i = first; i < indexOf(resource, to, plan); i++) {
            if (brokers.indexOf(plan.getReplicas(i)) < 0) {
                return false;
            }
        }
        return true;
    }

    /** Where the replica list of a partition begins in the plan; negative if the plan begins later. */
    private static int indexOf(Resource resource, int partition, ResourceSizeRecord plan) {
        return plan.getReplicasCount() - (resource.planned() - partition) * resource.replicationFactor();
    }

    /** Creates the partitions {@code from} to {@code to} as planned. Who may no longer lead does not lead, and nobody does if a restore has paused the resource. */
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
                leader = brokers.mayLead(brokers.indexOf(id), resource.requiredTags()) ? id : leader;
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
