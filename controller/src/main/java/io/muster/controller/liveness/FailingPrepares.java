package io.muster.controller.liveness;

import io.muster.controller.placement.FailingReplica;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.PartitionRefs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The moves that cannot progress because their target cannot prepare its replica. This is not in the log: a broker repeats its report
 * every second, so a new controller learns it again. Thread-safe.
 */
public final class FailingPrepares {
    private static final long EXPIRY_NS = 10_000_000_000L;

    private final Map<FailingReplica, Long> reportedNs = new HashMap<>();

    /** A broker has reported these replicas as not ready. */
    public void report(MetadataImage image, int broker, List<PartitionRefs> unready, long nowNs) {
        for (PartitionRefs refs : unready) {
            for (int partition : refs.getPartitionsList()) {
                image.partition(refs.getResourceId(), partition)
                        .filter(state -> isAwaited(state, broker))
                        .ifPresent(state -> put(new FailingReplica(state.slot(), broker), nowNs));
            }
        }
    }

    private synchronized void put(FailingReplica replica, long nowNs) {
        reportedNs.put(replica, nowNs);
    }

    /** The replicas that were reported recently, and that a move of {@code image} still waits for. */
    public synchronized Set<FailingReplica> current(MetadataImage image, long nowNs) {
        reportedNs.entrySet().removeIf(entry -> {
            FailingReplica replica = entry.getKey();
            return nowNs - entry.getValue() > EXPIRY_NS
                    || !image.isUsed(replica.slot())
                    || !isAwaited(image.partitionAt(replica.slot()), replica.broker());
        });
        return Set.copyOf(reportedNs.keySet());
    }

    private static boolean isAwaited(PartitionState state, int broker) {
        return state.isAdding(broker) && !state.isReady(broker);
    }
}
