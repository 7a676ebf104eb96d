package io.muster.agent;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Turns the positions of a partition's replicas into its high watermark, and keeps its ready set: a follower that lags is evicted, and one
 * that has caught up is admitted. If no follower reports any more and they are enough to go on alone, the leader's own link is the likely
 * fault, and it {@linkplain Ownership#giveUp gives the partition up}.
 *
 * <p>A position is the end of a log in any unit, such as entries or bytes. Thread-safe; no method blocks.
 */
public interface ReplicationTracker {
    /** The leader has stored its log up to {@code end}. A lower end than before is ignored. */
    void appended(long end);

    /**
     * A follower has stored the leader's log up to {@code position}. Call it only after checking that the two logs agree up to there. A
     * follower reports when it has copied entries, and again after each {@link Workload#replicasChanged}.
     *
     * @param follower what the follower has sent with that position
     * @return false if the report is outdated and was ignored
     * @throws IllegalArgumentException if the position is negative
     */
    boolean replicated(Follower follower, long position);

    /** Writes up to this position may be acknowledged, and shown to readers. It never decreases. */
    long highWatermark();

    /**
     * Completes when the high watermark has reached {@code position}. Fails with {@link NotOwnerException} when the ownership ends, and with
     * a {@link io.muster.error.MusterException} UNAVAILABLE when the ready set is below its minimum; the write may survive all the same.
     * Functions that you add to the stage must not block.
     */
    CompletionStage<@Nullable Void> committed(long position);
}
