package io.muster.quorum.engine;

import io.muster.error.MusterException;
import io.muster.log.v1.LogEntry;
import io.muster.logging.SafeLogger;
import io.muster.metadata.log.AppendOutcome;
import io.muster.metadata.record.LogCodec;
import io.muster.quorum.leadership.CreationSeries;
import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Passes entries to Ratis in order of arrival, on a separate thread, because Ratis may block the caller during an
 * election or while its queue is full. It does not wait for the outcome, so many entries are in flight at once and
 * share fsyncs and messages. Thread-safe.
 */
final class Appender implements Runnable {
    /**
     * The largest number of entries that wait for this thread; more are refused. Ratis itself queues the same number
     * again.
     */
    static final int MAX_WAITING = 4096;

    private static final SafeLogger LOG = SafeLogger.of(Appender.class);

    private final ArrayBlockingQueue<Waiting> queue = new ArrayBlockingQueue<>(MAX_WAITING);
    private final ClientId clientId = ClientId.randomId();
    private final RaftPeerId self;
    private final RaftGroupId groupId;
    private final RaftClientAsynchronousProtocol division;
    private final DivisionInfo info;
    private final RaftLog log;
    private final CreationSeries series;
    private final BooleanSupplier hasFiles;
    private long lastCallId;
    private volatile boolean stopped;

    private record Waiting(EntryMessage message, CompletableFuture<AppendOutcome> outcome) {}

    /**
     * @param division accepts requests on the calling thread, in order; this saves a thread switch compared with the
     * server's own API
     * @param hasFiles asked before each entry: if it began a segment, Ratis would close the division on a missing file
     */
    Appender(RaftServer.Division division, CreationSeries series, BooleanSupplier hasFiles) {
        this.hasFiles = hasFiles;
        this.self = division.getMemberId().getPeerId();
        this.groupId = division.getMemberId().getGroupId();
        this.division = (RaftClientAsynchronousProtocol) division;
        this.info = division.getInfo();
        this.log = division.getRaftLog();
        this.series = series;
    }

    CompletionStage<AppendOutcome> append(LogEntry entry) {
        EntryMessage message;
        try {
            message = new EntryMessage(entry);
        } catch (MusterException e) {
            LOG.error("Rejected a log entry: {}", e.getMessage());
            return CompletableFuture.completedStage(AppendOutcome.REFUSED);
        }
        if (entry.getFormatLevel() < LogCodec.FIRST_LEVEL || entry.getFormatLevel() > LogCodec.NEWEST_LEVEL) {
            LOG.error("Rejected a log entry of format level {}", entry.getFormatLevel());
            return CompletableFuture.completedStage(AppendOutcome.REFUSED);
        }
        return append(message);
    }

    CompletionStage<AppendOutcome> append(EntryMessage message) {
        var waiting = new Waiting(message, new CompletableFuture<>());
        if (stopped || !queue.offer(waiting)) {
            return CompletableFuture.completedStage(AppendOutcome.REFUSED);
        }
        if (stopped) {
            refuseWaiting();
        }
        return waiting.outcome();
    }

    @Override
    public void run() {
        while (!stopped) {
            try {
                Waiting next = queue.take();
                if (stopped) {
                    next.outcome().complete(AppendOutcome.REFUSED);
                } else {
                    submit(next);
                }
            } catch (InterruptedException e) {
                stopped = true;
                Thread.currentThread().interrupt();
            }
        }
        refuseWaiting();
    }

    void stop() {
        stopped = true;
        // wakes the thread; without effect if entries wait, which wake it, too
        var unused =
                queue.offer(new Waiting(new EntryMessage(LogEntry.getDefaultInstance()), new CompletableFuture<>()));
    }

    private void refuseWaiting() {
        Waiting next = queue.poll();
        while (next != null) {
            next.outcome().complete(AppendOutcome.REFUSED);
            next = queue.poll();
        }
    }

    private void submit(Waiting next) {
        long epoch = next.message().entry().getControllerEpoch();
        if (!info.isLeader() || info.getCurrentTerm() != epoch || !hasFiles.getAsBoolean()) {
            next.outcome().complete(AppendOutcome.REFUSED);
            return;
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(self)
                .setGroupId(groupId)
                .setCallId(++lastCallId)
                .setMessage(next.message())
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            series.appending(next.message().entry(), log.getNextIndex(), System.nanoTime());
            var unused = division.submitClientRequestAsync(request)
                    .whenComplete((reply, error) -> next.outcome().complete(outcome(reply, error)));
        } catch (IOException | RuntimeException e) {
            next.outcome().complete(outcome(null, e));
        }
    }

    /**
     * Translates a reply. "Not leader" means an unknown outcome, because Ratis also replies so for entries that a later
     * leader then commits. A committed entry that is a no-op on every replica counts as never appended.
     */
    private static AppendOutcome outcome(@Nullable RaftClientReply reply, @Nullable Throwable error) {
        Throwable cause = error instanceof CompletionException ? error.getCause() : error;
        if (cause == null && reply != null && reply.isSuccess()) {
            return MetadataStateMachine.COUNTED.equals(reply.getMessage().getContent())
                    ? AppendOutcome.COMMITTED
                    : AppendOutcome.REFUSED;
        }
        if (cause == null && reply != null) {
            cause = reply.getException();
        }
        if (cause instanceof ResourceUnavailableException) {
            return AppendOutcome.REFUSED;
        }
        LOG.debug("The outcome of an append is unknown", cause);
        return AppendOutcome.UNKNOWN;
    }
}
