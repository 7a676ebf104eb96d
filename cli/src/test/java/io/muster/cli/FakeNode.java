package io.muster.cli;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.DescribePartitionReply;
import io.muster.rpc.v1.DescribePartitionRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.FreeBrokerIdRequest;
import io.muster.rpc.v1.HistoryChange;
import io.muster.rpc.v1.LiftFencingHoldRequest;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListOperationsReply;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.ListPartitionsReply;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.ListResourcesReply;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ListSettingsReply;
import io.muster.rpc.v1.ListSettingsRequest;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.OperationReply;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionPhase;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.ReleasePartitionRequest;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayHistoryRequest;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetCheckpointRequest;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingInfo;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.Voter;
import io.muster.rpc.v1.VoterStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A node on loopback that says what a test tells it to; in the test's own process. Thread-safe. */
final class FakeNode implements AutoCloseable {
    /** As released nodes word it. */
    static final String REVOKED = "Access denied: operator/anna is revoked.";

    private final int id;
    private final Server server;
    final List<CreateResourceRequest> created = new CopyOnWriteArrayList<>();
    final List<MovePartitionRequest> moved = new CopyOnWriteArrayList<>();
    final List<BrokerInfo> brokers = new CopyOnWriteArrayList<>();
    final List<SetBrokerCordonRequest> cordons = new CopyOnWriteArrayList<>();
    /** Its cordon is refused. */
    volatile int unknownBroker = -1;
    /** Its cordon passes a dry run, and is then refused. */
    volatile int failingBroker = -1;

    volatile int controllerId;
    volatile String controller = "";
    volatile boolean silent;
    volatile boolean closesOnChange;
    volatile long appliedOffset;
    volatile long newestGeneration;
    /** The replies to the next moves. */
    final Deque<MusterException> moveErrors = new ConcurrentLinkedDeque<>();

    volatile boolean deniesAccess;

    final List<DeleteResourceRequest> deleted = new CopyOnWriteArrayList<>();
    final List<String> checkpoints = new CopyOnWriteArrayList<>();
    volatile long describeAfterMs;
    final List<ReadHistoryRequest> asked = new CopyOnWriteArrayList<>();
    volatile int changes = 2;
    volatile int listed = 3;
    final List<PartitionInfo> partitions = new CopyOnWriteArrayList<>();
    volatile boolean breaksOff;
    volatile boolean fallsSilent;
    final List<SettingInfo> settings = new CopyOnWriteArrayList<>();
    final List<SetSettingsRequest> set = new CopyOnWriteArrayList<>();
    final List<ForecastRequest> forecasts = new CopyOnWriteArrayList<>();
    final List<ReplayHistoryRequest> replays = new CopyOnWriteArrayList<>();
    volatile ReplayHistoryReply replayed = ReplayHistoryReply.getDefaultInstance();
    final List<StartOperationRequest> started = new CopyOnWriteArrayList<>();
    /** What comes of any change, without the change; each forecast is at another offset. */
    volatile ForecastReply forecast = ForecastReply.getDefaultInstance();

    volatile String clusterId = "c-1";
    /** The offset that the next forecast tells, and that a change which expects one must name. */
    final AtomicLong offset = new AtomicLong(70);
    /** How often the log goes on between a forecast and the change that follows. */
    final AtomicInteger interruptions = new AtomicInteger();

    /** What the operation looks like, each time that it is asked for; the last stays. */
    final Deque<OperationInfo> looks = new ConcurrentLinkedDeque<>();

    FakeNode(int id, int controllerId) {
        this.id = id;
        this.controllerId = controllerId;
        try {
            this.server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                    .addService(new Node())
                    .addService(new Admin())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class Node extends NodeServiceGrpc.NodeServiceImplBase {
        @Override
        public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> observer) {
            if (deniesAccess) {
                observer.onError(ErrorStatus.of(new MusterException(ErrorCode.PERMISSION_DENIED, REVOKED), ""));
                return;
            }
            DescribeNodeReply reply = DescribeNodeReply.newBuilder()
                    .setNodeId(id)
                    .setControllerId(controllerId)
                    .setController(controller)
                    .setAppliedOffset(appliedOffset)
                    .setClusterId(clusterId)
                    .setNewestGeneration(newestGeneration)
                    .build();
            CompletableFuture.delayedExecutor(describeAfterMs, TimeUnit.MILLISECONDS)
                    .execute(() -> answer(observer, reply));
        }
    }

    private static <T> void answer(StreamObserver<T> observer, T reply) {
        observer.onNext(reply);
        observer.onCompleted();
    }

    private final class Admin extends AdminServiceGrpc.AdminServiceImplBase {
        private boolean refuses(StreamObserver<?> observer) {
            if (silent) {
                return true;
            }
            if (controllerId != id) {
                observer.onError(ErrorStatus.of(
                        new MusterException(ErrorCode.NOT_CONTROLLER, "node " + id + " is not the controller"),
                        controller));
                return true;
            }
            return false;
        }

        @Override
        public void describeQuorum(DescribeQuorumRequest request, StreamObserver<DescribeQuorumReply> observer) {
            if (!refuses(observer)) {
                answer(
                        observer,
                        DescribeQuorumReply.newBuilder()
                                .setClusterId(clusterId)
                                .setLeaderId(id)
                                .setLeaderEpoch(4)
                                .setHighWatermark(71)
                                .addCurrentVoters(Voter.newBuilder()
                                        .setNodeId(id)
                                        .setStatus(VoterStatus.LEADER)
                                        .setEndpoint("h:1"))
                                .build());
            }
        }

        @Override
        public void listBrokers(ListBrokersRequest request, StreamObserver<ListBrokersReply> observer) {
            if (!brokers.isEmpty()) {
                answer(
                        observer,
                        ListBrokersReply.newBuilder().addAllBrokers(brokers).build());
                return;
            }
            if (!refuses(observer)) {
                answer(
                        observer,
                        ListBrokersReply.newBuilder()
                                .addBrokers(BrokerInfo.newBuilder()
                                        .setId(1)
                                        .setState(BrokerState.UNFENCED)
                                        .setStateSinceMs(1_767_225_600_250L)
                                        .setLastContactMs(240)
                                        .setLeaseLeftMs(1_760)
                                        .setReason("caught up"))
                                .build());
            }
        }

        @Override
        public void deleteResource(DeleteResourceRequest request, StreamObserver<ChangeReply> observer) {
            deleted.add(request);
            answer(observer, ChangeReply.newBuilder().setMessage("Deleted").build());
        }

        @Override
        public void setCheckpoint(SetCheckpointRequest request, StreamObserver<ChangeReply> observer) {
            checkpoints.add(request.getValue().toStringUtf8());
            changed(observer, "Set");
        }

        @Override
        public void listResources(ListResourcesRequest request, StreamObserver<ListResourcesReply> observer) {
            answer(
                    observer,
                    ListResourcesReply.newBuilder()
                            .addResources(ResourceInfo.newBuilder()
                                    .setName("whole")
                                    .setPartitions(7)
                                    .setStateKind(StateKind.STATE_DURABLE))
                            .addResources(ResourceInfo.newBuilder()
                                    .setName("new")
                                    .setPartitions(20)
                                    .setPlannedPartitions(300))
                            .addResources(ResourceInfo.newBuilder()
                                    .setName("old")
                                    .setPartitions(1)
                                    .setPlannedPartitions(0))
                            .build());
        }

        @Override
        public void createResource(CreateResourceRequest request, StreamObserver<CreateResourceReply> observer) {
            if (refuses(observer)) {
                return;
            }
            created.add(request);
            if (request.getName().equals("orders")) {
                observer.onError(Status.ALREADY_EXISTS
                        .withDescription("Resource 'orders' exists already; choose another name.")
                        .asRuntimeException());
            } else {
                answer(observer, CreateResourceReply.newBuilder().setOffset(9).build());
            }
        }

        @Override
        public void listPartitions(ListPartitionsRequest request, StreamObserver<ListPartitionsReply> observer) {
            if (refuses(observer)) {
                return;
            }
            if (!partitions.isEmpty()) {
                answer(
                        observer,
                        ListPartitionsReply.newBuilder()
                                .addAllPartitions(partitions)
                                .build());
                return;
            }
            for (int i = 0; i < listed; i++) {
                observer.onNext(ListPartitionsReply.newBuilder()
                        .setOffset(71)
                        .addPartitions(PartitionInfo.newBuilder()
                                .setResource("orders")
                                .setPartition(i)
                                .setLeader(i == 2 ? -1 : 1)
                                .setLeaderEpoch(41)
                                .addReplicas(1)
                                .setReleasing(-1)
                                .setTarget(-1)
                                .setPhase(PartitionPhase.STEADY))
                        .build());
            }
            if (!fallsSilent) {
                observer.onCompleted();
            }
        }

        @Override
        public void releasePartition(ReleasePartitionRequest request, StreamObserver<ChangeReply> observer) {
            if (!refuses(observer)) {
                answer(
                        observer,
                        ChangeReply.newBuilder()
                                .setMessage("Released " + request.getResource() + "/" + request.getPartition()
                                        + (request.getOptions().getDryRun() ? ", dry run" : ""))
                                .build());
            }
        }

        @Override
        public void listSettings(ListSettingsRequest request, StreamObserver<ListSettingsReply> observer) {
            if (!refuses(observer)) {
                answer(
                        observer,
                        ListSettingsReply.newBuilder()
                                .addAllSettings(settings.stream()
                                        .filter(setting -> request.getKey().isEmpty()
                                                || request.getKey().equals(setting.getKey()))
                                        .toList())
                                .build());
            }
        }

        @Override
        public void replayHistory(ReplayHistoryRequest request, StreamObserver<ReplayHistoryReply> observer) {
            if (!refuses(observer)) {
                replays.add(request);
                answer(observer, replayed);
            }
        }

        @Override
        public void setSettings(SetSettingsRequest request, StreamObserver<ChangeReply> observer) {
            if (!refuses(observer)) {
                set.add(request);
                answer(observer, ChangeReply.newBuilder().setMessage("Done").build());
            }
        }

        @Override
        public void liftFencingHold(LiftFencingHoldRequest request, StreamObserver<ChangeReply> observer) {
            if (!refuses(observer)) {
                answer(
                        observer,
                        ChangeReply.newBuilder()
                                .setMessage("Lifted for " + request.getDurationMs() + " ms: " + request.getReason())
                                .build());
            }
        }

        @Override
        public void setBrokerCordon(SetBrokerCordonRequest request, StreamObserver<ChangeReply> observer) {
            cordons.add(request);
            if (request.getId() == unknownBroker
                    || (request.getId() == failingBroker
                            && !request.getOptions().getDryRun())) {
                observer.onError(ErrorStatus.of(new MusterException(ErrorCode.NOT_FOUND, "No such broker."), ""));
                return;
            }
            changed(
                    observer,
                    "Broker " + request.getId() + (request.getCordoned() ? " is cordoned" : " is no longer cordoned")
                            + " (" + request.getReason() + ")");
        }

        @Override
        public void freeBrokerId(FreeBrokerIdRequest request, StreamObserver<ChangeReply> observer) {
            changed(observer, "Another broker may use the id " + request.getId() + " from now on");
        }

        private void changed(StreamObserver<ChangeReply> observer, String message) {
            if (!refuses(observer)) {
                answer(observer, ChangeReply.newBuilder().setMessage(message).build());
            }
        }

        @Override
        public void forecast(ForecastRequest request, StreamObserver<ForecastReply> observer) {
            if (!refuses(observer)) {
                forecasts.add(request);
                answer(
                        observer,
                        forecast.toBuilder()
                                .setOffset(offset.get())
                                .setClusterId(clusterId)
                                .addAllSuppositions(request.getSuppositionsList())
                                .build());
            }
        }

        /** True, and refuses, if the change expects another offset. */
        private boolean isElsewhere(ChangeOptions options, StreamObserver<?> observer) {
            if (interruptions.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                offset.incrementAndGet();
            }
            boolean isElsewhere = options.getExpectedOffset() != 0 && options.getExpectedOffset() != offset.get();
            if (isElsewhere) {
                observer.onError(ErrorStatus.of(
                        new MusterException(ErrorCode.FAILED_PRECONDITION, "The log is at " + offset + "."), ""));
            }
            return isElsewhere;
        }

        @Override
        public void startOperation(StartOperationRequest request, StreamObserver<OperationReply> observer) {
            if (refuses(observer) || isElsewhere(request.getOptions(), observer)) {
                return;
            }
            started.add(request);
            if (request.getBrokersList().contains(9)) {
                observer.onError(ErrorStatus.of(
                        new MusterException(ErrorCode.NOT_FOUND, "There is no broker 9 in this cluster."), ""));
                return;
            }
            answer(
                    observer,
                    OperationReply.newBuilder()
                            .setOperation(looks.element())
                            .setOffset(71)
                            .setMessage("The operation began")
                            .build());
        }

        @Override
        public void changeOperation(ChangeOperationRequest request, StreamObserver<OperationReply> observer) {
            if (!refuses(observer)) {
                answer(
                        observer,
                        OperationReply.newBuilder()
                                .setMessage(request.getAction() + " " + request.getId())
                                .build());
            }
        }

        @Override
        public void listOperations(ListOperationsRequest request, StreamObserver<ListOperationsReply> observer) {
            if (!refuses(observer)) {
                ListOperationsReply.Builder reply = ListOperationsReply.newBuilder();
                if (!looks.isEmpty()) {
                    reply.addOperations(looks.size() > 1 ? looks.remove() : looks.element());
                }
                answer(observer, reply.build());
            }
        }

        @Override
        public void canStop(CanStopRequest request, StreamObserver<CanStopReply> observer) {
            if (refuses(observer)) {
                return;
            }
            CanStopReply.Builder reply = CanStopReply.newBuilder();
            answer(
                    observer,
                    request.getBrokersList().contains(2)
                            ? reply.addReasons("orders/3 would have no leader")
                                    .setReasonCount(8)
                                    .build()
                            : reply.setCanStop(true).build());
        }

        @Override
        public void movePartition(MovePartitionRequest request, StreamObserver<ChangeReply> observer) {
            if (!refuses(observer)) {
                moved.add(request);
                MusterException error = moveErrors.poll();
                if (error != null) {
                    observer.onError(ErrorStatus.of(error, ""));
                    return;
                }
                if (closesOnChange) {
                    server.shutdownNow();
                    return;
                }
                answer(observer, ChangeReply.newBuilder().setMessage("Moving.").build());
            }
        }

        @Override
        public void describePartition(
                DescribePartitionRequest request, StreamObserver<DescribePartitionReply> observer) {
            if (!refuses(observer)) {
                answer(
                        observer,
                        DescribePartitionReply.newBuilder()
                                .setPartition(PartitionInfo.newBuilder()
                                        .setResource(request.getResource())
                                        .setPartition(request.getPartition())
                                        .setLeader(-1)
                                        .setLeaderEpoch(41)
                                        .addReplicas(2)
                                        .addReplicas(1)
                                        .setReleasing(2)
                                        .setTarget(1)
                                        .setPhase(PartitionPhase.HANDING_OVER))
                                .setFirstOffset(30)
                                .addChanges(change(41))
                                .build());
            }
        }

        @Override
        public void readHistory(ReadHistoryRequest request, StreamObserver<ReadHistoryReply> observer) {
            if (refuses(observer)) {
                return;
            }
            asked.add(request);
            for (int i = 0; i < changes; i++) {
                observer.onNext(ReadHistoryReply.newBuilder()
                        .setFirstOffset(30)
                        .setFirstTimestampMs(1_767_225_600_000L)
                        .setOffset(71)
                        .addChanges(change(41 + i))
                        .build());
            }
            if (breaksOff) {
                observer.onError(Status.DATA_LOSS
                        .withDescription("Log segment x is damaged; restore it.")
                        .asRuntimeException());
                return;
            }
            if (changes == 0) {
                observer.onNext(ReadHistoryReply.newBuilder().setFirstOffset(30).build());
            }
            observer.onCompleted();
        }
    }

    private static HistoryChange change(long offset) {
        return HistoryChange.newBuilder()
                .setOffset(offset)
                .setTimestampMs(1_767_225_600_250L)
                .setCause(Cause.newBuilder()
                        .setKind(CauseKind.PROOF_OF_DEATH)
                        .setActor("controller")
                        .setSentence("Broker 2 was fenced."))
                .addEffects("leader 2 -> 1")
                .addEffects("epoch 36 -> " + offset)
                .build();
    }
}
