package io.muster.controller.decide.operation;

import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.election.Dormancy;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.placement.rules.Question;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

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
        IntPredicate stays = b -> !gone.contains(brokers.id(b));
        List<Resource> resources = resourcesOf(image, leaving);
        for (Resource resource : resources) {
            int wanted = resource.replicationFactor();
            boolean areEnough = IntStream.range(0, brokers.size())
                            .filter(stays.and(b -> brokers.mayReceive(b, resource)))
                            .count()
                    >= wanted;
            Optional<PartitionState> stuck = leaving.stream()
                    .filter(broker -> !areEnough)
                    .flatMap(broker -> image.partitionsOn(broker.id()))
                    .filter(state -> state.resource().id() == resource.id()
                            && others(state, brokers, stays, successors) < wanted)
                    .findFirst();
            if (stuck.isPresent()) {
                return Optional.of("resource " + resource.name() + " has " + Sentences.count(wanted, "replica")
                        + " of each partition, and only "
                        + Sentences.count(others(stuck.get(), brokers, stays, successors), "other broker")
                        + " could hold " + stuck.get().name());
            }
        }
        int needed = leaving.stream()
                .mapToInt(broker -> (int) image.partitionsOn(broker.id())
                        .filter(state -> state.keeps(broker.id()) && !Dormancy.isDormant(image, state))
                        .count())
                .sum();
        long room = brokers.roomFor(
                needed, stays.and(b -> resources.stream().anyMatch(each -> brokers.mayReceive(b, each))));
        return room >= needed
                ? Optional.empty()
                : Optional.of(Sentences.count(needed, "replica")
                        + " must move, and the replica limits of the other brokers leave room for " + room);
    }

    /** An election that one of {@code leaving} owns, and that no other broker could take, a clause; empty if there is none. */
    static Optional<String> withoutCandidate(MetadataImage image, BrokerIndex brokers, List<Broker> leaving) {
        List<Integer> ids = leaving.stream().map(Broker::id).toList();
        return Candidacies.slots(image)
                .sorted()
                .mapToObj(image::partitionAt)
                .filter(state -> ids.contains(state.leader()))
                .filter(state -> IntStream.range(0, brokers.size())
                        .noneMatch(b -> !ids.contains(brokers.id(b)) && brokers.mayHost(b, state.resource())))
                .findFirst()
                .map(state -> "broker " + state.leader() + " owns the election "
                        + state.resource().name() + ", and no other candidate can take it");
    }

    /** The brokers that hold the partition and stay, or could receive a replica of it. */
    private static int others(
            PartitionState state, BrokerIndex brokers, IntPredicate stays, Map<Integer, Integer> successors) {
        IntStream holders = Arrays.stream(state.replicas()).map(brokers::indexOf);
        long named = Arrays.stream(state.replicas())
                .filter(id -> successors.containsKey(id) && !state.hasReplica(successors.getOrDefault(id, id)))
                .count();
        return (int) (named
                + IntStream.concat(holders, brokers.destinations(state))
                        .filter(stays)
                        .count());
    }

    /** Why {@code to} may not hold all that {@code old} has, a clause; empty if it may. */
    static Optional<String> missingTags(MetadataImage image, BrokerIndex brokers, Broker old, Broker to) {
        int index = brokers.indexOf(to.id());
        for (Resource resource : resourcesOf(image, List.of(old))) {
            if (!brokers.mayReceive(index, resource)) {
                return Optional.of(brokers.objection(Question.RECEIVE, index, resource) + ", and resource "
                        + resource.name() + " is on broker " + old.id());
            }
        }
        return Optional.empty();
    }

    /** Without the dormant ones: any broker can hold their replicas. */
    private static List<Resource> resourcesOf(MetadataImage image, List<Broker> brokers) {
        Set<Resource> resources = new TreeSet<>(Comparator.comparing(Resource::name));
        brokers.forEach(broker -> resources.addAll(image.resourcesOn(broker.id())));
        Dormancy.partitions(image).forEach(state -> resources.remove(state.resource()));
        return List.copyOf(resources);
    }
}
