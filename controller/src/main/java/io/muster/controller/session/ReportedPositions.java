package io.muster.controller.session;

import io.muster.controller.decide.copies.Candidates;
import io.muster.controller.decide.handover.ElectByPosition;
import io.muster.controller.placement.rules.Blocker;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The positions of the replicas of replicated partitions that no ready replica can lead. They are not in the log: a broker repeats its
 * reports every second, so a new controller learns them again. Thread-safe.
 */
public final class ReportedPositions {
    private static final long EXPIRY_NS = 5_000_000_000L;

    /** How long an election that needs no operator waits for the other replicas after the first has reported. */
    private static final long WAIT_NS = 5_000_000_000L;

    private record Report(ReplicaPosition position, long brokerEpoch, long firstNs, long lastNs) {}

    /** By slot and broker. */
    private final Map<Integer, Map<Integer, Report>> reports = new HashMap<>();

    private volatile boolean isEmpty = true;
    private long sweptNs;

    /** Takes the reports of one heartbeat. Returns all reports for those of its partitions whose election is due. */
    List<ReplicaPosition> report(
            MetadataImage image, int broker, long brokerEpoch, List<ReplicaPosition> positions, long nowNs) {
        return positions.isEmpty() && isEmpty ? List.of() : store(image, broker, brokerEpoch, positions, nowNs);
    }

    private synchronized List<ReplicaPosition> store(
            MetadataImage image, int broker, long brokerEpoch, List<ReplicaPosition> positions, long nowNs) {
        List<ReplicaPosition> due = new ArrayList<>();
        for (ReplicaPosition sent : positions) {
            ReplicaPosition position = sent.toBuilder().setBrokerId(broker).build();
            Candidates.partitionOf(image, position).ifPresent(state -> {
                Map<Integer, Report> same = reports.computeIfAbsent(state.slot(), slot -> new HashMap<>());
                Report last = same.get(broker);
                long firstNs = last != null && isCurrent(image, last, nowNs) ? last.firstNs() : nowNs;
                same.put(broker, new Report(position, brokerEpoch, firstNs, nowNs));
                if (isDue(image, state, nowNs)) {
                    due.addAll(of(image, state, nowNs));
                }
            });
        }
        if (isEmpty || nowNs - sweptNs > EXPIRY_NS) {
            sweptNs = nowNs;
            reports.values().forEach(same -> same.values().removeIf(report -> !isCurrent(image, report, nowNs)));
            reports.values().removeIf(Map::isEmpty);
        }
        isEmpty = reports.isEmpty();
        return due;
    }

    private boolean isDue(MetadataImage image, PartitionState state, long nowNs) {
        if (!ElectByPosition.isWanted(image, state)) {
            return false;
        }
        List<Report> running = current(image, state.slot(), nowNs)
                .filter(report -> Blocker.runs(image, report.position().getBrokerId()))
                .toList();
        return running.size() == state.replicaCount()
                || running.stream().anyMatch(report -> nowNs - report.firstNs() >= WAIT_NS);
    }

    /** The broker has lost the data that its last report described. */
    synchronized void withdraw(PartitionState partition, int broker) {
        Map<Integer, Report> same = reports.get(partition.slot());
        if (same != null) {
            same.remove(broker);
        }
    }

    /** The reports for one partition, the best first. */
    public synchronized List<ReplicaPosition> of(MetadataImage image, PartitionState partition, long nowNs) {
        return current(image, partition.slot(), nowNs)
                .map(Report::position)
                .sorted(Candidates.BEST_FIRST)
                .toList();
    }

    /** The reports for all partitions of a resource. */
    public synchronized List<ReplicaPosition> of(MetadataImage image, Resource resource, long nowNs) {
        return reports.keySet().stream()
                .filter(slot -> resource.partitionAt(slot) >= 0)
                .flatMap(slot -> current(image, slot, nowNs))
                .map(Report::position)
                .toList();
    }

    private Stream<Report> current(MetadataImage image, int slot, long nowNs) {
        return reports.getOrDefault(slot, Map.of()).values().stream().filter(report -> isCurrent(image, report, nowNs));
    }

    private static boolean isCurrent(MetadataImage image, Report report, long nowNs) {
        return nowNs - report.lastNs() <= EXPIRY_NS
                && Candidates.partitionOf(image, report.position()).isPresent()
                && image.broker(report.position().getBrokerId())
                        .filter(broker -> broker.epoch() == report.brokerEpoch())
                        .isPresent();
    }
}
