package io.muster.controller.rpc.admin;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.muster.controller.observed.Observation;
import io.muster.controller.rpc.ErrorMapper;
import io.muster.controller.rpc.Replies;
import io.muster.controller.rpc.RpcLimits;
import io.muster.controller.rpc.View;
import io.muster.error.ErrorCode;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ListPartitionsReply;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionStatus;
import java.util.Iterator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A listing of partitions, sent piece by piece as fast as its reader takes it, all from one image. */
final class PartitionListing {
    private final Observation observation;
    private final MetadataImage image;
    private final ListPartitionsRequest request;
    private final StreamObserver<ListPartitionsReply> reply;
    private final SlowReaders slowReaders;
    private final Iterator<Resource> resources;
    private @Nullable Resource resource;
    private int partition;
    private long matches;
    private boolean sentAny;
    private boolean done;

    /** @param slowReaders where it waits while its reader can take no more */
    PartitionListing(
            Observation observation,
            ListPartitionsRequest request,
            StreamObserver<ListPartitionsReply> reply,
            SlowReaders slowReaders) {
        this.observation = observation;
        this.image = observation.image();
        this.request = request;
        this.reply = reply;
        this.slowReaders = slowReaders;
        this.resources = image.resources().iterator();
    }

    /** Goes on until the reader can take no more or is gone, or all is sent. */
    void run() {
        Optional<PartitionListing> slowest;
        synchronized (this) {
            send();
            if (done || Replies.isCancelled(reply)) {
                slowReaders.remove(this);
                return;
            }
            slowest = slowReaders.add(this);
        }
        slowest.ifPresent(PartitionListing::giveUp);
    }

    private void send() {
        while (!done && isReady()) {
            ListPartitionsReply.Builder piece = ListPartitionsReply.newBuilder().setOffset(image.nextOffset());
            @Nullable PartitionState next = null;
            while (piece.getPartitionsCount() < RpcLimits.PARTITIONS_PER_PIECE && (next = next()) != null) {
                piece.addPartitions(show(next));
            }
            if (piece.getPartitionsCount() > 0 || !sentAny) {
                reply.onNext(piece.build());
                sentAny = true;
            }
            if (next == null) {
                done = true;
                reply.onCompleted();
            }
        }
    }

    private PartitionInfo show(PartitionState state) {
        PartitionInfo info = View.partition(observation, state);
        return request.getWithEndpoints()
                ? image.broker(state.leader())
                        .map(leader -> info.toBuilder()
                                .putAllLeaderEndpoints(leader.endpoints())
                                .build())
                        .orElse(info)
                : info;
    }

    private boolean isReady() {
        return !(reply instanceof ServerCallStreamObserver<ListPartitionsReply> call)
                || (call.isReady() && !call.isCancelled());
    }

    private synchronized void giveUp() {
        if (!done && !Replies.isCancelled(reply)) {
            done = true;
            reply.onError(ErrorMapper.toStatus(
                    ErrorCode.OVERLOADED,
                    "Too many listings are blocked by slow readers, and this one was idle longest. Read faster, or use a "
                            + "filter."));
        }
    }

    private @Nullable PartitionState next() {
        long skip = Integer.toUnsignedLong(request.getSkip());
        while (request.getLimit() <= 0 || matches < skip + request.getLimit()) {
            Resource current = resource;
            if (current == null || partition >= current.partitions()) {
                if (!resources.hasNext()) {
                    return null;
                }
                resource = resources.next();
                boolean wanted =
                        request.getResource().isEmpty() || request.getResource().equals(resource.name());
                partition = wanted ? 0 : resource.partitions();
                continue;
            }
            PartitionState state = image.partitionAt(current.slotOf(partition++));
            if (isWanted(state) && matches++ >= skip) {
                return state;
            }
        }
        return null;
    }

    private boolean isWanted(PartitionState state) {
        return (!request.hasBroker() || state.hasReplica(request.getBroker()))
                && (!request.getLeaderless() || state.leader() == PartitionState.NONE)
                && (!request.getParked() || image.isParked(state.slot()))
                && (!request.getUnderReplicated() || observation.isUnderReplicated(state))
                && (!request.getUnserved() || observation.service(state) == PartitionStatus.Service.UNSERVED)
                && (!request.getFailing() || observation.sets().hasFault(state.slot()));
    }
}
