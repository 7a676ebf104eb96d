package io.muster.cli.command;

import io.muster.cli.output.Table;
import io.muster.cli.output.Times;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionStatus;
import io.muster.rpc.v1.ReplicaStatus;
import io.muster.rpc.v1.ReplicaStatus.State;
import java.io.PrintWriter;
import java.util.StringJoiner;

/** Formats the observed status of partitions and their replicas. Stateless. */
public final class ServicePrinter {
    private ServicePrinter() {}

    /** "served", "unserved", "paused", "dormant" or "unknown". */
    public static String service(PartitionInfo partition) {
        return partition.getDormant()
                ? "dormant"
                : Labels.words(partition.getObserved().getService());
    }

    /** Why a partition needs attention, as in "failing on 2: IOException; under-replicated"; empty if it does not. */
    public static String detail(PartitionInfo partition) {
        StringJoiner detail = new StringJoiner("; ");
        for (ReplicaStatus replica : partition.getObserved().getReplicasList()) {
            if (replica.getState() != State.SERVING && replica.getState() != State.STANDBY) {
                String progress = progress(replica);
                detail.add(Labels.words(replica.getState()) + " on " + replica.getBrokerId()
                        + (progress.isEmpty() ? "" : " (" + progress + ")")
                        + (replica.getError().isEmpty() ? "" : ": " + replica.getError()));
            }
        }
        if (partition.getObserved().getUnderReplicated()) {
            detail.add("under-replicated");
        }
        return detail.toString();
    }

    public static void printReplicas(PartitionStatus status, PrintWriter out) {
        new Table<ReplicaStatus>()
                .number("BROKER", ReplicaStatus::getBrokerId)
                .text("STATE", replica -> Labels.words(replica.getState()))
                .text("SINCE", replica -> replica.getSinceMs() == 0 ? "" : Times.toTheSecond(replica.getSinceMs()))
                .text("PROGRESS", ServicePrinter::progress)
                .text("ERROR", ReplicaStatus::getError)
                .print(out, status.getReplicasList());
    }

    private static String progress(ReplicaStatus replica) {
        StringJoiner progress = new StringJoiner(", ");
        if (replica.hasPreparedPercent()) {
            progress.add(replica.getPreparedPercent() + " %");
        }
        if (replica.hasLag()) {
            progress.add("lag " + replica.getLag());
        }
        return progress.toString();
    }
}
