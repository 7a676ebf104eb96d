package io.muster.controller.rpc.admin;

import io.grpc.stub.StreamObserver;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.forecast.Hindsight;
import io.muster.controller.observed.Observation;
import io.muster.controller.rpc.Replies;
import io.muster.controller.rpc.View;
import io.muster.controller.rpc.history.HistoryHandler;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.DescribePartitionReply;
import io.muster.rpc.v1.DescribePartitionRequest;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayHistoryRequest;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Answers queries that replay the log from disk. Thread-safe. */
final class HistoryQueries {
    private final ControllerRuntime controller;
    private final AdminReads reads;
    private final Replies replies;
    private final StatusSummary summary;
    private final HistoryHandler history;

    HistoryQueries(ControllerRuntime controller, AdminReads reads, Replies replies, StatusSummary summary) {
        this.summary = summary;
        this.controller = controller;
        this.reads = reads;
        this.replies = replies;
        this.history = new HistoryHandler(controller.log());
    }

    void describePartition(DescribePartitionRequest request, StreamObserver<DescribePartitionReply> reply) {
        ReadHistoryRequest last = ReadHistoryRequest.newBuilder()
                .setResource(request.getResource())
                .setPartition(request.getPartition())
                .setLimit(request.getChanges())
                .build();
        reading(request.getStrict(), reply, last, image -> {
            Resource resource = KnownResources.resource(image, request.getResource());
            PartitionState state = KnownResources.partition(image, resource, request.getPartition());
            Observation observation = controller.observe(image);
            DescribePartitionReply.Builder described = DescribePartitionReply.newBuilder()
                    .setPartition(View.partition(observation, state))
                    .addAllPreparing(observation.preparing(state))
                    .addAllPositions(controller.positions(image, state))
                    .setOwnership(resource.ownership())
                    .setStateKind(resource.stateKind())
                    .setOffset(image.nextOffset());
            image.broker(state.leader())
                    .ifPresent(leader -> described.setLeader(reads.info(image, leader, reads.voters())));
            if (request.getChanges() > 0) {
                history.addChanges(last, image, described);
            }
            replies.answer(reply, described.build());
        });
    }

    void readHistory(ReadHistoryRequest request, StreamObserver<ReadHistoryReply> reply) {
        reading(
                request.getStrict(),
                reply,
                request,
                image -> history.send(request, image, () -> summary.recentHistory(request, image), reply));
    }

    void replayHistory(ReplayHistoryRequest request, StreamObserver<ReplayHistoryReply> reply) {
        BooleanSupplier isLate = reads.isLate(reply);
        reads.withImage(request.getStrict(), reply, image -> {
            Hindsight replay =
                    new Hindsight(request, image, controller.settings().node(), isLate);
            enqueue(reply, () -> {
                long firstOffset = history.replaySince(request.getSinceMs(), replay);
                ReplayHistoryReply result =
                        replay.end(reads.context(replay.newest()).clockMs());
                replies.answer(
                        reply, result.toBuilder().setFirstOffset(firstOffset).build());
            });
        });
    }

    /** Reads the disk, which may take a while, on the history's own thread. */
    private void reading(
            boolean strict, StreamObserver<?> reply, ReadHistoryRequest request, Consumer<MetadataImage> read) {
        reads.withImage(strict, reply, image -> {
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
}
