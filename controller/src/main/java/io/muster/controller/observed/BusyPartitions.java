package io.muster.controller.observed;

import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.PartitionRefs;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** The partitions whose owners report a long guarded action. Thread-safe. */
final class BusyPartitions {
    private final Map<Integer, List<PartitionRefs>> byBroker = new ConcurrentHashMap<>();

    /** Replaces the broker's last report. */
    void report(int broker, List<PartitionRefs> busy) {
        if (busy.isEmpty()) {
            byBroker.remove(broker);
        } else {
            byBroker.put(broker, busy);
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
            for (PartitionRefs refs : busy) {
                for (int number : refs.getPartitionsList()) {
                    image.partition(refs.getResourceId(), number)
                            .filter(state -> state.leader() == broker || state.releasing() == broker)
                            .ifPresent(state -> slots.add(state.slot()));
                }
            }
        });
        return slots;
    }
}
