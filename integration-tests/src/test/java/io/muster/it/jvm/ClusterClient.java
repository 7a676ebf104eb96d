package io.muster.it.jvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.it.ObservedCluster;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.HistoryChange;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.ReadHistoryRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Requests to the controller of a cluster in this JVM, and waits for its state. A rejected request fails the test. Not thread-safe. */
public abstract class ClusterClient extends ObservedCluster {
    protected static final Duration CONVERGENCE = Duration.ofSeconds(45);

    protected abstract MusterAdmin admin();

    public abstract List<JvmNode> nodes();

    /** {@link MusterAdmin} finds the controller, and gives each change a request id for its retries. */
    public <T> T controller(Function<MusterAdmin, CompletionStage<T>> call) {
        return Answers.await(call.apply(admin()));
    }

    public void create(String name, int partitions, int replicas) {
        controller(admin -> admin.createResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .build()));
    }

    @Override
    public DescribeQuorumReply quorum() {
        return controller(admin -> admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance()));
    }

    @Override
    public Map<Integer, BrokerInfo> brokers() {
        return byId(controller(admin -> admin.listBrokers(ListBrokersRequest.getDefaultInstance()))
                .getBrokersList());
    }

    @Override
    public List<PartitionInfo> partitions() {
        return controller(admin -> admin.listPartitions(ListPartitionsRequest.getDefaultInstance()))
                .getPartitionsList();
    }

    public List<HistoryChange> historyFrom(long offset) {
        ReadHistoryRequest request = ReadHistoryRequest.newBuilder()
                .setFromOffset(offset)
                .setStrict(true)
                .build();
        List<HistoryChange> changes = new ArrayList<>();
        admin().readHistory(request, chunk -> changes.addAll(chunk.getChangesList()))
                .toCompletableFuture()
                .join();
        return changes;
    }

    /** No client has changed anything or caused an election. The controller and the brokers may write at any time. */
    public void assertUnchangedSince(DescribeQuorumReply before) {
        assertThat(historyFrom(before.getMetadataOffset()))
                .as("only background changes")
                .allMatch(change -> change.getCause().getActor().matches("controller|brokers?( \\d+)?"));
        DescribeQuorumReply after = quorum();
        assertThat(after.getLeaderId()).as("leader").isEqualTo(before.getLeaderId());
        assertThat(after.getLeaderEpoch()).as("term").isEqualTo(before.getLeaderEpoch());
    }

    @Override
    public void awaitThat(String description, Callable<Boolean> condition) {
        await(description)
                .atMost(CONVERGENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                // Library threads of a killed node may throw.
                .dontCatchUncaughtExceptions()
                .until(condition);
    }

    @Override
    protected boolean isCurrent(BrokerInfo broker) {
        return nodes().stream()
                .anyMatch(node -> node.id() == broker.getId() && node.hasBrokerEpoch(broker.getBrokerEpoch()));
    }
}
