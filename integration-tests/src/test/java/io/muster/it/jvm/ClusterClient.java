package io.muster.it.jvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.log.v1.BrokerState;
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
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Requests to the controller of a cluster in this JVM, and waits for its state. A rejected request fails the test. Not thread-safe. */
public abstract class ClusterClient {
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

    public DescribeQuorumReply quorum() {
        return controller(admin -> admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance()));
    }

    public int controllerId() {
        return quorum().getLeaderId();
    }

    public Map<Integer, BrokerInfo> brokers() {
        return controller(admin -> admin.listBrokers(ListBrokersRequest.getDefaultInstance())).getBrokersList().stream()
                .collect(Collectors.toMap(BrokerInfo::getId, broker -> broker));
    }

    public BrokerInfo broker(int id) {
        return Objects.requireNonNull(brokers().get(id), "the controller does not know broker " + id);
    }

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

    public void awaitThat(String description, Callable<Boolean> condition) {
        await(description)
                .atMost(CONVERGENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                // Library threads of a killed node may throw.
                .dontCatchUncaughtExceptions()
                .until(condition);
    }

    public void awaitState(BrokerState state, int... ids) {
        awaitBrokers(state, broker -> true, ids);
    }

    /** After a restart this waits for the new run: the controller may still list the previous one as unfenced. */
    public void awaitUnfenced(int... ids) {
        awaitBrokers(BrokerState.UNFENCED, this::isCurrent, ids);
    }

    private boolean isCurrent(BrokerInfo broker) {
        return nodes().stream()
                .anyMatch(node -> node.id() == broker.getId() && node.hasBrokerEpoch(broker.getBrokerEpoch()));
    }

    private void awaitBrokers(BrokerState state, Predicate<BrokerInfo> condition, int... ids) {
        awaitThat(
                "brokers " + Arrays.toString(ids) + " are " + state,
                () -> IntStream.of(ids)
                        .mapToObj(brokers()::get)
                        .allMatch(broker -> broker != null && broker.getState() == state && condition.test(broker)));
    }

    public void awaitAllLedBy(int... ids) {
        awaitThat("every partition is led by one of " + Arrays.toString(ids), () -> {
            List<PartitionInfo> all = partitions();
            return !all.isEmpty()
                    && all.stream().allMatch(p -> IntStream.of(ids).anyMatch(id -> id == p.getLeader()));
        });
    }
}
