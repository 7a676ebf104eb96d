package io.muster.controller.observed;

import io.muster.controller.placement.Blocker;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * Defines <em>departed</em>: a broker has stopped gracefully, will be forgotten, and no partition waits for its data. Nobody expects it back,
 * so it does not count as down. The image does not record why a broker was fenced. Each voter therefore notes that as it applies the log,
 * and a stop before its last snapshot load counts as a failure. Thread-safe.
 */
public final class DepartedBrokers {
    private final BiPredicate<MetadataImage, Broker> willBeForgotten;

    /** By broker id, the epoch that has stopped gracefully. */
    private final Map<Integer, Long> stopped = new ConcurrentHashMap<>();

    public DepartedBrokers(BiPredicate<MetadataImage, Broker> willBeForgotten) {
        this.willBeForgotten = willBeForgotten;
    }

    void onApplied(Applied applied) {
        boolean isGraceful = applied.batch().getCause().getKind() == CauseKind.GRACEFUL_STOP;
        for (ImageDelta.BrokerChange change : applied.delta().brokers()) {
            Broker before = change.before();
            Broker after = change.after();
            if (after == null && before != null) {
                stopped.remove(before.id());
            } else if (after != null && after.isFenced() && isGraceful) {
                stopped.put(after.id(), after.epoch());
            }
        }
    }

    boolean contains(MetadataImage image, Broker broker) {
        return broker.isFenced()
                && stopped.getOrDefault(broker.id(), -1L) == broker.epoch()
                && willBeForgotten.test(image, broker)
                && Blocker.anyUnconfirmed(image).isEmpty()
                && image.work(broker.id())
                        .replicaSlots()
                        .allMatch(slot -> Blocker.of(image, image.partitionAt(slot)) == Blocker.NONE);
    }
}
