package io.muster.node;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.client.locate.ControllerCall;
import io.muster.client.locate.KnownCluster;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.NodeId;
import io.muster.node.config.NodeConfig;
import io.muster.rpc.v1.AssignNodeIdRequest;
import io.muster.rpc.v1.ChangeOptions;
import java.time.Duration;

/** Finds the id of a broker with {@code node.id=auto}: in its directory, or at the first start from the controller. Stateless. */
public final class AutoNodeId {
    private static final SafeLogger LOG = SafeLogger.of(AutoNodeId.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private AutoNodeId() {}

    /**
     * The config with a number as its node id. At the first start, this waits up to a minute for the controller.
     *
     * @throws MusterException if the directory cannot be used, or no id was assigned
     */
    public static NodeConfig resolve(NodeConfig config) {
        if (config.nodeId() != NodeId.AUTO) {
            return config;
        }
        NamedDirectory.prepare(config);
        return config.withNodeId(StorageDirectory.assignedNodeId(config.logDir(), clusterId -> ask(config, clusterId)));
    }

    private static int ask(NodeConfig config, String clusterId) {
        LOG.info("Requesting a node id from {}", config.controllerAddresses());
        try (NodeSecurity security = new NodeSecurity(config, new SimpleMeterRegistry());
                KnownCluster cluster = new KnownCluster(config.controllerServers(), security.channels())) {
            return new ControllerCall(cluster, TIMEOUT)
                    .waitingForNodes()
                    .change(
                            ChangeOptions.getDefaultInstance(),
                            (admin, options) -> admin.assignNodeId(AssignNodeIdRequest.newBuilder()
                                    .setClusterId(clusterId)
                                    .setOptions(options)
                                    .build()))
                    .getNodeId();
        } catch (MusterException e) {
            throw new MusterException(e.code(), "node.id is auto, and no id was assigned. " + e.getMessage(), e);
        }
    }
}
