package io.muster.controller.decide;

import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.LastSeenState;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What brokers report about their data of durable partitions without a leader, including data that the metadata does not list. */
public interface CopyReports {
    /** Believes the log; for forecasts, whose brokers are hypothetical. */
    CopyReports ASSUMED = new CopyReports() {
        @Override
        public List<Integer> storing(String resource, int from) {
            return List.of();
        }

        @Override
        public boolean hasReported(int broker) {
            return true;
        }

        @Override
        public boolean isExhaustive(int broker) {
            return true;
        }

        @Override
        public Map<Integer, CopyReport> copies(PartitionState partition) {
            Map<Integer, CopyReport> copies = new TreeMap<>();
            for (int id : partition.replicas()) {
                copies.put(
                        id,
                        CopyReport.newBuilder()
                                .setPresence(CopyReport.Presence.UNDECLARED)
                                .setLastSeen(LastSeenState.newBuilder().setComplete(partition.isComplete(id)))
                                .build());
            }
            return copies;
        }

        @Override
        public List<ReplicaPosition> positions(PartitionState partition) {
            return Arrays.stream(partition.replicas())
                    .mapToObj(id -> ReplicaPosition.newBuilder().setBrokerId(id).build())
                    .toList();
        }
    };

    /** True if the broker is responding, and has sent all its reports for this generation of the quorum. */
    boolean hasReported(int broker);

    /** True while running brokers that the log does not know may still be looking for this controller. */
    default boolean mayLackBrokers() {
        return false;
    }

    /** False if the broker may store partitions that it does not know of. */
    boolean isExhaustive(int broker);

    /** The brokers with a copy that the log may have forgotten, of a partition of that name with the number {@code from} or a higher one. */
    List<Integer> storing(String resource, int from);

    /** By broker, in ascending order. */
    Map<Integer, CopyReport> copies(PartitionState partition);

    /** Of the replicas of a replicated partition, the best first. */
    List<ReplicaPosition> positions(PartitionState partition);
}
