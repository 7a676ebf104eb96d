package io.muster.controller.observed;

import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.FollowerLag;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.PrepareProgress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The progress of one broker's {@code prepare} calls, and the lag of its followers. The broker repeats both every second, so they expire
 * instead of being withdrawn. Immutable.
 */
record ReplicaProgress(
        Map<Key, PrepareProgress> prepares, long preparesNs, Map<Key, List<FollowerLag>> lags, long lagsNs) {
    static final ReplicaProgress NONE = new ReplicaProgress(Map.of(), 0, Map.of(), 0);

    private static final long EXPIRY_NS = 5_000_000_000L;
    private static final int ENTRIES_MAX = 1_000;

    record Key(long resourceId, int partition) {
        static Key of(PartitionState state) {
            return new Key(state.resource().id(), state.partition());
        }
    }

    ReplicaProgress with(Heartbeat heartbeat, long nowNs) {
        return withPrepares(heartbeat.getPreparingList(), nowNs)
                .withLags(heartbeat.getStatus().getLagsList(), nowNs);
    }

    private ReplicaProgress withPrepares(List<PrepareProgress> reported, long nowNs) {
        if (reported.isEmpty() && (prepares.isEmpty() || nowNs - preparesNs <= EXPIRY_NS)) {
            return this;
        }
        Map<Key, PrepareProgress> valid = new HashMap<>();
        reported.stream()
                .filter(each -> each.getTotal() > 0 && each.getDone() >= 0 && each.getDone() <= each.getTotal())
                .limit(ENTRIES_MAX)
                .forEach(each -> valid.put(new Key(each.getResourceId(), each.getPartition()), each));
        return new ReplicaProgress(valid, nowNs, lags, lagsNs);
    }

    private ReplicaProgress withLags(List<FollowerLag> reported, long nowNs) {
        if (reported.isEmpty() && (lags.isEmpty() || nowNs - lagsNs <= EXPIRY_NS)) {
            return this;
        }
        Map<Key, List<FollowerLag>> byPartition = reported.stream()
                .limit(ENTRIES_MAX)
                .collect(Collectors.groupingBy(each -> new Key(each.getResourceId(), each.getPartition())));
        return new ReplicaProgress(prepares, preparesNs, byPartition, nowNs);
    }

    /** The progress of an unfinished {@code prepare} on the reporting broker. */
    Optional<PrepareProgress> prepare(PartitionState state, int broker) {
        return Optional.ofNullable(prepares.get(Key.of(state)))
                .filter(each ->
                        state.hasReplica(broker) && (!state.isReady(broker) || each.getDone() < each.getTotal()))
                .map(each -> each.toBuilder().setBrokerId(broker).build());
    }

    Optional<FollowerLag> lag(PartitionState state, int follower) {
        return lags.getOrDefault(Key.of(state), List.of()).stream()
                .filter(each -> each.getBrokerId() == follower && !state.isReady(follower))
                .findFirst();
    }
}
