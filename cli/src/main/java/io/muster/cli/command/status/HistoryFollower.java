package io.muster.cli.command.status;

import io.muster.cli.command.ReadRetries;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import java.io.PrintWriter;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Passes on each change once and in order. It goes by offsets, so a change of controller loses nothing. Not thread-safe. */
final class HistoryFollower {
    private static final int PAUSE_FACTOR = 5;

    private final MusterAdmin admin;
    private final ReadHistoryRequest.Builder request;
    private final Consumer<ReadHistoryReply> out;
    private final PrintWriter err;
    private OptionalLong logId = OptionalLong.empty();

    HistoryFollower(MusterAdmin admin, ReadHistoryRequest first, Consumer<ReadHistoryReply> out, PrintWriter err) {
        this.admin = admin;
        this.request = first.toBuilder();
        this.out = out;
        this.err = err;
    }

    /** Returns when the thread is interrupted. */
    void run() {
        checkLog();
        readDisk();
        request.clearLimit();
        try {
            while (true) {
                ReadRetries.pause();
                readNew();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void readNew() throws InterruptedException {
        try {
            ReadHistoryReply recent = Answers.await(admin.readRecentHistory(request.build()));
            checkLog();
            boolean needsEffects = request.hasBroker() || !request.getResource().isEmpty();
            if (recent.getFirstOffset() > request.getFromOffset() || (needsEffects && recent.getChangesCount() > 0)) {
                catchUp(recent.getOffset());
            } else {
                out.accept(recent);
                advance(recent.getOffset());
            }
        } catch (MusterException e) {
            if (!ReadRetries.mayPass(e)) {
                throw e;
            }
            err.println("muster: " + e.getMessage());
            err.flush();
        }
    }

    /** Reading the disk costs the controller a replay of its log, so a pause follows that is longer than the reading. */
    private void catchUp(long offset) throws InterruptedException {
        long beganNs = System.nanoTime();
        try {
            readDisk();
        } catch (MusterException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            advance(offset); // what is followed was deleted, and may come again
        }
        TimeUnit.NANOSECONDS.sleep(PAUSE_FACTOR * (System.nanoTime() - beganNs));
    }

    private void readDisk() {
        AtomicLong end = new AtomicLong();
        var unused = Answers.await(admin.readHistory(request.build(), piece -> {
            if (request.getFromOffset() > 0 && piece.getFirstOffset() > request.getFromOffset()) {
                err.println("muster: changes before offset " + piece.getFirstOffset()
                        + " are no longer kept, and are missing here.");
                err.flush();
            }
            out.accept(piece);
            piece.getChangesList().forEach(change -> advance(change.getOffset() + 1));
            end.set(piece.getOffset());
        }));
        advance(end.get());
    }

    private void checkLog() {
        var quorum = Answers.await(admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance()));
        if (logId.isPresent() && logId.getAsLong() != quorum.getLogId()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The cluster has a different metadata log: its voters were formatted again. Run the command again to follow it.");
        }
        if (quorum.getMetadataOffset() > 0) { // an empty log has no id yet
            logId = OptionalLong.of(quorum.getLogId());
        }
    }

    private void advance(long offset) {
        request.setFromOffset(Math.max(offset, request.getFromOffset()));
    }
}
