package io.muster.controller.rpc.history;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.NewLeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** Where the leaderships of a large batch went, by broker. A hand-over counts when it ends, because its target may change. Stateless. */
final class NewLeaders {
    /** Shared by all brokers of a batch. */
    private static final int NAMED_MAX = 100;

    private NewLeaders() {}

    /** @param isWanted gets a partition before and after the batch */
    static List<NewLeader> of(Applied applied, BiPredicate<PartitionState, PartitionState> isWanted) {
        Map<Integer, List<PartitionState>> byLeader = new TreeMap<>();
        for (PartitionChange change : applied.delta().partitions()) {
            PartitionState old = change.before();
            PartitionState now = change.after();
            if (old != null && now != null && isTransfer(old, now) && isWanted.test(old, now)) {
                byLeader.computeIfAbsent(now.leader(), unused -> new ArrayList<>())
                        .add(now);
            }
        }
        return byLeader.entrySet().stream()
                .map(led -> NewLeader.newBuilder()
                        .setBroker(led.getKey())
                        .setCount(led.getValue().size())
                        .addAllPartitions(led.getValue().stream()
                                .limit(Math.max(1, NAMED_MAX / byLeader.size()))
                                .map(PartitionState::name)
                                .toList())
                        .build())
                .toList();
    }

    private static boolean isTransfer(PartitionState old, PartitionState now) {
        return now.leader() == NONE ? old.owner() != NONE && now.owner() == NONE : now.leader() != old.leader();
    }
}
