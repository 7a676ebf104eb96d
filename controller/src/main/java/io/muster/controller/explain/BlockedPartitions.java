package io.muster.controller.explain;

import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.need.Reasons;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Why partitions are not moved or repaired. Stateless. */
public final class BlockedPartitions {
    private BlockedPartitions() {}

    /** One sentence for each reason, with the number of partitions and an example. */
    public static List<String> describe(MetadataImage image, RecentFailures recentFailures) {
        List<String> sentences = new ArrayList<>(blocked(image));
        List<ReplicaId> stalled = recentFailures.stalls().entrySet().stream()
                .filter(entry -> entry.getValue() != RecentFailures.Stall.CANCEL
                        && image.isUsed(entry.getKey().slot()))
                .map(Map.Entry::getKey)
                .toList();
        stalled.stream()
                .min(Comparator.comparingInt(ReplicaId::slot))
                .ifPresent(first -> sentences.add(
                        Sentences.some(List.of(image.partitionAt(first.slot()).name()), stalled.size())
                                + ": the replica on broker " + first.broker()
                                + " makes no progress; it gets another broker if one is available."));
        recentFailures.trust().keySet().stream()
                .filter(recentFailures::avoids)
                .forEach(id -> sentences.add("Broker " + id + " " + Reasons.AVOIDED + "."));
        return sentences;
    }

    private static List<String> blocked(MetadataImage image) {
        Map<Blocker, PartitionState> examples = new EnumMap<>(Blocker.class);
        Map<Blocker, Integer> counts = new EnumMap<>(Blocker.class);
        image.sets().leaderless().forEachRemaining((int slot) -> {
            PartitionState state = image.partitionAt(slot);
            if (Blocker.blocksMoves(image, state)) {
                examples.putIfAbsent(Blocker.of(image, state), state);
                counts.merge(Blocker.of(image, state), 1, Integer::sum);
            }
        });
        return examples.entrySet().stream()
                .map(example ->
                        Sentences.some(List.of(example.getValue().name()), counts.getOrDefault(example.getKey(), 1))
                                + ": " + example.getKey().explain(example.getValue()) + ".")
                .toList();
    }
}
