package io.muster.agent;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Computes a partition's high watermark from the positions of its replicas, and maintains its ready set: a follower that lags is evicted, and
 * one that has caught up is admitted. If all followers stop reporting and there are enough of them to continue without the leader, the leader's
 * own link is the likely fault, and it {@linkplain Ownership#giveUp gives the partition up}.
 *
 * <p>A position is the end of a log in any unit, such as entries or bytes. Thread-safe; no method blocks.
 *
 * <p>After its second eviction, a follower must keep up for two lag times before it is readmitted. Each further eviction doubles that, up
 * to 16; below the minimum it is readmitted at once. The controller replaces a follower that has fallen behind three times, whose
 * position does not advance, or whose lag as a former member has not shrunk in 30 seconds or ten lag times, whichever is longer. This
 * record is cleared when the follower has kept up for 32 lag times, its broker is fenced, or the leader changes.
 *
 * <p>After the minimum is raised, a write needs all replicas of a partition that has fewer. A new replica counts once it has caught up,
 * or from a change of leader during its copy, and writes may then wait for that copy. A replica that is down or lags still counts.
 */
public interface ReplicationTracker {
    /** Records that the leader has stored its log up to {@code end}. A lower end than before is ignored. */
    void appended(long end);

    /**
     * Records that a follower has stored the leader's log up to {@code position}. Call it only after checking that the two logs agree up to
     * there. A follower reports when it has copied entries, and again after each {@link Workload#replicasChanged}.
     *
     * @param follower the identity sent with that position
     * @return false if the report is stale and was ignored
     * @throws IllegalArgumentException if the position is negative
     */
    boolean replicated(Follower follower, long position);

    /** Writes up to this position may be acknowledged, and shown to readers. It never decreases. */
    long highWatermark();

    /**
     * Completes when the high watermark has reached {@code position}. Fails with {@link NotOwnerException} when the ownership is lost, and with
     * a {@link io.muster.error.MusterException} UNAVAILABLE when the ready set is below its minimum; the write may still survive. Callbacks
     * attached to the stage must not block.
     */
    CompletionStage<@Nullable Void> committed(long position);
}
