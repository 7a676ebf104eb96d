package io.muster.bench;

import io.muster.client.MusterAdmin;
import io.muster.client.MusterClient;
import io.muster.log.v1.BrokerState;
import io.muster.routes.Routes;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ListBrokersRequest;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Three processes of {@code muster node} with the default settings, used through the public clients. */
final class MusterProcesses extends ComparedCluster {
    private final String muster;
    private final String clusterId = UUID.randomUUID().toString();
    private final String bootstrap = join(node -> HOST + ":" + brokerPort(node));
    private final MusterAdmin admin = MusterAdmin.connect(bootstrap, TIMEOUT);
    /** Connected on first use, so that the creation benchmark does not pay for a follower. */
    private @Nullable MusterClient client;

    MusterProcesses(Path directory, String muster) {
        super(directory);
        this.muster = muster;
    }

    @Override
    void format(int node) {
        writeConfig(
                node,
                "listener=" + HOST + ":" + brokerPort(node) + "\ncontroller.quorum.bootstrap.servers=" + bootstrap
                        + "\n");
        launcher.run(node, List.of(muster, "storage", "format", "-c", config(node), "--cluster-id", clusterId));
    }

    @Override
    List<String> command(int node) {
        return List.of(muster, "node", "-c", config(node));
    }

    @Override
    void awaitBrokers() {
        NODES.forEach(node -> launcher.awaitListener(HOST, brokerPort(node)));
        await("three unfenced brokers", () -> unfenced() == NODES.size());
    }

    private long unfenced() {
        return admin
                .listBrokers(ListBrokersRequest.getDefaultInstance())
                .toCompletableFuture()
                .join()
                .getBrokersList()
                .stream()
                .filter(broker -> broker.getState() == BrokerState.UNFENCED)
                .count();
    }

    @Override
    int controller() {
        return admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance())
                .toCompletableFuture()
                .join()
                .getLeaderId();
    }

    @Override
    CompletionStage<?> create(int caller, String name, int partitions, int replicas) {
        return admin.createResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .build());
    }

    @Override
    Map<Integer, Integer> leaders(String name) {
        if (client == null) {
            client = MusterClient.connect(bootstrap, TIMEOUT);
        }
        Routes routes = client.routes();
        Map<Integer, Integer> led = new HashMap<>();
        for (int partition = 0; partition < routes.partitionsOf(name); partition++) {
            routes.leaderOf(name, partition).ifPresent(leader -> led.merge(leader.nodeId(), 1, Integer::sum));
        }
        return led;
    }

    @Override
    void rebalance() {}

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
        admin.close();
        super.close();
    }
}
