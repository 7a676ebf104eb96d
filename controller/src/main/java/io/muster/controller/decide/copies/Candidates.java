package io.muster.controller.decide.copies;

import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The replicas of replicated partitions in an unclean election, by the positions that they have reported. Immutable. */
public final class Candidates {
    static final Comparator<ReplicaPosition> OLDEST_FIRST = Comparator.comparing(ReplicaPosition::hasPosition)
            .thenComparingLong(ReplicaPosition::getLastEpoch)
            .thenComparingLong(ReplicaPosition::getPosition);

    /** The highest epoch and then the highest position first; unknown positions last. */
    public static final Comparator<ReplicaPosition> BEST_FIRST =
            OLDEST_FIRST.reversed().thenComparingInt(ReplicaPosition::getBrokerId);

    private static final int DESCRIBED_MAX = 5;

    private final Map<Integer, List<ReplicaPosition>> bySlot = new TreeMap<>();

    /** Ignores the reports that were made under an earlier leader epoch, or for a replica that was removed. */
    public Candidates(MetadataImage image, List<ReplicaPosition> reports) {
        for (ReplicaPosition report : reports) {
            partitionOf(image, report)
                    .ifPresent(state -> bySlot.computeIfAbsent(state.slot(), slot -> new ArrayList<>())
                            .add(report));
        }
        bySlot.values().forEach(same -> same.sort(BEST_FIRST));
    }

    /** The partition, if the report is about it as it is now. */
    public static Optional<PartitionState> partitionOf(MetadataImage image, ReplicaPosition report) {
        return image.partition(report.getResourceId(), report.getPartition())
                .filter(state -> state.resource().isReplicated()
                        && state.leader() == PartitionState.NONE
                        && state.leaderEpoch() == report.getLeaderEpoch()
                        && state.hasReplica(report.getBrokerId()));
    }

    /** The partitions with a report. */
    public Set<Integer> slots() {
        return bySlot.keySet();
    }

    /** The replica with the best position that may lead; empty if none is known. */
    public OptionalInt best(BrokerIndex brokers, PartitionState state) {
        return bySlot.getOrDefault(state.slot(), List.of()).stream()
                .filter(report -> report.hasPosition() && brokers.mayLeadAsLastResort(state, report.getBrokerId()))
                .mapToInt(ReplicaPosition::getBrokerId)
                .findFirst();
    }

    /** A clause for each of the first few replicated partitions; empty if there are none. */
    public String describe(List<PartitionState> partitions) {
        return partitions.stream()
                .filter(state -> state.resource().isReplicated())
                .limit(DESCRIBED_MAX)
                .map(this::describe)
                .collect(Collectors.joining("; "));
    }

    public static String describe(ReplicaPosition end) {
        return "epoch " + end.getLastEpoch() + ", position " + end.getPosition();
    }

    private String describe(PartitionState state) {
        Map<Integer, String> positions = new LinkedHashMap<>();
        bySlot.getOrDefault(state.slot(), List.of()).stream()
                .filter(ReplicaPosition::hasPosition)
                .forEach(report -> positions.put(report.getBrokerId(), describe(report)));
        for (int id : state.replicas()) {
            positions.putIfAbsent(id, "no position reported");
        }
        return "candidates for " + state.name() + ": "
                + positions.entrySet().stream()
                        .map(each -> "broker " + each.getKey() + " (" + each.getValue() + ")")
                        .collect(Collectors.joining(", "));
    }
}
