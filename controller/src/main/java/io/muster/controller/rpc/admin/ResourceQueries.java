package io.muster.controller.rpc.admin;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.explain.PartitionExplanation;
import io.muster.controller.observed.Observation;
import io.muster.controller.rpc.RpcLimits;
import io.muster.controller.rpc.View;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.DescribeResourceReply;
import io.muster.rpc.v1.DescribeResourceRequest;
import io.muster.rpc.v1.ExplainPartitionReply;
import io.muster.rpc.v1.ExplainPartitionRequest;
import io.muster.rpc.v1.ListCheckpointsReply;
import io.muster.rpc.v1.ListCheckpointsRequest;
import io.muster.rpc.v1.ListPartitionsReply;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.ListResourcesReply;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.util.Iterator;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.StreamSupport;

/** Answers queries about resources and partitions. Thread-safe. */
final class ResourceQueries {
    private final ControllerRuntime controller;
    private final AdminReads reads;
    private final StatusSummary summary;
    private final SlowReaders slowReaders = new SlowReaders(RpcLimits.SLOW_READERS_MAX);

    ResourceQueries(ControllerRuntime controller, AdminReads reads, StatusSummary summary) {
        this.summary = summary;
        this.controller = controller;
        this.reads = reads;
    }

    void listResources(ListResourcesRequest request, StreamObserver<ListResourcesReply> reply) {
        reads.read(request.getStrict(), reply, image -> {
            ListResourcesReply.Builder list = ListResourcesReply.newBuilder().setOffset(image.nextOffset());

            Observation observation = controller.observe(image);
            Iterable<Resource> wanted = request.getName().isEmpty()
                    ? image.resources()
                    : image.resource(request.getName()).stream().toList();
            String part = request.getNameContains().toLowerCase(Locale.ROOT);
            Iterator<Resource> matching = StreamSupport.stream(wanted.spliterator(), false)
                    .filter(resource -> resource.name().toLowerCase(Locale.ROOT).contains(part))
                    .filter(resource -> resource.name().compareTo(request.getAfter()) > 0)
                    .skip(Integer.toUnsignedLong(request.getSkip()))
                    .limit(request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE)
                    .iterator();
            long bytes = 0;
            while (matching.hasNext()) {
                ResourceInfo info = View.resource(observation, matching.next());
                list.addResources(info);
                bytes += info.getSerializedSize();
                if (request.hasAfter() && bytes >= RpcLimits.RESOURCE_PAGE_BYTES && matching.hasNext()) {
                    return list.setNextAfter(info.getName()).build();
                }
                if (bytes > RpcLimits.ANSWER_BYTES_MAX) {
                    throw new MusterException(
                            ErrorCode.FAILED_PRECONDITION,
                            "The resources are too many for one message (the limit is " + RpcLimits.ANSWER_BYTES_MAX
                                    + " bytes); request fewer, or use a newer client, which reads them in pages.");
                }
            }
            return list.build();
        });
    }

    void describeResource(DescribeResourceRequest request, StreamObserver<DescribeResourceReply> reply) {
        reads.read(request.getStrict(), reply, image -> {
            Resource resource = KnownResources.resource(image, request.getName());
            AdminReads.checkSize("Resource " + resource.name(), resource.partitions());
            Observation observation = controller.observe(image);
            DescribeResourceReply.Builder described =
                    DescribeResourceReply.newBuilder().setResource(View.resource(observation, resource));
            for (int p = 0; p < resource.partitions(); p++) {
                described.addPartitions(View.partition(observation, image.partitionAt(resource.slotOf(p))));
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
        reads.withImage(request.getStrict(), reply, image -> {
            if (!request.getResource().isEmpty()) {
                KnownResources.resource(image, request.getResource());
            }
            PartitionListing listing = new PartitionListing(controller.observe(image), request, reply, slowReaders);
            begun.complete(listing);
            listing.run();
        });
    }

    void listCheckpoints(ListCheckpointsRequest request, StreamObserver<ListCheckpointsReply> reply) {
        reads.read(
                request.getStrict(),
                reply,
                image -> CheckpointListing.page(image, request)
                        .setStale(!request.getStrict()
                                && controller.confirmationAgeMs().isEmpty())
                        .build());
    }

    void explainPartition(ExplainPartitionRequest request, StreamObserver<ExplainPartitionReply> reply) {
        reads.read(request.getStrict(), reply, image -> {
            PartitionState state = KnownResources.partition(image, request.getResource(), request.getPartition());
            Observation observation = controller.observe(image);
            PartitionExplanation explanation = new PartitionExplanation(image, state, controller.context(observation));
            ExplainPartitionReply.Builder explained = explanation
                    .reply()
                    .setOldestActionMs(observation.oldestActionMs(state))
                    .setPartition(View.partition(observation, state));
            if (state.leader() != PartitionState.NONE) {
                summary.recentGrant(state).ifPresent(explained::setGrant);
            }
            if (observation.jobs().isJob(state)) {
                explained.setJob(observation.jobs().describe(state));
            }
            if (image.checkpoints().at(state.slot()).isPresent()) {
                explained.setCheckpoint(CheckpointListing.info(image, state.resource(), state.partition(), false));
            }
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
}
