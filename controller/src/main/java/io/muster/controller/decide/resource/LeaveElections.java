package io.muster.controller.decide.resource;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Sentences;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.EntryRef;
import java.util.List;

/**
 * Ends entries of a broker, and revokes the partitions that it leads by them. An entry that the image does not show is ignored, so a late
 * request does not end a later entry. True if one has ended.
 *
 * @param id the broker
 * @param epoch its epoch
 */
public record LeaveElections(int id, long epoch, List<EntryRef> entries) implements Command<Boolean> {
    public LeaveElections {
        entries = List.copyOf(entries);
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        Broker broker = KnownBrokers.current(image, id, epoch);
        List<String> names = entries.stream()
                .filter(entry -> broker.entries().getOrDefault(entry.getName(), -1L) == entry.getId())
                .map(EntryRef::getName)
                .distinct()
                .toList();
        if (names.isEmpty()) {
            return Decision.nothing(false);
        }
        EntryChanges changes = new EntryChanges(image, context, broker);
        names.forEach(name -> changes.put(name, 0));
        return changes.decision(
                "Broker " + id + " left the election " + Sentences.some(names.subList(0, 1), names.size()), true);
    }
}
