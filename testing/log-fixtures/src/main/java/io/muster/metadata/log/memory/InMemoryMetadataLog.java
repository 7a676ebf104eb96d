package io.muster.metadata.log.memory;

import io.muster.log.v1.LogEntry;
import io.muster.metadata.image.InvariantViolation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.AppendOutcome;
import io.muster.metadata.log.HistoryReader;
import io.muster.metadata.log.HistoryReplay;
import io.muster.metadata.log.Leadership;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.MetadataLog;
import io.muster.metadata.log.Replica;
import io.muster.metadata.log.ReplicationStatus;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.log.VoterView;
import io.muster.metadata.record.LogCodec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The log of one voter's process in an {@link InMemoryQuorum}. Not thread-safe: everything runs on the thread that
 * drives the quorum. After a crash, a restart opens a new object.
 */
public final class InMemoryMetadataLog implements MetadataLog {
    private final InMemoryQuorum quorum;
    private final int voter;
    private @Nullable LogListener listener;
    private @Nullable Replica replica;
    private MetadataImage image;
    /** Entries of the committed log that this process has applied. */
    private int applied;
    /** The length of its log at the start. */
    private final int replayEnd;

    private int installedSnapshots;
    private boolean replayed;
    private boolean failed;
    /** The term in which this process believes it leads; 0 when it does not. */
    private long leadingTerm;

    private Leadership leadership = Leadership.NONE;
    private final Deque<Promise> waiting = new ArrayDeque<>();
    private final List<CompletableFuture<Boolean>> resigning = new ArrayList<>();
    private boolean closed;
    private @Nullable AppendOutcome rejection;

    InMemoryMetadataLog(InMemoryQuorum quorum, int voter, MetadataImage image, int applied, int replayEnd) {
        this.quorum = quorum;
        this.voter = voter;
        this.image = image;
        this.applied = applied;
        this.replayEnd = replayEnd;
        this.replayed = applied >= replayEnd;
    }

    @Override
    public void start(LogListener logListener) {
        listener = logListener;
        replica = new Replica(image, logListener);
    }

    @Override
    public CompletionStage<AppendOutcome> append(LogEntry entry) {
        byte[] bytes;
        try {
            bytes = LogCodec.encode(entry);
        } catch (RuntimeException tooLarge) {
            return CompletableFuture.failedStage(tooLarge);
        }
        if (closed || leadingTerm == 0) {
            return CompletableFuture.completedStage(AppendOutcome.REFUSED);
        }
        if (rejection != null) {
            return CompletableFuture.completedStage(rejection);
        }
        Promise promise = new Promise(new Slot(leadingTerm, LogCodec.decode(ByteBuffer.wrap(bytes))));
        waiting.add(promise);
        quorum.accept(this, promise.slot);
        return promise.outcome;
    }

    @Override
    public MetadataImage image() {
        return replica == null ? image : replica.image();
    }

    @Override
    public Optional<VoterView> voterView() {
        return isStarted() && !failed && replayed
                ? Optional.of(quorum.view(this, installedSnapshots))
                : Optional.empty();
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public List<VoterSeat> seats() {
        return quorum.seats(applied);
    }

    @Override
    public ReplicationStatus replication() {
        return quorum.replication(this);
    }

    @Override
    public void readHistory(HistoryReader reader) {
        HistoryReplay replay = new HistoryReplay(reader, image().nextOffset());
        replay.from(quorum.first());
        for (Slot slot : List.copyOf(quorum.committed().subList(0, applied))) {
            if (!replay.next(slot.term(), slot.entry())) {
                return;
            }
        }
        replay.finish();
    }

    @Override
    public CompletionStage<Long> takeSnapshot() {
        return CompletableFuture.completedStage(quorum.takeSnapshot(voter));
    }

    @Override
    public CompletionStage<Boolean> resign() {
        return handOver(() -> quorum.driver().onResigning(voter));
    }

    @Override
    public CompletionStage<Boolean> transferTo(int nodeId) {
        return handOver(() -> quorum.driver().onTransferring(voter, nodeId));
    }

    private CompletionStage<Boolean> handOver(Runnable request) {
        if (closed || leadingTerm == 0) {
            return CompletableFuture.completedStage(false);
        }
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        resigning.add(done);
        request.run();
        return done;
    }

    @Override
    public void leaderIsGone(int deadLeader, BooleanSupplier stillGone) {
        if (!closed && stillGone.getAsBoolean()) {
            quorum.driver().onLeaderIsGone(voter, deadLeader);
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            leadingTerm = 0;
            quorum.closed(this);
        }
    }

    /** Node id of the voter. */
    public int voter() {
        return voter;
    }

    /** The term in which this process believes it leads; 0 if it does not. This belief may be outdated. */
    public long leadingTerm() {
        return leadingTerm;
    }

    /** Entries of the committed log that this process has applied. */
    public int applied() {
        return applied;
    }

    /** A busy log refuses appends although it leads. */
    public void setBusy(boolean busy) {
        rejection = busy ? AppendOutcome.REFUSED : null;
    }

    /** Like a {@linkplain #setBusy busy} log, but the outcome is unknown, as in Ratis during a leadership transfer that then fails. */
    public void dropAppends() {
        rejection = AppendOutcome.UNKNOWN;
    }

    /** Informs the callers that asked it to resign that nobody took over. */
    public void resignationFailed() {
        resigned(false);
    }

    boolean isClosed() {
        return closed;
    }

    boolean isStarted() {
        return listener != null && !closed;
    }

    /**
     * Applies the next committed entry.
     *
     * @param slot its place in the log
     * @param read what this voter reads there; the same entry, unless a test plants a bug
     */
    void apply(Slot slot, Slot read) {
        if (replica == null || listener == null) {
            throw new IllegalStateException("voter " + voter + " is not started");
        }
        applied++;
        try {
            replica.apply(read.term(), read.entry());
        } catch (InvariantViolation e) {
            failed = true;
            listener.onFailure("the log cannot be applied: " + e.getMessage(), e);
            throw e;
        }
        replayed = applied >= replayEnd;
        Promise first = waiting.peek();
        if (first != null && first.slot == slot) {
            waiting.remove();
            first.outcome.complete(AppendOutcome.COMMITTED);
        }
    }

    void replace(MetadataImage newImage, int newApplied) {
        applied = newApplied;
        replayed = applied >= replayEnd;
        installedSnapshots++;
        if (replica != null) {
            replica.replace(newImage);
        }
    }

    void leads(long term) {
        leadingTerm = term;
        if (listener != null) {
            listener.onLeading(term, image());
        }
    }

    void knows(Leadership newLeadership) {
        if (listener != null && !newLeadership.equals(leadership)) {
            leadership = newLeadership;
            listener.onLeaderKnown(newLeadership);
        }
    }

    /** Stops leading: the outcome of all appended but unapplied entries is now unknown. */
    void stepDown(String why) {
        boolean led = leadingTerm != 0;
        leadingTerm = 0;
        while (!waiting.isEmpty()) {
            waiting.remove().outcome.complete(AppendOutcome.UNKNOWN);
        }
        if (led && listener != null) {
            listener.onNotLeading(why);
        }
        resigned(true);
    }

    private void resigned(boolean done) {
        List<CompletableFuture<Boolean>> asked = List.copyOf(resigning);
        resigning.clear();
        asked.forEach(f -> f.complete(done));
    }
}
