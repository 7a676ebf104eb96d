package io.muster.controller.session;

import io.muster.controller.decide.Sentences;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.Operations;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.PrepareProgress;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The progress that applications report for the replicas that they prepare. This is not in the log: a broker repeats its report every
 * second, so a new controller learns it again. Thread-safe.
 */
public final class PreparingReplicas {
    private static final long EXPIRY_NS = 5_000_000_000L;

    /** Most entries that are kept of one broker's report. */
    private static final int PER_BROKER_MAX = 1_000;

    private record Report(List<PrepareProgress> replicas, long atNs) {}

    private final Map<Integer, Report> byBroker = new ConcurrentHashMap<>();

    /** Replaces the broker's last report, unless this heartbeat has none. */
    void report(int broker, List<PrepareProgress> replicas, long nowNs) {
        if (!replicas.isEmpty()) {
            List<PrepareProgress> valid = replicas.stream()
                    .filter(each -> each.getTotal() > 0 && each.getDone() >= 0 && each.getDone() <= each.getTotal())
                    .limit(PER_BROKER_MAX)
                    .map(each -> each.toBuilder().setBrokerId(broker).build())
                    .toList();
            byBroker.put(broker, new Report(valid, nowNs));
        } else if (!byBroker.isEmpty()) {
            byBroker.computeIfPresent(broker, (id, last) -> nowNs - last.atNs() > EXPIRY_NS ? null : last);
        }
    }

    /** The replicas of one partition, by broker id. */
    public List<PrepareProgress> of(MetadataImage image, PartitionState partition, long nowNs) {
        return current(image, state -> state.slot() == partition.slot(), nowNs)
                .sorted(Comparator.comparingInt(PrepareProgress::getBrokerId))
                .toList();
    }

    /** Adds to {@code info} the progress of the replicas that are being prepared for the partitions of the operation's brokers. */
    public OperationInfo addTo(OperationInfo info, MetadataImage image, OperationRecord operation, long nowNs) {
        if (!Operations.isOpen(operation)) {
            return info;
        }
        DoubleSummaryStatistics shares = current(
                        image, state -> operation.getBrokersList().stream().anyMatch(state::hasReplica), nowNs)
                .mapToDouble(each -> (double) each.getDone() / each.getTotal())
                .summaryStatistics();
        if (shares.getCount() == 0) {
            return info;
        }
        int count = (int) shares.getCount();
        int percent = (int) (100 * shares.getAverage());
        return info.toBuilder()
                .setPreparing(count)
                .setPreparedPercent(percent)
                .setWaitsFor(info.getWaitsFor() + "; preparing " + Sentences.count(count, "replica") + ", " + percent
                        + " % done")
                .build();
    }

    private Stream<PrepareProgress> current(MetadataImage image, Predicate<PartitionState> wanted, long nowNs) {
        byBroker.values().removeIf(report -> nowNs - report.atNs() > EXPIRY_NS);
        return byBroker.values().stream()
                .flatMap(report -> report.replicas().stream())
                .filter(each -> image.partition(each.getResourceId(), each.getPartition())
                        .filter(state -> state.hasReplica(each.getBrokerId()) && wanted.test(state))
                        .filter(state -> !state.isReady(each.getBrokerId()) || each.getDone() < each.getTotal())
                        .isPresent());
    }
}
