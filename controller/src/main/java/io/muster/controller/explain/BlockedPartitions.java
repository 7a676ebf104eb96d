package io.muster.controller.explain;

import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.Blocker;
import io.muster.controller.placement.FailingReplica;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.Set;

/** Why partitions are not moved or repaired. Stateless. */
public final class BlockedPartitions {
    private BlockedPartitions() {}

    /** One sentence for each reason, with the number of partitions and an example. */
    public static List<String> describe(MetadataImage image, Set<FailingReplica> failing) {
        List<String> sentences = new ArrayList<>(blocked(image));
        failing.stream()
                .filter(replica -> image.isUsed(replica.slot()))
                .min(Comparator.comparingInt(FailingReplica::slot))
                .ifPresent(first -> sentences.add(
                        Sentences.some(List.of(image.partitionAt(first.slot()).name()), failing.size())
                                + ": prepare keeps failing on broker " + first.broker()
                                + "; its log has the error, and fencing it cancels the move."));
        return sentences;
    }

    private static List<String> blocked(MetadataImage image) {
        Map<Blocker, PartitionState> examples = new EnumMap<>(Blocker.class);
        Map<Blocker, Integer> counts = new EnumMap<>(Blocker.class);
        PrimitiveIterator.OfInt slots = image.sets().leaderless();
        while (slots.hasNext()) {
            PartitionState state = image.partitionAt(slots.nextInt());
            if (Blocker.blocksMoves(image, state)) {
                Blocker blocker = Blocker.of(image, state);
                examples.putIfAbsent(blocker, state);
                counts.merge(blocker, 1, Integer::sum);
            }
        }
        return examples.entrySet().stream()
                .map(example ->
                        Sentences.some(List.of(example.getValue().name()), counts.getOrDefault(example.getKey(), 1))
                                + ": " + example.getKey().explain(example.getValue()) + ".")
                .toList();
    }
}
