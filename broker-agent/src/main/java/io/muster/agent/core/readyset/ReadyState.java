package io.muster.agent.core.readyset;

import io.muster.agent.Follower;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What the leader's image says about a replicated partition.
 *
 * @param version the offset of the partition's last change
 * @param minReady the ready replicas that a write needs
 * @param replicas the node ids of all replicas
 * @param ready those of the ready ones
 * @param eligible those outside the ready set that have every acknowledged write
 * @param adding those that a move is adding
 * @param unfenced by node id, the broker epoch of each replica whose broker is unfenced
 */
public record ReadyState(
        long version,
        int minReady,
        List<Integer> replicas,
        List<Integer> ready,
        List<Integer> eligible,
        List<Integer> adding,
        Map<Integer, Long> unfenced) {
    public static ReadyState of(MetadataImage image, PartitionState state) {
        List<Integer> replicas = new ArrayList<>(state.replicaCount());
        List<Integer> ready = new ArrayList<>(state.replicaCount());
        Map<Integer, Long> unfenced = new HashMap<>();
        for (int id : state.replicas()) {
            replicas.add(id);
            if (state.isReady(id)) {
                ready.add(id);
            }
            image.broker(id).filter(Broker::isUnfenced).ifPresent(broker -> unfenced.put(id, broker.epoch()));
        }
        return new ReadyState(
                state.version(),
                state.minReady(),
                List.copyOf(replicas),
                List.copyOf(ready),
                ids(state, state.eligibleMask()),
                ids(state, state.addingMask()),
                Map.copyOf(unfenced));
    }

    private static List<Integer> ids(PartitionState state, int mask) {
        return mask == 0
                ? List.of()
                : Arrays.stream(state.brokersIn(mask)).boxed().toList();
    }

    /** True if the follower's process is the unfenced one of its broker, and knows this version, in which it has a replica. */
    boolean mayAdmit(Follower follower) {
        return follower.version() == version && Objects.equals(unfenced.get(follower.nodeId()), follower.brokerEpoch());
    }
}
