package io.muster.controller.observed;

import static io.muster.controller.placement.rules.RecentFailures.mayMoveForRetry;
import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.placement.rules.RecentFailures.Stall;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.NeverServed.Stage;
import io.muster.rpc.v1.PartitionStatus.Service;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Chooses one partition with which a broker is tried again, if it has never served a resource that others serve, or not long enough for its
 * rollout gate. That tells a broken
 * version from an outage that ended between two leaders. The first retry does not wait while the broker is avoided, unless a move to it has stalled. Only {@link #report} is
 * thread-safe.
 */
final class FirstLeadRetries {
    private final Set<Integer> suspected = new ConcurrentSkipListSet<>();

    private final Set<Integer> unprepared = new HashSet<>();

    void report(int broker, List<NeverServed> resources) {
        if (!resources.isEmpty()) {
            suspected.add(broker);
        }
    }

    boolean isEmpty() {
        return suspected.isEmpty();
    }

    /** By slot, the broker that is to lead the partition until the outcome is known. */
    Map<Integer, Integer> choose(Observation observation, BrokerIndex brokers, Map<ReplicaId, Stall> stalls) {
        suspected.removeIf(id -> observation.retries(id).isEmpty());
        stalls.forEach((replica, stall) -> {
            if (stall == Stall.REDIRECT) {
                unprepared.add(replica.broker());
            }
        });
        unprepared.retainAll(suspected);
        Map<Integer, Integer> retries = new TreeMap<>();
        for (int id : suspected) {
            observation.retries(id).stream()
                    .filter(NeverServed::getWantsRetry)
                    .flatMap(resource -> choose(observation, brokers, id, resource).stream())
                    .filter(state -> stalls.get(new ReplicaId(state.slot(), id)) != Stall.REDIRECT)
                    .findFirst()
                    .ifPresent(state -> retries.putIfAbsent(state.slot(), id));
        }
        return retries;
    }

    private Optional<PartitionState> choose(
            Observation observation, BrokerIndex brokers, int id, NeverServed resource) {
        MetadataImage image = observation.image();
        List<PartitionState> own = image.partitionsOn(id)
                .filter(state -> state.resource().id() == resource.getResourceId())
                .toList();
        Optional<PartitionState> inProgress = own.stream()
                .filter(state -> state.leader() == id
                        || (state.isHandingOver() && state.target() == id)
                        || (state.isAdding(id) && mayMoveForRetry(image, state)))
                .findFirst();
        boolean isDue = (resource.getStage() == Stage.SERVED_ELSEWHERE && !unprepared.contains(id))
                || brokers.recentFailures().admitsOptionalWork(id);
        if (inProgress.isPresent() || !isDue) {
            return inProgress;
        }
        return own.stream()
                .filter(state -> state.isReady(id) && isFree(observation, state))
                .findFirst()
                .or(() -> resource.getFailedEpochsMap().keySet().stream()
                        .flatMap(number -> image.partition(resource.getResourceId(), number).stream())
                        .filter(state ->
                                !state.hasReplica(id) && isFree(observation, state) && mayMoveForRetry(image, state))
                        .findFirst());
    }

    private static boolean isFree(Observation observation, PartitionState state) {
        return state.leader() != NONE
                && !state.isMoving()
                && !Candidacies.isElection(observation.image(), state.resource())
                && observation.service(state) == Service.SERVED
                && observation.image().suspect(state.slot()).isEmpty();
    }
}
