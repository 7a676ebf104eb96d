package io.muster.controller.rpc.admin;

import io.grpc.stub.StreamObserver;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.observed.ObservedJobs;
import io.muster.controller.rpc.Replies;
import io.muster.controller.rpc.RpcLimits;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.JobInfo;
import io.muster.rpc.v1.JobOrder;
import io.muster.rpc.v1.ListJobsReply;
import io.muster.rpc.v1.ListJobsRequest;
import io.muster.rpc.v1.RunJobRequest;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Lists periodic jobs, and passes an operator's request for a run on to their owners. Thread-safe. */
record JobHandler(ControllerRuntime controller, AdminReads reads, AdminChanges changes) {
    void list(ListJobsRequest request, StreamObserver<ListJobsReply> reply) {
        reads.read(request.getStrict(), reply, image -> page(image, request));
    }

    private ListJobsReply page(MetadataImage image, ListJobsRequest request) {
        ObservedJobs jobs = reads.observe(image).jobs();
        ListJobsReply.Builder page = ListJobsReply.newBuilder().setOffset(image.nextOffset());
        Iterable<Resource> resources = request.getResource().isEmpty()
                ? image.resources()
                : List.of(KnownResources.resource(image, request.getResource()));
        long skip = Integer.toUnsignedLong(request.getSkip());
        String part = request.getNameContains().toLowerCase(Locale.ROOT);
        long bytes = 0;
        for (Resource resource : resources) {
            int order = resource.name().compareTo(request.getAfter().getResource());
            if (order < 0 || !resource.name().toLowerCase(Locale.ROOT).contains(part)) {
                continue;
            }
            Iterator<PartitionState> matches = jobs.of(
                            resource, order > 0 ? -1 : request.getAfter().getPartition())
                    .filter(state -> !request.hasPartition() || state.partition() == request.getPartition())
                    .filter(state -> !request.getFailing() || jobs.isFailing(state))
                    .iterator();
            while (matches.hasNext()) {
                PartitionState state = matches.next();
                if (bytes >= RpcLimits.RESOURCE_PAGE_BYTES
                        || (request.getLimit() > 0 && page.getJobsCount() == request.getLimit())) {
                    return page.setHasMore(true).build();
                }
                if (skip-- <= 0) {
                    JobInfo info = jobs.describe(state);
                    page.addJobs(info);
                    bytes += info.getSerializedSize();
                }
            }
        }
        return page.build();
    }

    void run(RunJobRequest request, StreamObserver<ChangeReply> reply) {
        // Without an id, nothing would be written, and the order would have no offset.
        ChangeOptions options = request.getOptions().getRequestId().isEmpty()
                ? request.getOptions().toBuilder()
                        .setRequestId(UUID.randomUUID().toString())
                        .build()
                : request.getOptions();
        MetadataImage image = controller.image();
        RunJob command = RunJob.of(request, image, reads.observe(image).jobs());
        long timeoutMs = Replies.timeoutMs() * 3 / 4; // before the call's own, whose message blames the quorum
        changes.change(
                new AdminChange<>(command, options, ChangeReply.class),
                answer -> options.getDryRun()
                        ? CompletableFuture.completedFuture(answer)
                        : send(request, answer, timeoutMs),
                reply);
    }

    /** A retry sends the order again. Owners know it by its offset, and those that were granted later are not meant. */
    private CompletionStage<ChangeReply> send(RunJobRequest request, ChangeReply answer, long timeoutMs) {
        MetadataImage image = controller.image();
        Resource resource = image.resource(request.getResource())
                .filter(found -> found.id() < answer.getOffset() && !found.isShrinking())
                .orElse(null);
        if (resource == null) {
            return CompletableFuture.completedFuture(answer);
        }
        JobOrder.Builder order =
                JobOrder.newBuilder().setOffset(answer.getOffset()).setResourceId(resource.id());
        if (request.hasPartition()) {
            order.setPartition(request.getPartition());
        }
        Set<Integer> owners = RunJob.partitions(request, image)
                .filter(state -> state.leader() != PartitionState.NONE && state.leaderEpoch() < answer.getOffset())
                .map(PartitionState::leader)
                .collect(Collectors.toSet());
        return controller
                .observed()
                .jobOrders()
                .send(order.build(), owners)
                .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                .handle((done, error) -> {
                    if (error != null) {
                        throw new MusterException(
                                ErrorCode.UNKNOWN_OUTCOME,
                                "An owner of " + resource.name()
                                        + " has not confirmed the request in time, and may still run the job. Check 'muster jobs list'.",
                                error);
                    }
                    return answer;
                });
    }
}
