package io.muster.agent;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The ready set of a replicated partition, maintained by its leader under one {@link Ownership}. Every ready replica must have every
 * acknowledged write, because any of them may lead next. Most applications call {@link #track} and nothing else; the other methods are for
 * replication that has no single position. Thread-safe; no method blocks.
 *
 * <p>A stage fails with {@link NotOwnerException} if the leadership is lost first, and with a {@link io.muster.error.MusterException} if the
 * change is rejected: STALE_EPOCH if it was superseded and may be retried with newer state, FAILED_PRECONDITION if the follower has not caught
 * up, INVALID_ARGUMENT if it names the leader or a broker that is not a replica. Callbacks attached to a stage must not block.
 */
public interface ReadySet {
    /**
     * Starts a tracker that admits and evicts followers by their positions. Call it in {@link Workload#lead}, after the log has stopped
     * accepting entries of earlier leaders. It replaces an earlier tracker of this ownership, and stops with the ownership.
     *
     * @param highWatermark a position up to which all writes are known to be acknowledged; 0 if none is known
     * @param end the end of this replica's log
     * @param maxLag how long a follower may take to reach the leader's end before it is evicted; writes wait for it until then
     * @throws IllegalArgumentException unless {@code 0 <= highWatermark <= end} and the lag is 1 ms to 1 day
     */
    ReplicationTracker track(long highWatermark, long end, Duration maxLag);

    /**
     * Whether a write may be acknowledged: the ownership is valid, the ready set has its minimum, and all {@linkplain #required required}
     * replicas have the write. Served from memory.
     *
     * @param haveIt the node ids of the replicas that have stored it, this one included; ignore a follower's reports from before its last
     *     admission
     * @throws IllegalStateException if there is a tracker, whose high watermark alone decides
     */
    boolean mayAcknowledge(Set<Integer> haveIt);

    /** The replicas that must have a write: the ready ones, this one included, and those whose admission may still be committed. */
    Set<Integer> required();

    /** False while the ready set is below its minimum. In that case, reject writes before storing them. */
    boolean hasMinimum();

    /**
     * Adds a follower to the ready set. It becomes {@linkplain #required required} first, and only then is {@code isCaughtUp} called, on this
     * thread. So no write can be acknowledged without it in between.
     *
     * @param follower the identity sent with the follower's latest position
     * @param isCaughtUp true if that position covers this replica's whole log as it is now
     * @return completes when the follower is ready
     */
    CompletionStage<@Nullable Void> admit(Follower follower, BooleanSupplier isCaughtUp);

    /**
     * Removes a follower from the ready set, or cancels its admission. Muster retries until that is committed; the follower stays
     * {@linkplain #required required} until then.
     *
     * @param reason a clause for the history: "its disk is full"
     * @return completes when the follower is no longer required
     */
    CompletionStage<@Nullable Void> evict(int nodeId, String reason);
}
