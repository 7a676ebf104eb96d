package io.muster.agent;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The application's callbacks. Most applications implement two: {@link #lead} starts the work of a partition on this broker, and {@link #release}
 * stops it before another broker leads.
 *
 * <pre>{@code
 * final class Orders implements Workload {
 *     private final Map<Partition, Worker> workers = new ConcurrentHashMap<>();
 *
 *     public void lead(Ownership ownership) {
 *         workers.put(ownership.partition(), Worker.start(ownership));   // each of its writes runs in ownership.guard
 *     }
 *
 *     public void release(Ownership ownership, Duration timeLeft) {
 *         workers.remove(ownership.partition()).stop();
 *     }
 * }
 * }</pre>
 *
 * <p>Pass it to {@link io.muster.Muster.Builder#join}. To load data before leading, also implement {@link #prepare} and {@link #drop}. For a
 * recurring job, use {@link io.muster.Workloads#periodic} instead.
 *
 * <h2>Order, threads and failures</h2>
 *
 * <p>Calls for one partition never overlap and come in this order: {@link #prepare}, then any number of ({@link #lead}, {@link #release}), then
 * {@link #drop}. In a planned hand-over, {@link #beforeRelease} precedes {@code release}. If a resource is deleted and created again, the new partition's first call on a broker follows the old one's last. Calls for
 * different partitions run concurrently, on a limited number of threads for each method ({@code broker.lead.concurrency} for {@code lead}). A call
 * that hangs delays its own partition only, but many slow calls queue. If {@code prepare} or {@code lead}
 * throws anything, including an {@code Error}, the call is retried with increasing backoff (one second to one minute), and other partitions are
 * not affected. After each call Muster clears the thread's interrupt status and restores its name and its context class loader. Reasons and
 * messages become one line, of at most 8,000 characters in the broker's log and 300 elsewhere.
 *
 * <p>Another broker is tried if {@code lead} runs for longer than {@code broker.lead.timeout.ms} (30 seconds), or {@code prepare} for longer than
 * {@code broker.prepare.timeout.ms} (five minutes) without {@linkplain Preparation#reportProgress progress}. A resource can override both.
 *
 * <p>Any of these methods may call {@code Muster.close()}, which starts the close and returns immediately. None may call {@code awaitExit()}:
 * it would wait for itself, so it throws an exception. {@link System#exit} in one of these methods hands over all other partitions first. This
 * one, whose call never returns, delays process exit by at most {@code shutdown.timeout.ms} plus the lease.
 *
 * <p>These calls do not prove ownership; only {@link Ownership} does. It becomes invalid immediately when the lease expires, even if
 * {@link #release} has not been called yet.
 */
public interface Workload {
    /**
     * Prepares this broker to lead the partition: load, warm up, catch up. When it returns, Muster adds the replica to the ready set.
     *
     * <p>Called after each restart of the process. For a resource with durable state, return only when the replica has the leader's data, or
     * this broker is the leader. It is called again, without {@link #drop} in between, whenever a replica outside the ready set may have missed
     * writes: it was removed from the set, the leader changed, or this broker was fenced. It is also called again after
     * {@link io.muster.Muster#failReplica}.
     *
     * <p>For a replicated resource, only open the local data. The replica catches up after {@link #replicasChanged}, and its leader admits it.
     *
     * <p>If the replica is no longer needed during the call, the thread is interrupted ({@code broker.prepare.interrupt.enabled}).
     * {@link #drop} follows when the call has finished, unless this broker is only stopping.
     *
     * @throws Exception if the replica cannot be made ready; the call is retried after a backoff
     */
    default void prepare(Partition partition) throws Exception {}

    /**
     * The asynchronous form of {@link #prepare}, for long copies: it occupies no Muster thread and can report progress. Override one of the
     * two. The replica is ready when the stage completes normally; if it completes exceptionally, the call is retried after a backoff.
     *
     * <p>No other call for the partition is made until the stage completes, even after a {@linkplain Preparation#isCancelled cancellation}.
     *
     * @return null (the default) to have {@link #prepare} called instead
     * @throws Exception the same as a stage that completes exceptionally
     */
    default @Nullable CompletionStage<?> prepareAsync(Preparation preparation) throws Exception {
        return null;
    }

    /**
     * The properties of the partition's resource have changed. Called on the leader and on every standby, after {@link #prepare}. Changes
     * during a call are coalesced into the next one, so the last call has the current properties. For the initial ones, see
     * {@link Preparation#properties} and {@link Ownership#resource}.
     *
     * @param properties all properties of the resource; immutable
     * @throws Exception is logged, and the call is retried with backoff; the partition stays where it is
     * @since 0.2.0
     */
    default void propertiesChanged(Partition partition, Map<String, String> properties) throws Exception {}

    /**
     * For a replicated resource: the leader, the replicas, their endpoints or the ready set have changed. Start, redirect or stop copying, and
     * return. Called on every replica after {@link #prepare}, and before {@link #lead} at a new epoch; on a former leader, after
     * {@link #release}. Changes during a call are coalesced into the next one, and a view may equal the last.
     *
     * @throws Exception is logged; a follower's call is retried after a backoff, a leader's with the next change
     */
    default void replicasChanged(ReplicaView view) throws Exception {}

    /**
     * For a replicated resource: the end of this replica's log, for an election by position. Called right after {@link #replicasChanged} when no
     * ready replica can lead, and after a restore or a recovery of the quorum. For a complete replica of a written partition, it is also called
     * between {@link #prepare} and {@code replicasChanged}: position 0 then means that the files are missing, so return null while
     * the log is still loading. If retention has removed all entries, return the epoch and the end offset of the last one.
     *
     * @return null (the default) if unknown; replicas with a position are preferred
     * @throws Exception is logged, and counts as null
     */
    default @Nullable LogPosition position(Partition partition) throws Exception {
        return null;
    }

    /**
     * Called when this broker becomes the partition's leader. It leads while {@code ownership} is valid. Start the work and return.
     *
     * <p>Put {@link Ownership#epoch()} into everything you send to storage that can check it, and run owner-only actions in
     * {@link Ownership#guard}. If the lease expires and no other broker becomes leader, this broker leads again, with another {@code Ownership}
     * of the same epoch; within {@code broker.lease.grace.ms}, the same one resumes instead.
     *
     * <p>Throw {@link RetryLater} if the work cannot start yet although nothing is wrong, for example because the last owner still has a lock
     * on the store. The call is retried, and it does not count as a failure.
     *
     * <p>Do everything that could kill the process, such as replaying damaged data, before returning. If several owners in a row die in
     * this method, the partition is parked: it has no leader until an operator releases it, and other partitions are not affected. If the
     * process dies while several calls of {@code lead} are running, those partitions are later started one at a time and after all others, to
     * identify the cause.
     *
     * @throws Exception if the work cannot be started. The call is retried after a backoff; after three failures in a row another broker is
     *     tried. {@link #release} is not called for a {@code lead} that threw, so leave nothing running
     */
    void lead(Ownership ownership) throws Exception;

    /**
     * Called before a planned release (a move, balancing, a drain, a pause or an orderly stop), while the ownership is still valid. Finish the
     * work here, for example with a last flush in {@link Ownership#guard}. The ownership becomes invalid when this method returns or
     * {@code timeLeft} has passed, and {@link #release} follows. Routes already show the partition without a leader.
     *
     * <p>Correctness must not depend on this call. It is skipped if the lease expires, the broker is fenced, the partition is given up or
     * deleted, or the replica fails. These events also invalidate the ownership during the call.
     *
     * @param ownership the one given to {@link #lead}
     * @param timeLeft the rest of the release timeout, which this call and {@code release} share
     * @throws Exception is logged; the hand-over continues
     * @since 0.2.0
     */
    default void beforeRelease(Ownership ownership, Duration timeLeft) throws Exception {}

    /**
     * Called when this broker no longer leads the partition. The ownership is already invalid. Stop the work and return.
     *
     * <p>Balancing calls this after the running guarded actions, or after the larger of the release timeout and {@code shutdown.timeout.ms}. A stop or a drain of a leased
     * resource waits up to 500 ms for them, so this method can still cancel a long one. In all other cases, actions may still be running.
     *
     * <p>The next leader starts when this method has returned and the last guarded action has finished. For a leased
     * partition, it waits five minutes for this method. For a token-fenced one, or after an override (docs/ownership.md), it waits for the resource's release timeout
     * ({@code broker.release.timeout.ms} unless set), and then for at most one lease. Other partitions are not affected.
     *
     * @param ownership the one given to {@link #lead}
     * @param timeLeft the rest of the release timeout; zero if that or the lease has expired
     * @throws Exception is logged; the partition still counts as released
     */
    void release(Ownership ownership, Duration timeLeft) throws Exception;

    /**
     * Called when this broker no longer has a replica of the partition. Free everything that {@link #prepare} allocated.
     *
     * <p>Also called at startup for a {@linkplain io.muster.DataDirectory#storedExactly stored} partition that was moved or deleted while this broker
     * was down.
     *
     * <p>Starts only while this broker has a lease, so a broker that is fenced or cut off drops nothing until it is back.
     *
     * <p>Not called for a durable replica that a restored or recovered quorum does not know of: its data may be the only copy. Nor for a
     * resource that has weaker guarantees than this member has declared.
     *
     * @throws Exception is logged, and the call is retried with backoff, unless a partition with this name and number is prepared first
     */
    default void drop(Partition partition) throws Exception {}

    /**
     * The lease has expired, and this broker's ownerships are {@linkplain Ownership#isSuspended suspended}. Called once for the broker,
     * only if {@code broker.lease.grace.ms} is set. This method and {@link #leaseResumed} alternate one at a time, in order, shortly after the event.
     *
     * @throws Exception is logged
     */
    default void leaseSuspended() throws Exception {}

    /**
     * This broker has a lease again. The suspended ownerships that were not released are valid again.
     *
     * @throws Exception is logged
     */
    default void leaseResumed() throws Exception {}

    /**
     * The application's health, checked about as often as heartbeats are sent, on a separate thread. While it is unhealthy, this broker is
     * fenced and owns nothing. A check that throws, or takes longer than five seconds, counts as unhealthy.
     *
     * @return empty or null when healthy, otherwise one sentence that describes the problem
     */
    default @Nullable String unhealthyReason() {
        return "";
    }
}
