package io.muster.client;

import io.muster.client.locate.KnownCluster;
import io.muster.client.locate.VoterView;
import io.muster.client.transport.Channels;
import io.muster.error.MusterException;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.NodeStatus;
import io.muster.rpc.v1.ResourceInfo;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** What a node needs of {@link MusterAdmin} beyond the public API. Not for applications: it can change in any release. Stateless. */
public final class InternalAdmin {
    private InternalAdmin() {}

    /** A client on the node's own channels, which follows the node's view of the voters, its certificate checks and its revocations. */
    public static MusterAdmin connect(String clusterId, VoterView voters, Duration timeout, Channels channels) {
        return new MusterAdmin(KnownCluster.ofNode(clusterId, voters, channels), channels, timeout);
    }

    /** The spec of the resource that the request creates. */
    public static ResourceSpec specOf(CreateResourceRequest request) {
        return new ResourceSpec(request.toBuilder().clearName());
    }

    public static ResourceSpec withReplicas(ResourceSpec spec, int replicas) {
        return new ResourceSpec(spec.toRequest("").setReplicas(replicas));
    }

    /** One node of {@link MusterAdmin#listNodes}, without what follows from the others. */
    public static CompletionStage<NodeStatus> inspectNode(MusterAdmin admin, String listener) {
        return admin.inspectNode(listener);
    }

    /**
     * One attempt of {@link MusterAdmin#ensureResource} for each spec, on this thread, which does not wait for brokers.
     *
     * @param onFound gets each resource that exists, whether or not it is as specified
     * @return by name, why a resource is not as specified
     */
    public static Map<String, MusterException> ensureNow(
            MusterAdmin admin, Map<String, ResourceSpec> specs, Consumer<ResourceInfo> onFound) {
        return admin.resourcesCall(specs).onFound(onFound).run();
    }
}
