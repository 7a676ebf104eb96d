package io.muster.controller.lease;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;

/**
 * The newest stamp that each broker has reported for its data directory. A broker that registers with a lower one runs on an older copy,
 * even if its {@code log.dir} was restored with it.
 *
 * <p>Stamps come with the lease requests, so every voter has them, a failover loses none, and an idle cluster appends nothing to its log. A
 * stamp that is missing or outdated only lets a copy pass; it never counts against an intact directory. Thread-safe; never blocks.
 */
public final class DataStamps {
    private static final BinaryOperator<Stamp> NEWER =
            BinaryOperator.maxBy(Comparator.comparingLong(Stamp::brokerEpoch).thenComparingLong(Stamp::value));

    /** What the process of one broker epoch has reported. */
    public record Stamp(int broker, long brokerEpoch, long value) {}

    private final Map<Integer, Stamp> stamps = new ConcurrentHashMap<>();

    /** Keeps the newer of this stamp and the known one. The value 0 stands for none. */
    public void add(Stamp stamp) {
        if (stamp.value() > 0) {
            stamps.merge(stamp.broker(), stamp, NEWER);
        }
    }

    /** The newest stamp of the broker's registered process; 0 if none is known. An earlier process may have had another directory. */
    public long of(Broker broker) {
        Stamp stamp = stamps.get(broker.id());
        return stamp != null && stamp.brokerEpoch() == broker.epoch() ? stamp.value() : 0;
    }

    /** Forgets the brokers that {@code image} has removed, and returns the stamps of the others by broker id. */
    public List<Stamp> retain(MetadataImage image) {
        stamps.values()
                .removeIf(stamp -> stamp.brokerEpoch() < image.nextOffset()
                        && image.broker(stamp.broker()).isEmpty());
        return stamps.values().stream()
                .sorted(Comparator.comparingInt(Stamp::broker))
                .toList();
    }
}
