package io.muster.client.locate;

import io.muster.rpc.v1.NodeStatus;
import io.muster.text.OneLine;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Detects running voters that have one cluster id but different metadata logs. Pure. */
public final class ConflictingLogs {
    private ConflictingLogs() {}

    /** The log ids of this cluster's voters by listener, if they differ; otherwise empty. */
    public static Map<String, Long> among(Collection<NodeStatus> nodes, String clusterId) {
        Map<String, Long> logs = new TreeMap<>();
        nodes.stream()
                .filter(node -> node.getLogId() != 0 && node.getClusterId().equals(clusterId))
                .forEach(node -> logs.put(node.getListener(), node.getLogId()));
        return Set.copyOf(logs.values()).size() > 1 ? logs : Map.of();
    }

    /** @param clusterName empty if the cluster has none */
    public static String describe(String clusterName, Map<String, Long> logs) {
        Map<Long, String> listeners = new TreeMap<>();
        new TreeMap<>(logs).forEach((listener, log) -> listeners.merge(log, listener, (a, b) -> a + ", " + b));
        return OneLine.of(listeners.size() + " clusters are running with the "
                + (clusterName.isEmpty() ? "same id" : "name '" + clusterName + "'") + ": "
                + listeners.entrySet().stream()
                        .map(log -> "metadata log " + log.getKey() + " at " + log.getValue())
                        .collect(Collectors.joining("; "))
                + ". A partition may have an owner in each. Stop the voters of the unintended one; the lower log id is the older."
                + " If both are intended, correct the addresses that mix them.");
    }
}
