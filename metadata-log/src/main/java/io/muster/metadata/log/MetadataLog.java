package io.muster.metadata.log;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.LogEntry;
import io.muster.metadata.image.MetadataImage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The replicated metadata log of one voter. Thread-safe.
 *
 * <p>A committed entry is applied on every voter in the same order. Its batches are valid only if the entry's
 * controller epoch equals the term of its log entry and the base offset is the next one ({@link Replica}). So a batch
 * of a deposed controller, or one that follows a lost batch, changes nothing on any node.
 */
public interface MetadataLog extends AutoCloseable {
    /**
     * Loads the log from disk and joins the quorum. Returns when the local image is loaded; a leader may not be known
     * yet.
     *
     * @throws io.muster.error.MusterException with a message for the operator if the log cannot start; the process must
     *     then end
     */
    void start(LogListener listener);

    /**
     * Appends an entry without waiting. Entries from one thread are appended in order. Only a voter that leads in the
     * entry's epoch can succeed. The stage completes on a thread of the log: do not block in it.
     *
     * <p>To react to a successful append, use {@link LogListener#onApplied}; this stage only reports the outcome of the
     * append.
     */
    CompletionStage<AppendOutcome> append(LogEntry entry);

    /** The image after every entry applied so far on this voter. */
    MetadataImage image();

    /**
     * The state that lease promises rest on; as new as the last batch that the listener has received. Empty until this voter has a voter
     * set and has applied every entry that its log held at the start, except those that a leader truncates, and after a failure or
     * {@link #close}. It can lag while a follower catches up after a snapshot. It never waits for a disk or an election, so I/O
     * threads may call it.
     */
    default Optional<VoterView> voterView() {
        return Optional.empty();
    }

    /** The leader, as far as this voter knows. */
    Leadership leadership();

    /** The replication position of every voter. Precise only on the leader. */
    ReplicationStatus replication();

    /** On the leader: the node ids of the voters that answer, but have long taken none of the committed entries that they lack. */
    default List<Integer> votersTakingNoEntries() {
        return List.of();
    }

    /** The voters according to the log itself, "id@host:port", in order of id; empty if unknown. */
    default List<String> votersInLog() {
        return List.of();
    }

    /** The voters as Raft knows them, in order of node id; empty if that is not known, or the log has none of its own. */
    default List<VoterSeat> seats() {
        return List.of();
    }

    /**
     * Changes who votes. Only the leader can do it, and only one change goes on at a time. A new voter first catches up, and counts
     * only then. Writes go on meanwhile.
     *
     * @param now the voters as the caller knows them; if others vote meanwhile, nothing is changed
     * @param next the voters that there will be
     * @return completes when the change is committed; fails with a {@link io.muster.error.MusterException}
     */
    default CompletionStage<@Nullable Void> changeVoters(List<VoterSeat> now, List<VoterSeat> next) {
        return CompletableFuture.failedFuture(new MusterException(
                ErrorCode.FAILED_PRECONDITION, "This log does not support voter changes at runtime."));
    }

    /**
     * Ends a change of the voters that this leader has begun. It gives up leadership for that, so an election follows. A change that has
     * reached the log is completed by the next leader nevertheless.
     *
     * @return completes when it leads no longer; fails with a {@link io.muster.error.MusterException}
     */
    default CompletionStage<@Nullable Void> cancelVoterChange() {
        return CompletableFuture.failedFuture(new MusterException(
                ErrorCode.FAILED_PRECONDITION, "This log does not support voter changes at runtime."));
    }

    /**
     * Reads back every committed batch that this voter still keeps, oldest first. Blocks while it reads, and keeps one
     * image and one part of the log in memory, so limit the number of concurrent callers. Older entries may have been
     * purged after a snapshot; {@link HistoryReader#begins} reports where the history begins.
     *
     * @throws io.muster.error.MusterException CORRUPT if the log cannot be read; everything before the damage was
     *     reported
     */
    void readHistory(HistoryReader reader);

    /** Like {@link #readHistory(HistoryReader)}, but may skip batches before {@code fromOffset}. */
    default void readHistory(long fromOffset, HistoryReader reader) {
        readHistory(reader);
    }

    /** The points from which the history can be replayed, oldest first. Never empty. Blocks. */
    default List<HistoryStart> historyStarts() {
        return List.of(HistoryStart.ORIGIN);
    }

    /** Takes a snapshot now, on another thread than the one that applies entries; completes with its next offset. */
    CompletionStage<Long> takeSnapshot();

    /**
     * Transfers leadership to another up-to-date voter if this one leads; completes with true if another voter leads
     * now.
     */
    CompletionStage<Boolean> resign();

    /** Like {@link #resign}, but only in favour of the voter with this node id. Never blocks. */
    default CompletionStage<Boolean> transferTo(int nodeId) {
        return resign();
    }

    /**
     * Asks this voter to start an election at once instead of waiting for the election timeout, because {@code
     * deadLeader} is known to be dead. Terms, votes and logs still decide who may lead, so no committed entry can be
     * lost. But a leader that is still alive may be deposed, so call this only with proof of death. Does nothing if the
     * log does not support it.
     *
     * @param stillGone checked immediately before this voter becomes a candidate; may block briefly
     */
    default void leaderIsGone(int deadLeader, BooleanSupplier stillGone) {}

    /** Disconnects from the quorum and closes the files. Idempotent. */
    @Override
    void close();
}
