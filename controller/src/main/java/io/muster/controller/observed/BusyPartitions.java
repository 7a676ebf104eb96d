package io.muster.controller.observed;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.PartitionRefs;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** The partitions whose owners report a long guarded action. Thread-safe. */
final class BusyPartitions {
    /** @param agesMs one for each partition, in order */
    private record Report(List<PartitionRefs> partitions, List<Long> agesMs) {}

    private final Map<Integer, Report> byBroker = new ConcurrentHashMap<>();

    /** Replaces the broker's last report. */
    void report(int broker, List<PartitionRefs> busy, List<Long> agesMs) {
        if (busy.isEmpty()) {
            byBroker.remove(broker);
        } else {
            byBroker.put(broker, new Report(busy, agesMs));
        }
    }

    boolean isEmpty() {
        return byBroker.isEmpty();
    }

    /** Their slots. Also forgets the reports of brokers that own nothing any more. */
    Set<Integer> slots(MetadataImage image) {
        byBroker.keySet()
                .removeIf(broker ->
                        image.work(broker).leaders() + image.work(broker).releasingCount() == 0);
        Set<Integer> slots = new TreeSet<>();
        byBroker.forEach((broker, busy) -> {
            for (PartitionRefs refs : busy.partitions()) {
                for (int number : refs.getPartitionsList()) {
                    image.partition(refs.getResourceId(), number)
                            .filter(state -> state.owner() == broker)
                            .ifPresent(state -> slots.add(state.slot()));
                }
            }
        });
        return slots;
    }

    /** The age that the partition's owner has reported; 0 if none. */
    long ageMs(PartitionState state) {
        Report report = byBroker.get(state.owner());
        if (report == null) {
            return 0;
        }
        int before = 0;
        for (PartitionRefs refs : report.partitions()) {
            int at = refs.getResourceId() == state.resource().id()
                    ? refs.getPartitionsList().indexOf(state.partition())
                    : -1;
            if (at >= 0 && before + at < report.agesMs().size()) {
                return report.agesMs().get(before + at);
            }
            before += refs.getPartitionsCount();
        }
        return 0;
    }
}
