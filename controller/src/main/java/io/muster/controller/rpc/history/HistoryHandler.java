package io.muster.controller.rpc.history;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.MetadataQuota;
import io.muster.controller.rpc.Replies;
import io.muster.controller.rpc.RpcLimits;
import io.muster.controller.rpc.SerialExecutor;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.log.HistoryReader;
import io.muster.metadata.log.HistoryStart;
import io.muster.metadata.log.MetadataLog;
import io.muster.rpc.v1.DescribePartitionReply;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Where history is read: one reader at a time, because each holds an image and a stretch of the log, on a thread of its own
 * that ends when nobody asks. A few wait; more are refused. Thread-safe.
 */
public final class HistoryHandler {
    /** A reader that takes nothing for so long is given up, */
    private static final long SLOW_READER_MS = 10_000;
    /** and, while others wait, one that was waited for so long in all: a trickle must not keep them from their turn. */
    private static final long SLOW_READER_TOTAL_MS = 3_000;

    private static final long POLL_NS = 5_000_000;

    /** The description of a partition searches from so many snapshots back. */
    private static final int DESCRIBED_SNAPSHOTS = 3;

    private final MetadataLog log;
    private final SerialExecutor thread = new SerialExecutor("muster-history", "history requests");

    public HistoryHandler(MetadataLog log) {
        this.log = log;
    }

    /**
     * Runs something that reads history, soon, on the desk's thread.
     *
     * @throws MusterException OVERLOADED if too many wait
     */
    public void enqueue(Runnable reading) {
        thread.enqueue(reading);
    }

    /** @throws MusterException INVALID_ARGUMENT with a sentence if the request makes no sense */
    public static void check(ReadHistoryRequest request) {
        require(
                !request.hasPartition() || !request.getResource().isEmpty(),
                "partition is set and resource is not; name the resource too.");
        require(request.getFromOffset() >= 0, "from_offset is " + request.getFromOffset() + "; it must be 0 or more.");
        require(
                request.getLimit() >= 0 && request.getLimit() <= RpcLimits.HISTORY_LIMIT_MAX,
                "limit is " + request.getLimit() + "; it must be 1 to " + RpcLimits.HISTORY_LIMIT_MAX
                        + ", or 0 for all.");
    }

    private static void require(boolean holds, String sentence) {
        if (!holds) {
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, sentence);
        }
    }

    /**
     * Reads and sends; on the desk's thread. The call is completed, unless this throws.
     *
     * @param recent the answer of {@link RecentChanges} to this request; asked only if the request can use it
     */
    public void send(
            ReadHistoryRequest request,
            MetadataImage image,
            Supplier<ReadHistoryReply> recent,
            StreamObserver<ReadHistoryReply> reply) {
        Pace pace = new Pace(reply, thread::hasMore);
        List<HistoryStart> starts = log.historyStarts();
        HistoryRange range = HistoryRange.of(starts, request.getFromOffset(), request.getSinceMs());
        ReadHistoryReply purged = before(starts.get(0), request, recent);
        ReadHistoryReply header =
                purged.toBuilder().clearChanges().setOffset(image.nextOffset()).build();
        var offsets = (request.getLimit() == 0 ? List.of(range.fromOffset()) : range.searchOffsets()).iterator();
        BooleanSupplier isCancelled = () -> Replies.isCancelled(reply);
        HistoryListing listing;
        do { // with a limit, a listing sends nothing before it is finished
            listing = new HistoryListing(request, header, isCancelled, pace::send);
            long fromOffset = offsets.next();
            if (fromOffset == range.firstOffset()) {
                purged.getChangesList().forEach(listing::hold);
            }
            replay(fromOffset, listing);
        } while (listing.matches() < request.getLimit() && offsets.hasNext() && !isCancelled.getAsBoolean());
        if (listing.matches() == 0) {
            refuseUnknown(request, image, range.firstOffset());
        }
        listing.finish();
        pace.complete();
    }

    /**
     * Where the history begins, and its changes before {@code onDisk}. Saves of checkpoints can fill the disk's history within an hour, but
     * displace nothing from memory. Memory has neither the saves nor the effects on a given broker or resource.
     */
    private static ReadHistoryReply before(
            HistoryStart onDisk, ReadHistoryRequest request, Supplier<ReadHistoryReply> memory) {
        boolean needsDisk =
                request.hasBroker() || !request.getResource().isEmpty() || new HistoryFilter(request).acceptsSaves();
        ReadHistoryReply recent = needsDisk ? null : memory.get();
        if (recent == null || recent.getFirstOffset() >= onDisk.offset()) {
            return ReadHistoryReply.newBuilder()
                    .setFirstOffset(onDisk.offset())
                    .setFirstTimestampMs(onDisk.timestampMs())
                    .build();
        }
        return recent.toBuilder()
                .clearChanges()
                .addAllChanges(recent.getChangesList().stream()
                        .filter(change -> change.getOffset() < onDisk.offset())
                        .toList())
                .build();
    }

    /** The last changes of a partition, added to {@code described}; on the desk's thread. */
    public void addChanges(ReadHistoryRequest request, MetadataImage image, DescribePartitionReply.Builder described) {
        long fromOffset = HistoryRange.of(log.historyStarts(), 0, 0).fromNewest(DESCRIBED_SNAPSHOTS);
        HistoryListing listing =
                new HistoryListing(request, ReadHistoryReply.getDefaultInstance(), () -> false, piece -> {
                    described.addAllChanges(piece.getChangesList());
                    return true;
                });
        replay(fromOffset, listing);
        listing.finish();
        described.setFirstOffset(fromOffset);
    }

    /** Replays at least the batches since {@code sinceMs}, and returns the oldest retained offset. */
    public long replaySince(long sinceMs, HistoryReader reader) {
        HistoryRange range = HistoryRange.of(log.historyStarts(), 0, sinceMs);
        replay(range.fromOffset(), reader);
        return range.firstOffset();
    }

    /** Replays the log from the disk, if this voter has the memory for it. */
    private void replay(long fromOffset, HistoryReader reader) {
        MetadataQuota.checkReplay(log.image(), Runtime.getRuntime().maxMemory());
        log.readHistory(fromOffset, reader);
    }

    /** Nothing matched: a name that nobody knows is likely a slip of the pen, and an empty answer would hide it. */
    private static void refuseUnknown(ReadHistoryRequest request, MetadataImage image, long firstOffset) {
        String reach = ", and the log, which is kept from offset " + firstOffset + " on, knows none; ";
        if (request.hasBroker() && image.broker(request.getBroker()).isEmpty()) {
            throw new MusterException(
                    ErrorCode.NOT_FOUND,
                    "There is no broker " + request.getBroker() + reach + "'muster brokers list' shows all.");
        }
        if (!request.getResource().isEmpty()) {
            Resource resource = image.resource(request.getResource())
                    .orElseThrow(() -> new MusterException(
                            ErrorCode.NOT_FOUND,
                            "There is no resource '" + request.getResource() + "'" + reach
                                    + "'muster resources list' shows all."));
            if (request.hasPartition()) {
                KnownResources.partition(image, resource, request.getPartition());
            }
        }
    }

    /** Waits for a reader that is slower than the disk, but not for ever. */
    private static final class Pace {
        private final StreamObserver<ReadHistoryReply> reply;
        private final BooleanSupplier othersWait;
        private long waitedNs;

        Pace(StreamObserver<ReadHistoryReply> reply, BooleanSupplier othersWait) {
            this.reply = reply;
            this.othersWait = othersWait;
        }

        boolean send(ReadHistoryReply piece) {
            if (reply instanceof ServerCallStreamObserver<ReadHistoryReply> call && !awaitReady(call)) {
                return false;
            }
            reply.onNext(piece);
            return true;
        }

        private boolean awaitReady(ServerCallStreamObserver<ReadHistoryReply> call) {
            long begunNs = System.nanoTime();
            long waitedBeforeNs = waitedNs;
            while (!call.isReady() && !call.isCancelled()) {
                long nowNs = System.nanoTime() - begunNs;
                waitedNs = waitedBeforeNs + nowNs;
                if (nowNs > TimeUnit.MILLISECONDS.toNanos(SLOW_READER_MS)
                        || (waitedNs > TimeUnit.MILLISECONDS.toNanos(SLOW_READER_TOTAL_MS)
                                && othersWait.getAsBoolean())) {
                    throw new MusterException(
                            ErrorCode.TIMED_OUT,
                            "The history reader blocked for " + TimeUnit.NANOSECONDS.toMillis(waitedNs)
                                    + " ms while other requests waited, so it was disconnected. Use a filter, or read faster.");
                }
                LockSupport.parkNanos(POLL_NS);
            }
            return !call.isCancelled();
        }

        void complete() {
            if (!Replies.isCancelled(reply)) {
                reply.onCompleted();
            }
        }
    }
}
