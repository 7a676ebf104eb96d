package io.muster.controller.rpc.admin;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.cluster.ClusterSoftware;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.controller.decide.resource.ResourceChecks;
import io.muster.controller.duties.DutySettings;
import io.muster.controller.explain.BlockedPartitions;
import io.muster.controller.explain.BrokerExplanation;
import io.muster.controller.explain.PartitionExplanation;
import io.muster.controller.forecast.Forecast;
import io.muster.controller.forecast.Hindsight;
import io.muster.controller.placement.FailingReplica;
import io.muster.controller.rpc.Replies;
import io.muster.controller.rpc.RpcLimits;
import io.muster.controller.rpc.SerialExecutor;
import io.muster.controller.rpc.View;
import io.muster.controller.rpc.history.HistoryHandler;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.log.ReplicationStatus;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.DescribeBalanceReply;
import io.muster.rpc.v1.DescribeBalanceRequest;
import io.muster.rpc.v1.DescribeBrokerReply;
import io.muster.rpc.v1.DescribeBrokerRequest;
import io.muster.rpc.v1.DescribeFeaturesReply;
import io.muster.rpc.v1.DescribeFeaturesRequest;
import io.muster.rpc.v1.DescribePartitionReply;
import io.muster.rpc.v1.DescribePartitionRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.DescribeResourceReply;
import io.muster.rpc.v1.DescribeResourceRequest;
import io.muster.rpc.v1.ExplainBrokerReply;
import io.muster.rpc.v1.ExplainBrokerRequest;
import io.muster.rpc.v1.ExplainPartitionReply;
import io.muster.rpc.v1.ExplainPartitionRequest;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListOperationsReply;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.ListPartitionsReply;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.ListResourcesReply;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ListRevocationsReply;
import io.muster.rpc.v1.ListRevocationsRequest;
import io.muster.rpc.v1.ListSettingsReply;
import io.muster.rpc.v1.ListSettingsRequest;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayHistoryRequest;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What operators read: from the committed image, or, for a strict read, once it is proved that this voter still leads. Thread-safe.
 */
final class AdminReads {
    private final ControllerRuntime controller;
    private final LongSupplier nanoClock;
    private final OtherNodes others;
    private final HistoryHandler history;
    private final RunningVoters runningVoters;
    private final SerialExecutor slowAnswers = new SerialExecutor("muster-forecast", "forecasts");
    /** Apart, so that readers cannot keep an operator from changing the voters. */
    private final SerialExecutor slowChanges = new SerialExecutor("muster-slow-change", "changes of the quorum");

    private final SlowReaders slowReaders = new SlowReaders(RpcLimits.SLOW_READERS_MAX);
    private final Replies replies;

    AdminReads(ControllerRuntime controller, LongSupplier nanoClock, OtherNodes others, Replies replies) {
        this.controller = controller;
        this.nanoClock = nanoClock;
        this.others = others;
        this.history = new HistoryHandler(controller.log());
        this.runningVoters = new RunningVoters(controller);
        this.replies = replies;
    }

    void describeQuorum(DescribeQuorumRequest request, StreamObserver<DescribeQuorumReply> reply) {
        read(
                request.getStrict(),
                reply,
                image -> View.quorum(image, controller.log().replication()).toBuilder()
                        .addAllDifferences(others.differences())
                        .build());
    }

    void describeFeatures(DescribeFeaturesRequest request, StreamObserver<DescribeFeaturesReply> reply) {
        answerSlowly(
                request.getStrict(),
                reply,
                image -> FeaturesView.of(
                        image, software(), broker -> controller.liveness().view(broker, nanoClock.getAsLong())));
    }

    /** Goes on with the newest image where it may block for a while, in the caller's context. */
    void slowly(boolean strict, StreamObserver<?> reply, Consumer<MetadataImage> use) {
        inTurn(slowChanges, strict, reply, use);
    }

    private void inTurn(SerialExecutor queue, boolean strict, StreamObserver<?> reply, Consumer<MetadataImage> use) {
        withImage(
                strict,
                reply,
                image -> queue.enqueue(Context.current().wrap(() -> {
                    try {
                        use.accept(image);
                    } catch (RuntimeException | Error e) {
                        replies.refuse(reply, e);
                    }
                })));
    }

    /** Asks the voters which levels they can read. Blocks. */
    ClusterSoftware software() {
        return new ClusterSoftware(voters(), others.voters());
    }

    void listRevocations(ListRevocationsRequest request, StreamObserver<ListRevocationsReply> reply) {
        read(
                request.getStrict(),
                reply,
                image -> ListRevocationsReply.newBuilder()
                        .addAllRevocations(image.revocations().all())
                        .setOffset(image.nextOffset())
                        .build());
    }

    void listBrokers(ListBrokersRequest request, StreamObserver<ListBrokersReply> reply) {
        read(request.getStrict(), reply, image -> {
            ListBrokersReply.Builder list = ListBrokersReply.newBuilder()
                    .setOffset(image.nextOffset())
                    .setFencingHold(controller.liveness().failures().hold());
            Set<Integer> voters = voters();
            image.brokers().forEach(broker -> list.addBrokers(info(image, broker, voters)));
            return list.build();
        });
    }

    void describeBroker(DescribeBrokerRequest request, StreamObserver<DescribeBrokerReply> reply) {
        read(request.getStrict(), reply, image -> {
            checkSize("Broker " + request.getId(), image.work(request.getId()).replicas());
            Broker broker = KnownBrokers.named(image, request.getId());
            return DescribeBrokerReply.newBuilder()
                    .setBroker(info(image, broker, voters()))
                    .addAllPartitions(View.partitionsOf(image, broker.id()))
                    .build();
        });
    }

    void listResources(ListResourcesRequest request, StreamObserver<ListResourcesReply> reply) {
        read(request.getStrict(), reply, image -> {
            ListResourcesReply.Builder list = ListResourcesReply.newBuilder().setOffset(image.nextOffset());

            Iterable<Resource> wanted = request.getName().isEmpty()
                    ? image.resources()
                    : image.resource(request.getName()).stream().toList();
            wanted.forEach(resource -> list.addResources(View.resource(image, resource)));
            return list.build();
        });
    }

    void describeResource(DescribeResourceRequest request, StreamObserver<DescribeResourceReply> reply) {
        read(request.getStrict(), reply, image -> {
            Resource resource = ResourceChecks.resource(image, request.getName());
            checkSize("Resource " + resource.name(), resource.partitions());
            DescribeResourceReply.Builder described =
                    DescribeResourceReply.newBuilder().setResource(View.resource(image, resource));
            for (int p = 0; p < resource.partitions(); p++) {
                described.addPartitions(View.partition(image, image.partitionAt(resource.slotOf(p))));
            }
            return described.build();
        });
    }

    void listPartitions(ListPartitionsRequest request, StreamObserver<ListPartitionsReply> reply) {
        CompletableFuture<PartitionListing> begun = new CompletableFuture<>();
        if (reply instanceof ServerCallStreamObserver<ListPartitionsReply> call) {
            call.setOnReadyHandler(() -> begun.thenAccept(PartitionListing::run));
            call.setOnCancelHandler(() -> begun.thenAccept(PartitionListing::run));
        }
        withImage(request.getStrict(), reply, image -> {
            if (!request.getResource().isEmpty()) {
                ResourceChecks.resource(image, request.getResource());
            }
            PartitionListing listing = new PartitionListing(image, request, reply, slowReaders);
            begun.complete(listing);
            listing.run();
        });
    }

    void describePartition(DescribePartitionRequest request, StreamObserver<DescribePartitionReply> reply) {
        ReadHistoryRequest last = ReadHistoryRequest.newBuilder()
                .setResource(request.getResource())
                .setPartition(request.getPartition())
                .setLimit(request.getChanges())
                .build();
        reading(request.getStrict(), reply, last, image -> {
            Resource resource = ResourceChecks.resource(image, request.getResource());
            View.checkPartition(resource, request.getPartition());
            PartitionState state = image.partitionAt(resource.slotOf(request.getPartition()));
            DescribePartitionReply.Builder described = DescribePartitionReply.newBuilder()
                    .setPartition(View.partition(image, state))
                    .addAllPreparing(controller.preparing(image, state))
                    .addAllPositions(controller.positions(image, state))
                    .setOwnership(resource.ownership())
                    .setStateKind(resource.stateKind())
                    .setOffset(image.nextOffset());
            image.broker(state.leader()).ifPresent(leader -> described.setLeader(info(image, leader, voters())));
            if (request.getChanges() > 0) {
                history.addChanges(last, image, described);
            }
            replies.answer(reply, described.build());
        });
    }

    void readHistory(ReadHistoryRequest request, StreamObserver<ReadHistoryReply> reply) {
        reading(request.getStrict(), reply, request, image -> history.send(request, image, reply));
    }

    /** Reads the disk, which may take a while, on the history's own thread. */
    private void reading(
            boolean strict, StreamObserver<?> reply, ReadHistoryRequest request, Consumer<MetadataImage> read) {
        withImage(strict, reply, image -> {
            HistoryHandler.check(request);
            enqueue(reply, () -> read.accept(image));
        });
    }

    private void enqueue(StreamObserver<?> reply, Runnable reading) {
        history.enqueue(() -> {
            try {
                if (!Replies.isCancelled(reply)) {
                    reading.run();
                }
            } catch (RuntimeException e) {
                replies.refuse(reply, e);
            }
        });
    }

    void replayHistory(ReplayHistoryRequest request, StreamObserver<ReplayHistoryReply> reply) {
        BooleanSupplier isLate = isLate(reply);
        withImage(request.getStrict(), reply, image -> {
            Hindsight replay =
                    new Hindsight(request, image, controller.settings().node(), isLate);
            enqueue(reply, () -> {
                controller.log().readHistory(replay);
                replies.answer(reply, replay.end(clockMs(replay.newest())));
            });
        });
    }

    /** True when the caller of this request, which has just come, waits no longer. */
    private BooleanSupplier isLate(StreamObserver<?> reply) {
        long lateNs = nanoClock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(Replies.timeoutMs());
        return () -> Replies.isCancelled(reply) || nanoClock.getAsLong() - lateNs > 0;
    }

    void listOperations(ListOperationsRequest request, StreamObserver<ListOperationsReply> reply) {
        read(request.getStrict(), reply, image -> {
            long clockMs = clockMs(image);
            ListOperationsReply.Builder list = ListOperationsReply.newBuilder().setOffset(image.nextOffset());
            for (OperationRecord operation : image.operations().all()) {
                if (!request.hasId() || request.getId() == operation.getOperationId()) {
                    list.addOperations(controller.describe(image, operation, clockMs));
                }
            }
            if (request.hasId() && list.getOperationsCount() == 0) {
                throw new MusterException(
                        ErrorCode.NOT_FOUND,
                        "There is no operation " + request.getId()
                                + "; 'muster operations list' shows all that are known.");
            }
            return list.build();
        });
    }

    void listSettings(ListSettingsRequest request, StreamObserver<ListSettingsReply> reply) {
        read(
                request.getStrict(),
                reply,
                image -> SettingsView.of(image, controller.settings().node(), request));
    }

    /** The image shows the cluster's clock as of its last batch. */
    static long clockMs(MetadataImage image) {
        return image.clockMs() + Math.max(0, System.currentTimeMillis() - image.timestampMs());
    }

    void forecast(ForecastRequest request, StreamObserver<ForecastReply> reply) {
        BooleanSupplier isLate = isLate(reply);
        withImage(
                request.getStrict(),
                reply,
                before -> withVoters(
                        Forecast.nodesTakenAway(request, before),
                        reply,
                        voters -> answerSlowly(
                                false,
                                reply,
                                image -> Forecast.of(
                                        image,
                                        voters,
                                        clockMs(image),
                                        controller.settings().node(),
                                        request,
                                        isLate))));
    }

    void describeBalance(DescribeBalanceRequest request, StreamObserver<DescribeBalanceReply> reply) {
        DutySettings duties = controller.settings().duties();
        answerSlowly(request.getStrict(), reply, image -> {
            long clockMs = clockMs(image);
            Set<FailingReplica> failing = controller.failingReplicas();
            int changes = duties.balance()
                    .withFailing(failing)
                    .decide(image, clockMs)
                    .reply()
                    .apply(image.nextOffset());
            return DescribeBalanceReply.newBuilder()
                    .setPausedMs(Math.max(0, image.balancePausedUntilMs() - clockMs))
                    .setMoving(image.sets().unsettledCount())
                    .addAllWaiting(BlockedPartitions.describe(image, failing))
                    .setMovesAtOnce(duties.movesInFlightMax())
                    .setNotPreferred(image.sets().notPreferredCount())
                    .setNotReady(image.sets().notReadyCount())
                    .setNextChanges(changes)
                    .setOffset(image.nextOffset())
                    .build();
        });
    }

    /** Makes an answer that looks at every partition, in its turn. */
    private <R> void answerSlowly(boolean strict, StreamObserver<R> reply, Function<MetadataImage, R> read) {
        inTurn(slowAnswers, strict, reply, image -> {
            if (!Replies.isCancelled(reply)) {
                replies.answer(reply, read.apply(image));
            }
        });
    }

    void explainPartition(ExplainPartitionRequest request, StreamObserver<ExplainPartitionReply> reply) {
        read(request.getStrict(), reply, image -> {
            Resource resource = ResourceChecks.resource(image, request.getResource());
            View.checkPartition(resource, request.getPartition());
            PartitionState state = image.partitionAt(resource.slotOf(request.getPartition()));
            PartitionExplanation explanation = new PartitionExplanation(
                    image,
                    state,
                    clockMs(image),
                    controller.settings().duties().movesInFlightMax(),
                    controller.failingReplicas());
            ExplainPartitionReply.Builder explained = explanation.reply().setPartition(View.partition(image, state));
            if (request.hasBroker()) {
                KnownBrokers.named(image, request.getBroker());
            }
            for (Broker broker : image.brokers()) {
                if (!request.hasBroker() || request.getBroker() == broker.id()) {
                    explained.addBrokers(explanation.answer(broker.id()));
                }
            }
            return explained.build();
        });
    }

    void explainBroker(ExplainBrokerRequest request, StreamObserver<ExplainBrokerReply> reply) {
        read(request.getStrict(), reply, image -> {
            Broker broker = KnownBrokers.named(image, request.getId());
            return ExplainBrokerReply.newBuilder()
                    .setBroker(info(image, broker, voters()))
                    .addAllReasons(BrokerExplanation.reasons(image, broker, clockMs(image)))
                    .setOffset(image.nextOffset())
                    .build();
        });
    }

    void canStop(CanStopRequest request, StreamObserver<CanStopReply> reply) {
        List<Integer> nodes = request.getBrokersList();
        withImage(request.getStrict(), reply, unused -> {
            if (nodes.isEmpty()) {
                throw new MusterException(ErrorCode.INVALID_ARGUMENT, "The request names no broker.");
            }
            withVoters(
                    nodes,
                    reply,
                    voters -> read(false, reply, image -> {
                        StopCheck check = new StopCheck(image, voters, nodes);
                        return CanStopReply.newBuilder()
                                .setCanStop(check.count() == 0)
                                .addAllReasons(check.reasons())
                                .setReasonCount(check.count())
                                .setOffset(image.nextOffset())
                                .build();
                    }));
        });
    }

    /** Continues in the caller's context once it is known whether the quorum can do without {@code nodes}. */
    void withVoters(Collection<Integer> nodes, StreamObserver<?> reply, Consumer<Voters> use) {
        Context caller = Context.current();
        var unused = runningVoters
                .before(nodes)
                .whenComplete((voters, error) -> caller.run(() -> {
                    if (error == null) {
                        useImage(reply, image -> use.accept(voters));
                    } else {
                        replies.refuse(reply, error);
                    }
                }));
    }

    private static void checkSize(String what, int partitions) {
        if (partitions > RpcLimits.DESCRIBED_PARTITIONS_MAX) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    what + " has " + partitions + " partitions, too many for one answer (the limit is "
                            + RpcLimits.DESCRIBED_PARTITIONS_MAX + "); use 'muster partitions list', which streams.");
        }
    }

    private BrokerInfo info(MetadataImage image, Broker broker, Set<Integer> voters) {
        return View.broker(image, broker, controller.liveness().view(broker.id(), nanoClock.getAsLong()), voters);
    }

    Set<Integer> voters() {
        return controller.log().replication().voters().stream()
                .map(ReplicationStatus.VoterStatus::nodeId)
                .collect(Collectors.toSet());
    }

    private MetadataImage controllersImage() {
        if (!controller.isActive()) {
            throw new MusterException(
                    ErrorCode.NOT_CONTROLLER, "This node does not lead the quorum; ask the controller.");
        }
        return controller.image();
    }

    <R> void read(boolean strict, StreamObserver<R> reply, Function<MetadataImage, R> read) {
        withImage(strict, reply, image -> {
            R value = read.apply(image);
            if (value instanceof MessageLite message && message.getSerializedSize() > RpcLimits.ANSWER_BYTES_MAX) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        "The answer has " + message.getSerializedSize()
                                + " bytes, too many for one message (the limit is "
                                + RpcLimits.ANSWER_BYTES_MAX
                                + "); ask for one resource or broker, or use 'muster partitions list', which streams.");
            }
            replies.answer(reply, value);
        });
    }

    /** A strict read waits for proof that this voter still leads; the image is looked at after that. */
    void withImage(boolean strict, StreamObserver<?> reply, Consumer<MetadataImage> use) {
        if (!strict) {
            useImage(reply, use);
            return;
        }
        CompletableFuture<@Nullable Void> confirmed =
                controller.confirm().toCompletableFuture().copy().orTimeout(Replies.timeoutMs(), TimeUnit.MILLISECONDS);
        confirmed.whenCompleteAsync((nothing, error) -> {
            if (error == null) {
                useImage(reply, use);
            } else {
                replies.refuse(reply, error);
            }
        });
    }

    private void useImage(StreamObserver<?> reply, Consumer<MetadataImage> use) {
        try {
            use.accept(controllersImage());
        } catch (RuntimeException e) {
            replies.refuse(reply, e);
        }
    }
}
