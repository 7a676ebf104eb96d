package io.muster.agent.core.base;

import com.google.common.collect.ImmutableMap;
import io.muster.client.locate.VoterView;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.net.HostPort;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Everything an agent is told before it starts. Immutable, apart from its view of the voters. Build one with {@link #builder}.
 *
 * @param clusterId the cluster that the storage directory was formatted for
 * @param clusterName its name, for messages; empty for none
 * @param nodeId this broker's id
 * @param incarnation random UUID of this process start
 * @param directoryId random UUID of the storage directory: the same directory may take over from its dead process at once
 * @param startNumber rises with every process start on that directory, so that a late message of an earlier process is known
 *     as one; 0 if nobody counts
 * @param generation the newest generation of the quorum that this node knows of; a controller of an older one is not obeyed
 * @param host host that other nodes use to reach this broker
 * @param port port of this broker's gRPC listener, also the port that is probed for proof of death; open before the agent starts
 * @param rack failure domain; empty for none
 * @param applicationVersion the version of the application; empty for none
 * @param workload the work that this process can run
 * @param declared by name, what the application has declared for the resources that it handles
 * @param tags labels that placement may ask for
 * @param capacity relative capacity in hundredths of a share
 * @param replicaLimit how many replicas this process has memory for; 0 for unknown
 * @param endpoints addresses of the application, handed to routers as they are
 * @param voters where the voters are found, now and later; at least one is configured
 * @param heartbeatIntervalMs pause between heartbeats until the controller names another; milliseconds
 * @param rpcTimeoutMs how long a connection attempt or an answer may take; milliseconds
 * @param leaseMs the lease this broker expects; the controller's answer counts; milliseconds
 * @param sessionTimeoutMs the same for the session timeout
 * @param leaseGraceMs how long ownerships are suspended instead of released after the lease has expired; milliseconds
 * @param releaseTimeoutMs how long the application has for {@link io.muster.agent.Workload#release} in an orderly hand-over, until the
 *     controller names another time; milliseconds
 * @param leadTimeoutMs how long {@code lead} may run, unless its resource says otherwise; milliseconds
 * @param prepareTimeoutMs the same for {@code prepare} without progress
 * @param shutdownTimeoutMs how long an orderly stop waits for the next owners; milliseconds
 * @param stopLimitMs how long it waits for running work
 * @param loadIntervalMs how long the loads that the application reports are averaged; milliseconds
 * @param refusalGraceMs how long a refusal that time may heal ("a live process has this node id") is retried; milliseconds
 * @param diedLeading what the last process on this storage was about to lead when it ended without having stopped
 * @param data the application's data, as found at the start
 * @param logMemory remembers the metadata log across restarts
 * @param maxCallbackThreads most threads for each {@link io.muster.agent.Workload} method while calls are quick
 * @param leadConcurrency the same for {@code lead}
 * @param interruptsPrepare whether the thread of a cancelled {@code prepare} is interrupted
 * @param minFormatLevel lowest log level this software reads
 * @param maxFormatLevel highest log level this software reads
 * @param version the version of this software, for people
 */
public record AgentSettings(
        String clusterId,
        String clusterName,
        int nodeId,
        String incarnation,
        String directoryId,
        long startNumber,
        long generation,
        String host,
        int port,
        String rack,
        String applicationVersion,
        HandledResources workload,
        Map<String, Guarantees> declared,
        Map<String, String> tags,
        int capacity,
        int replicaLimit,
        Map<String, String> endpoints,
        VoterView voters,
        long heartbeatIntervalMs,
        long rpcTimeoutMs,
        long leaseMs,
        long sessionTimeoutMs,
        long leaseGraceMs,
        long releaseTimeoutMs,
        long leadTimeoutMs,
        long prepareTimeoutMs,
        long shutdownTimeoutMs,
        long stopLimitMs,
        long loadIntervalMs,
        long refusalGraceMs,
        List<UnfinishedLead> diedLeading,
        LocalData data,
        LogMemory logMemory,
        int maxCallbackThreads,
        int leadConcurrency,
        boolean interruptsPrepare,
        int minFormatLevel,
        int maxFormatLevel,
        String version) {
    /** @throws MusterException INVALID_ARGUMENT if a value is missing or makes no sense */
    public AgentSettings {
        declared = ImmutableMap.copyOf(declared); // Map.copyOf is slow for many similar keys
        tags = ImmutableMap.copyOf(tags);
        endpoints = Map.copyOf(endpoints);

        diedLeading = List.copyOf(diedLeading);
        require(!clusterId.isEmpty(), "the cluster id is missing");
        require(nodeId >= 0, "the node id " + nodeId + " is negative");
        require(!incarnation.isEmpty() && !directoryId.isEmpty(), "the incarnation or the directory id is missing");
        require(!host.isEmpty(), "the advertised host is missing");
        require(!voters.configured().isEmpty(), "no bootstrap server is configured");
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT, "The agent cannot start: " + problem + "; correct its settings.");
        }
    }

    /** Starts with the four facts that have no default. */
    public static AgentSettingsBuilder builder(String clusterId, int nodeId, String incarnation, String directoryId) {
        return new AgentSettingsBuilder(clusterId, nodeId, incarnation, directoryId);
    }

    /** "host:port" at which other nodes reach this broker. */
    public String endpoint() {
        return HostPort.format(host, port);
    }

    /** True if an application runs here that may hold no replica which needs a list of the stored partitions. */
    public boolean lacksStoredList() {
        return data.listing() == LocalData.Listing.MISSING && !workload.equals(HandledResources.NONE);
    }

    /** The only metadata log that this broker may join; empty for any. */
    public OptionalLong requiredLogId() {
        return data.logId().isPresent() ? data.logId() : logMemory.requiredLogId();
    }
}
