package io.muster.it;

import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.PartitionInfo;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The queries and waits that clusters of processes and clusters in the test's JVM share. */
public abstract class ObservedCluster {
    public abstract DescribeQuorumReply quorum();

    public abstract Map<Integer, BrokerInfo> brokers();

    public abstract List<PartitionInfo> partitions();

    public abstract void awaitThat(String what, Callable<Boolean> condition);

    /** False if the registration belongs to an earlier run of the node. */
    protected abstract boolean isCurrent(BrokerInfo broker);

    /** One attempt of a wait; empty if no controller responds. */
    protected Optional<Map<Integer, BrokerInfo>> tryBrokers() {
        return Optional.of(brokers());
    }

    protected Optional<List<PartitionInfo>> tryPartitions() {
        return Optional.of(partitions());
    }

    protected static Map<Integer, BrokerInfo> byId(List<BrokerInfo> brokers) {
        return brokers.stream().collect(Collectors.toMap(BrokerInfo::getId, broker -> broker));
    }

    public int controllerId() {
        return quorum().getLeaderId();
    }

    public BrokerInfo broker(int id) {
        return Objects.requireNonNull(brokers().get(id), "the controller does not know broker " + id);
    }

    public void awaitState(BrokerState state, int... ids) {
        awaitBrokers(state, broker -> true, ids);
    }

    /** After a restart this waits for the new run: the controller may still list the previous one as unfenced. */
    public void awaitUnfenced(int... ids) {
        awaitBrokers(BrokerState.UNFENCED, this::isCurrent, ids);
    }

    private void awaitBrokers(BrokerState state, Predicate<BrokerInfo> condition, int... ids) {
        awaitThat(
                "brokers " + Arrays.toString(ids) + " are " + state,
                () -> tryBrokers()
                        .filter(all -> IntStream.of(ids)
                                .mapToObj(all::get)
                                .allMatch(broker ->
                                        broker != null && broker.getState() == state && condition.test(broker)))
                        .isPresent());
    }

    /** Waits until every partition has a leader among these brokers. */
    public void awaitAllLedBy(int... ids) {
        awaitAllLedBy(this::tryPartitions, ids);
    }

    protected void awaitAllLedBy(Supplier<Optional<List<PartitionInfo>>> partitions, int... ids) {
        awaitThat(
                "every partition is led by one of " + Arrays.toString(ids),
                () -> partitions
                        .get()
                        .filter(all -> !all.isEmpty()
                                && all.stream().allMatch(p -> IntStream.of(ids).anyMatch(id -> id == p.getLeader())))
                        .isPresent());
    }
}
