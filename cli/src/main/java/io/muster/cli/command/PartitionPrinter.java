package io.muster.cli.command;

import io.muster.cli.output.Table;
import io.muster.metadata.image.resource.LoadSteps;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionPhase;
import io.muster.rpc.v1.WaitsFor;
import java.io.PrintWriter;
import java.util.List;

/** Prints partitions as a table. Stateless. */
public final class PartitionPrinter {
    private PartitionPrinter() {}

    public static void print(List<PartitionInfo> partitions, PrintWriter out) {
        empty().print(out, partitions);
    }

    /** A table to print partitions into, all at once or in pieces. */
    public static Table<PartitionInfo> empty() {
        return new Table<PartitionInfo>()
                .text("RESOURCE", PartitionInfo::getResource)
                .number("PARTITION", PartitionInfo::getPartition)
                .number("LEADER", p -> node(p.getLeader()))
                .number("EPOCH", PartitionInfo::getLeaderEpoch)
                .text("REPLICAS", p -> nodes(p.getReplicasList()))
                .text("READY", p -> nodes(p.getReadyList()))
                .wide("LOAD", PartitionInfo::getLoad)
                .text("SERVICE", ServicePrinter::service)
                .text("PHASE", PartitionPrinter::phase)
                .text("DETAIL", ServicePrinter::detail)
                .named(p -> p.getResource() + "/" + p.getPartition());
    }

    public static String phase(PartitionInfo p) {
        StringBuilder text = new StringBuilder(Labels.words(p.getPhase()));
        if (p.getReleasing() >= 0 && p.getWaitsFor() != WaitsFor.END_OF_LEASE) {
            text.append(", releasing ").append(p.getReleasing());
        }
        if (p.getTarget() >= 0) {
            text.append(", next ").append(p.getTarget());
        }
        if (p.getAddingCount() > 0) {
            text.append(", adding ").append(nodes(p.getAddingList()));
        }
        if (p.getRemovingCount() > 0) {
            text.append(", removing ").append(nodes(p.getRemovingList()));
        }
        if (p.getLeader() >= 0 && p.getReadyCount() < p.getMinReady()) {
            text.append(", below its minimum of ").append(p.getMinReady());
        }
        if (p.getEligibleCount() > 0) {
            text.append(", eligible ").append(nodes(p.getEligibleList()));
        }
        String waits = waits(p);
        if (!waits.isEmpty()) {
            text.append(", ").append(waits);
        }
        if (p.getPinned()) {
            text.append(", pinned");
        }
        if (p.getLoad() != 0 && p.getLoad() != LoadSteps.NORMAL) {
            text.append(", load ").append(p.getLoad());
        }
        if (!p.getReason().isEmpty()) {
            text.append(p.getPhase() == PartitionPhase.PARKED ? ": " : ", suspected: ")
                    .append(p.getReason());
        }
        return text.toString();
    }

    /** What a partition without a leader waits for; empty if the rest of the line already says it. */
    static String waits(PartitionInfo p) {
        return switch (p.getWaitsFor()) {
            case READY_REPLICA ->
                "waiting for broker " + awaited(p)
                        + (p.getWaitsForBrokersCount() == 1 ? ", the last ready replica" : ", the last ready replicas");
            case READY_REPORT ->
                "waiting for broker " + awaited(p) + " to report its replica ready; no replica is ready";
            case UNCLEAN_ELECTION ->
                p.getMissingFilesCount() > 0
                        ? "its files are missing on broker " + joined(p.getMissingFilesList(), " and ")
                                + "; 'muster health' says how to resume"
                        : "no replica is known to have its data; choose one with 'muster partitions elect --unclean --to'";
            case NEW_HOST ->
                p.getElection() && p.getDormant()
                        ? "waiting for a candidate"
                        : "waiting for an eligible broker to join";
            case PLACEMENT -> "waiting a few seconds for broker " + awaited(p) + ", then moving to another broker";
            case END_OF_LEASE -> "waiting for the lease of the fenced broker " + awaited(p) + " to end";
            case RESUMPTION -> "its resource is paused";
            case DELETION -> "its resource is being deleted";
            case WAITS_FOR_NOTHING, RELEASE_OF_OWNER, RELEASE_BY_OPERATOR, UNRECOGNIZED -> "";
        };
    }

    private static String awaited(PartitionInfo p) {
        return joined(p.getWaitsForBrokersList(), " or ");
    }

    public static String node(int id) {
        return id < 0 ? "none" : Integer.toString(id);
    }

    public static String nodes(List<Integer> ids) {
        return ids.isEmpty() ? "none" : joined(ids, ",");
    }

    private static String joined(List<Integer> ids, String separator) {
        StringBuilder text = new StringBuilder();
        for (int id : ids) {
            text.append(text.isEmpty() ? "" : separator).append(id);
        }
        return text.toString();
    }
}
