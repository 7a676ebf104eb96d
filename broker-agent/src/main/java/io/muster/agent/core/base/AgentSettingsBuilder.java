package io.muster.agent.core.base;

import io.muster.client.locate.VoterView;
import io.muster.config.BrokerKeys;
import io.muster.config.NodeKeys;
import io.muster.config.Settings;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.metadata.record.LogCodec;
import java.util.List;
import java.util.Map;

/** Collects {@link AgentSettings} by name. Not thread-safe. */
public final class AgentSettingsBuilder {
    private static final long REFUSAL_GRACE_MS = 10_000;
    private static final int CALLBACK_THREADS_MAX = 16;

    private final String clusterId;
    private final int nodeId;
    private final String incarnation;
    private final String directoryId;
    private long startNumber;
    private String host = "localhost";
    private long generation = Generation.FIRST;
    private int port;
    private VoterView voters = new VoterView(List.of());
    private List<UnfinishedLead> diedLeading = List.of();
    private LocalData data = LocalData.UNKNOWN;
    private LogMemory logMemory = LogMemory.NONE;
    private int replicaLimit;
    private HandledResources workload = HandledResources.ALL;
    private Map<String, Guarantees> declared = Map.of();
    private String version = "";
    private Settings settings = Settings.DEFAULTS;

    AgentSettingsBuilder(String clusterId, int nodeId, String incarnation, String directoryId) {
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.incarnation = incarnation;
        this.directoryId = directoryId;
    }

    /** Rises with every process start on the directory. */
    public AgentSettingsBuilder startNumber(long value) {
        startNumber = value;
        return this;
    }

    /** The newest generation of the quorum that this node knows of; the first unless called. */
    public AgentSettingsBuilder generation(long value) {
        generation = value;
        return this;
    }

    /** Where other nodes reach this broker. */
    public AgentSettingsBuilder advertised(String newHost, int newPort) {
        host = newHost;
        port = newPort;
        return this;
    }

    public AgentSettingsBuilder bootstrapServers(List<String> value) {
        return voters(new VoterView(value));
    }

    public AgentSettingsBuilder voters(VoterView value) {
        voters = value;
        return this;
    }

    /** What the last process on this storage was about to lead when it ended; none by default. */
    public AgentSettingsBuilder diedLeading(List<UnfinishedLead> value) {
        diedLeading = value;
        return this;
    }

    /** The application's data; unknown by default. */
    public AgentSettingsBuilder data(LocalData value) {
        data = value;
        return this;
    }

    /** Remembers the metadata log across restarts; nothing does by default. */
    public AgentSettingsBuilder logMemory(LogMemory value) {
        logMemory = value;
        return this;
    }

    /** How many replicas this process has memory for, unless that is configured; 0, the default, for unknown. */
    public AgentSettingsBuilder replicaLimit(int value) {
        replicaLimit = value;
        return this;
    }

    /** The work that this process can run; all resources by default. */
    public AgentSettingsBuilder workload(HandledResources value) {
        workload = value;
        return this;
    }

    /** By name, what the application has declared; nothing by default. */
    public AgentSettingsBuilder declared(Map<String, Guarantees> value) {
        declared = value;
        return this;
    }

    /** The version of this software, for people; empty unless called. */
    public AgentSettingsBuilder version(String value) {
        version = value;
        return this;
    }

    /** What is configured: rack, tags, capacity, endpoints, timing; the documented defaults unless called. */
    public AgentSettingsBuilder configured(Settings value) {
        settings = value;
        return this;
    }

    /** @throws io.muster.error.MusterException INVALID_ARGUMENT if a value is missing or makes no sense */
    public AgentSettings build() {
        return new AgentSettings(
                clusterId,
                settings.find(NodeKeys.CLUSTER_NAME).orElse(""),
                nodeId,
                incarnation,
                directoryId,
                startNumber,
                generation,
                host,
                port,
                settings.find(BrokerKeys.RACK).orElse(""),
                settings.find(BrokerKeys.VERSION).orElse(""),
                workload,
                declared,
                settings.find(BrokerKeys.TAGS).orElse(Map.of()),
                settings.get(BrokerKeys.CAPACITY),
                settings.find(BrokerKeys.REPLICAS_MAX).orElse(replicaLimit),
                settings.find(BrokerKeys.ENDPOINTS).orElse(Map.of()),
                voters,
                settings.get(BrokerKeys.HEARTBEAT_INTERVAL_MS),
                settings.get(BrokerKeys.RPC_TIMEOUT_MS),
                settings.get(BrokerKeys.LEASE_MS),
                settings.get(BrokerKeys.SESSION_TIMEOUT_MS),
                settings.get(BrokerKeys.LEASE_GRACE_MS),
                settings.get(BrokerKeys.RELEASE_TIMEOUT_MS),
                settings.get(BrokerKeys.LEAD_TIMEOUT_MS),
                settings.get(BrokerKeys.PREPARE_TIMEOUT_MS),
                settings.get(BrokerKeys.SHUTDOWN_TIMEOUT_MS),
                BrokerKeys.stopLimitMs(settings),
                settings.get(BrokerKeys.LOAD_INTERVAL_MS),
                REFUSAL_GRACE_MS,
                diedLeading,
                data,
                logMemory,
                CALLBACK_THREADS_MAX,
                settings.get(BrokerKeys.LEAD_CONCURRENCY),
                settings.get(BrokerKeys.PREPARE_INTERRUPT),
                LogCodec.OLDEST_RUNNING_LEVEL,
                LogCodec.NEWEST_LEVEL,
                version);
    }
}
