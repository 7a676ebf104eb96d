package io.muster.node;

import io.muster.agent.Workload;
import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.base.Guarantees;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.base.UnfinishedLead;
import io.muster.agent.work.Restricted;
import io.muster.client.feed.FeedClient;
import io.muster.client.locate.VoterView;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfig;
import java.util.List;
import java.util.Map;

/** Derives the agent's settings from the node's config. Stateless. */
final class NodeSettings {
    private NodeSettings() {}

    static AgentSettings agent(
            NodeConfig config,
            StorageDirectory storage,
            VoterView voters,
            String incarnation,
            List<UnfinishedLead> diedLeading,
            LocalData data,
            Map<String, Guarantees> declared,
            Workload workload) {
        StorageIdentity identity = storage.identity();
        HostPort advertised = config.advertisedListener();

        return AgentSettings.builder(identity.clusterId(), identity.nodeId(), incarnation, identity.directoryId())
                .startNumber(storage.startNumber())
                .generation(storage.newestGeneration())
                .advertised(advertised.host(), advertised.port())
                .voters(voters)
                .replicaLimit(HeapRoom.replicas(Runtime.getRuntime().maxMemory(), config.isController()))
                .configured(config.settings())
                .diedLeading(diedLeading)
                .data(data)
                .declared(declared)
                .workload(Restricted.of(workload))
                .logMemory(new StoredLogMemory(
                        storage, FeedClient.othersThan(advertised.toString(), voters.configured()), data))
                .version(NodeVersion.CURRENT)
                .build();
    }
}
