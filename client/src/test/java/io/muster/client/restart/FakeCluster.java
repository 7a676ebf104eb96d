package io.muster.client.restart;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.OperationState;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.BrokerStatus;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListOperationsReply;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.ListPartitionsReply;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.OperationReply;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionStatus;
import io.muster.rpc.v1.RolloutStatus;
import io.muster.rpc.v1.StartOperationRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Three brokers behind one controller on loopback; each prefers one partition. A test changes them directly. Thread-safe. */
final class FakeCluster implements AutoCloseable {
    static final int BROKERS = 3;

    /** What was done to the cluster, in order. */
    final List<String> events = Collections.synchronizedList(new ArrayList<>());

    private final Map<Integer, BrokerInfo> brokers = Collections.synchronizedMap(new TreeMap<>());
    final Set<Integer> unready = ConcurrentHashMap.newKeySet();
    final Map<Integer, PartitionStatus> observed = new ConcurrentHashMap<>();
    final Set<Integer> failedToLead = ConcurrentHashMap.newKeySet();
    volatile String objection = "";
    /** So many next reads fail, as in an election. */
    final AtomicInteger failures = new AtomicInteger();

    private final Server server;
    private final AtomicLong lastOperation = new AtomicLong(56);
    private volatile OperationInfo operation = OperationInfo.getDefaultInstance();

    FakeCluster() throws IOException {
        for (int id = 1; id <= BROKERS; id++) {
            put(id, BrokerState.UNFENCED, "first");
        }
        server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new Node())
                .addService(new Admin())
                .build()
                .start();
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    void put(int id, BrokerState state, String incarnation) {
        brokers.put(
                id,
                BrokerInfo.newBuilder()
                        .setId(id)
                        .setState(state)
                        .setIncarnation(incarnation)
                        .setLeaders(1)
                        .setObserved(BrokerStatus.newBuilder().setUp(state == BrokerState.UNFENCED))
                        .build());
    }

    void handlesOnly(int id, String resource) {
        brokers.computeIfPresent(
                id,
                (unused, broker) -> broker.toBuilder()
                        .setWorkload(HandledResources.only(Set.of(resource)).toRecord())
                        .build());
    }

    void silence(int id) {
        brokers.computeIfPresent(
                id,
                (unused, broker) -> broker.toBuilder()
                        .setObserved(BrokerStatus.newBuilder().setSilent(true))
                        .build());
    }

    void neverServes(int id, NeverServed.Stage stage) {
        BrokerVitals.Builder vitals = BrokerVitals.newBuilder()
                .addNeverServed(NeverServed.newBuilder()
                        .setResource("orders")
                        .putFailedEpochs(7, 1)
                        .setReason("wrong password")
                        .setStage(stage));
        report(id, vitals);
    }

    void gate(int id, RolloutStatus.State state) {
        report(
                id,
                BrokerVitals.newBuilder()
                        .setRollout(RolloutStatus.newBuilder().setState(state).setProblem("orders/7 has failed")));
    }

    private void report(int id, BrokerVitals.Builder vitals) {
        brokers.computeIfPresent(
                id,
                (unused, broker) -> broker.toBuilder()
                        .setObserved(BrokerStatus.newBuilder().setUp(true).setVitals(vitals))
                        .build());
    }

    RestartPlan plan(RestartScope scope) {
        return RestartPlan.of(
                list(), DescribeQuorumReply.newBuilder().setLeaderId(3).build(), scope);
    }

    private ListBrokersReply list() {
        return ListBrokersReply.newBuilder()
                .addAllBrokers(List.copyOf(brokers.values()))
                .build();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private static <T> void answer(StreamObserver<T> observer, T reply) {
        observer.onNext(reply);
        observer.onCompleted();
    }

    private final class Node extends NodeServiceGrpc.NodeServiceImplBase {
        @Override
        public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> observer) {
            answer(
                    observer,
                    DescribeNodeReply.newBuilder()
                            .setNodeId(1)
                            .setControllerId(1)
                            .build());
        }
    }

    private final class Admin extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void listBrokers(ListBrokersRequest request, StreamObserver<ListBrokersReply> observer) {
            if (failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                observer.onError(ErrorStatus.of(new MusterException(ErrorCode.TIMED_OUT, "No majority."), ""));
                return;
            }
            answer(observer, list());
        }

        @Override
        public void canStop(CanStopRequest request, StreamObserver<CanStopReply> observer) {
            CanStopReply.Builder reply = CanStopReply.newBuilder().setCanStop(objection.isEmpty());
            if (!objection.isEmpty()) {
                reply.addReasons(objection).setReasonCount(1);
            }
            answer(observer, reply.build());
        }

        @Override
        public void startOperation(StartOperationRequest request, StreamObserver<OperationReply> observer) {
            operation = OperationInfo.newBuilder()
                    .setId(lastOperation.incrementAndGet())
                    .setState(OperationState.RUNNING)
                    .addAllBrokers(request.getBrokersList())
                    .build();
            events.add("begin " + operation.getId() + " on " + request.getBrokersList());
            answer(observer, OperationReply.newBuilder().setOperation(operation).build());
        }

        @Override
        public void changeOperation(ChangeOperationRequest request, StreamObserver<OperationReply> observer) {
            events.add("cancel " + request.getId());
            answer(observer, OperationReply.getDefaultInstance());
        }

        @Override
        public void listOperations(ListOperationsRequest request, StreamObserver<ListOperationsReply> observer) {
            answer(
                    observer,
                    ListOperationsReply.newBuilder().addOperations(operation).build());
        }

        @Override
        public void listPartitions(ListPartitionsRequest request, StreamObserver<ListPartitionsReply> observer) {
            int id = request.getBroker();
            PartitionInfo.Builder partition = PartitionInfo.newBuilder()
                    .setResource("orders")
                    .setPartition(id)
                    .setLeader(id)
                    .addReplicas(id);
            Optional.ofNullable(observed.get(id)).ifPresent(partition::setObserved);
            if (failedToLead.contains(id)) {
                int next = id % BROKERS + 1;
                partition.addReplicas(next).setLeader(next).setReason("Broker " + id + " failed to lead it");
            }
            if (!unready.contains(id)) {
                partition.addReady(id);
            }
            answer(
                    observer,
                    ListPartitionsReply.newBuilder().addPartitions(partition).build());
        }
    }
}
