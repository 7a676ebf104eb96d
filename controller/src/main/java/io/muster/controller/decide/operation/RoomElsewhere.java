package io.muster.controller.decide.operation;

import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.Question;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/** Whether the other brokers can take what some have. Stateless. */
final class RoomElsewhere {
    private RoomElsewhere() {}

    /** Why not all that {@code leaving} have can go to others, a clause; empty if it can. */
    static Optional<String> problem(MetadataImage image, BrokerIndex brokers, List<Broker> leaving) {
        Set<Integer> gone = new HashSet<>();
        leaving.forEach(broker -> gone.add(broker.id()));
        Map<Integer, Integer> successors = new HashMap<>();
        for (OperationRecord operation : image.operations().open()) {
            if (operation.hasReplacement()) {
                successors.put(operation.getBrokers(0), operation.getReplacement());
            }
            if (!OperationProgress.movesLeadersOnly(operation)) {
                gone.addAll(operation.getBrokersList()); // sooner or later, though it may be paused
            }
        }
        for (Resource resource : resourcesOf(image, leaving)) {
            int destinations = 0;
            for (int b = 0; b < brokers.size(); b++) {
                destinations += mayTake(brokers, b, resource, gone) ? 1 : 0;
            }
            if (destinations >= resource.replicationFactor()) {
                continue;
            }
            for (Broker broker : leaving) {
                PrimitiveIterator.OfInt slots = image.work(broker.id()).iterator();
                while (slots.hasNext()) {
                    PartitionState state = image.partitionAt(slots.nextInt());
                    int others = state.resource().id() == resource.id()
                            ? others(state, brokers, gone, successors)
                            : Integer.MAX_VALUE;
                    if (others < resource.replicationFactor()) {
                        return Optional.of("resource " + resource.name() + " has "
                                + Sentences.count(resource.replicationFactor(), "replica")
                                + " of each partition, and only " + Sentences.count(others, "other broker")
                                + " could hold " + resource.name() + "/" + state.partition());
                    }
                }
            }
        }
        return lackOfRoom(image, brokers, leaving, b -> !gone.contains(brokers.id(b)));
    }

    private static Optional<String> lackOfRoom(
            MetadataImage image, BrokerIndex brokers, List<Broker> leaving, IntPredicate stays) {
        int needed = 0;
        for (Broker broker : leaving) {
            needed += (int) image.work(broker.id())
                    .replicaSlots()
                    .filter(slot -> image.partitionAt(slot).keeps(broker.id()))
                    .count();
        }
        List<Map<String, String>> requirements = resourcesOf(image, leaving).stream()
                .map(Resource::requiredTags)
                .distinct()
                .toList();
        long room = brokers.roomFor(
                needed, stays.and(b -> requirements.stream().anyMatch(tags -> brokers.mayReceive(b, tags))));
        return room >= needed
                ? Optional.empty()
                : Optional.of(Sentences.count(needed, "replica")
                        + " must move, and the replica limits of the other brokers leave room for " + room);
    }

    private static boolean mayTake(BrokerIndex brokers, int b, Resource resource, Set<Integer> gone) {
        return !gone.contains(brokers.id(b)) && brokers.mayReceive(b, resource.requiredTags());
    }

    /** The brokers that hold the partition and stay, or could get a replica of it. */
    private static int others(
            PartitionState state, BrokerIndex brokers, Set<Integer> gone, Map<Integer, Integer> successors) {
        int others = 0;
        for (int b = 0; b < brokers.size(); b++) {
            boolean stays = state.hasReplica(brokers.id(b)) && !gone.contains(brokers.id(b));
            others += stays || mayTake(brokers, b, state.resource(), gone) ? 1 : 0;
        }
        for (int id : state.replicas()) {
            Integer successor = successors.get(id);
            others += successor != null && !state.hasReplica(successor) ? 1 : 0;
        }
        return others;
    }

    /** Why {@code to} may not hold all that {@code old} has, a clause; empty if it may. */
    static Optional<String> missingTags(MetadataImage image, BrokerIndex brokers, Broker old, Broker to) {
        int index = brokers.indexOf(to.id());
        for (Resource resource : resourcesOf(image, List.of(old))) {
            if (!brokers.mayReceive(index, resource.requiredTags())) {
                return Optional.of(brokers.objection(Question.RECEIVE, index, resource.requiredTags())
                        + ", and resource " + resource.name() + " is on broker " + old.id());
            }
        }
        return Optional.empty();
    }

    private static List<Resource> resourcesOf(MetadataImage image, List<Broker> brokers) {
        Set<Resource> resources = new TreeSet<>(Comparator.comparing(Resource::name));
        brokers.forEach(broker -> resources.addAll(image.resourcesOn(broker.id())));
        return List.copyOf(resources);
    }
}
