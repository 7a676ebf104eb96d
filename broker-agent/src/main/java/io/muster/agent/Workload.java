package io.muster.agent;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Your work. Muster calls these methods when this broker gains or loses a replica of a partition, or its leadership.
 *
 * <p>Calls for one partition never overlap and come in this order: {@link #prepare}, then any number of ({@link #lead},
 * {@link #release}), then {@link #drop}. If a resource is deleted and created again, the new partition's first call on a broker follows the
 * old one's last. Calls for different partitions come from several threads at once. A method that is
 * slow or hangs delays its own partition only. If {@code prepare} or
 * {@code lead} throws anything, also an {@code Error}, the call is repeated after a growing pause (one second to one minute), and other
 * partitions are not affected. After each call Muster clears the thread's interrupt and restores its name and its context class loader.
 * Texts (a reason, a message) are cut to one line of 300 characters.
 *
 * <p>Any of these methods may call {@code Muster.close()}, which starts the close and returns at once. None may call {@code
 * awaitExit()}: it would wait for itself, so it throws an exception. {@link System#exit} in one of these methods hands over all other
 * partitions first. This one, whose call never returns, delays the end of the process by {@code shutdown.timeout.ms} and the lease at
 * most.
 *
 * <p>These calls do not prove ownership; only {@link Ownership} does. It becomes invalid at once when the lease expires, even if {@link
 * #release} has not been called yet.
 */
public interface Workload {
    /**
     * Prepares this broker to lead the partition: load, warm up, catch up. When it returns, Muster adds the replica to the ready set.
     *
     * <p>Called after each restart of the process. For a resource with durable state, return only when the replica has the leader's
     * data, or this broker is the leader. It is called again, without {@link #drop} in between, whenever a replica outside the ready set
     * may have missed writes: it was removed from the set, the leader changed, or this broker was fenced.
     *
     * <p>For a replicated resource, only open the local data. The replica catches up after {@link #replicasChanged}, and its leader admits it.
     *
     * <p>If the replica is no longer wanted meanwhile, the thread is interrupted ({@code broker.prepare.interrupt.enabled}).
     * {@link #drop} follows when the call has ended, unless this broker only stops.
     *
     * @throws Exception if the replica cannot be made ready; the call is repeated after a pause
     */
    default void prepare(Partition partition) throws Exception {}

    /**
     * The asynchronous form of {@link #prepare}, for long copies: it holds no thread of Muster and can report progress. Override one of the
     * two. The replica is ready when the stage completes normally; if it completes exceptionally, the call is repeated after a pause.
     *
     * <p>No other call for the partition is made until the stage completes, also after a {@linkplain Preparation#isCancelled cancellation}.
     *
     * @return null, as by default, to have {@link #prepare} called instead
     * @throws Exception the same as a stage that completes exceptionally
     */
    default @Nullable CompletionStage<?> prepareAsync(Preparation preparation) throws Exception {
        return null;
    }

    /**
     * For a replicated resource: the leader, the replicas, their endpoints or the ready set have changed. Start, redirect or stop copying, and
     * return. Called on every replica after {@link #prepare}, and before {@link #lead} at a new epoch; on a former leader, after {@link
     * #release}. Changes during a call are merged into the next one, and a view may equal the last.
     *
     * @throws Exception is logged; the call is not repeated before the next change
     */
    default void replicasChanged(ReplicaView view) throws Exception {}

    /**
     * For a replicated resource: the end of this replica's log, for an unclean election. Called right after {@link #replicasChanged} when no
     * ready replica can lead.
     *
     * @return null, as by default, if it is not known; replicas with a position are preferred
     * @throws Exception is logged, and counts as null
     */
    default @Nullable LogPosition position(Partition partition) throws Exception {
        return null;
    }

    /**
     * This broker leads the partition from now on, while {@code ownership} is valid. Start the work and return.
     *
     * <p>Put {@link Ownership#epoch()} into everything you send to storage that can check it, and run what only the
     * owner may do in {@link Ownership#guard}. If the lease expires and nobody else becomes leader, this broker leads again, with
     * another {@code Ownership} of the same epoch; within {@code broker.lease.grace.ms}, the same one goes on instead.
     *
     * <p>Throw {@link RetryLater} if the work cannot begin yet although nothing is wrong, for example because the last owner still has
     * a lock on the store. The call is repeated, and it does not count as a failure.
     *
     * <p>Do everything that could kill the process, such as replaying damaged data, before returning. If several owners in a row fail or
     * die in this method, the partition is parked: nobody leads it until an operator releases it, and all others go on. If the process
     * dies while several calls of {@code lead} are running, those partitions are later started one at a time and after all others, to
     * find out which one is the cause.
     *
     * @throws Exception if the work cannot be started. The call is repeated after a pause; after three failures in a row another broker
     *     is tried. {@link #release} is not called for a {@code lead} that threw, so leave nothing running
     */
    void lead(Ownership ownership) throws Exception;

    /**
     * This broker no longer leads the partition, and the ownership is already invalid. Stop the work and return.
     *
     * <p>The next leader starts when this method has returned and the last guarded action has ended. It waits for that for the resource's
     * release timeout ({@code broker.release.timeout.ms} unless set), and then for at most one lease. Other partitions are not affected.
     *
     * @param ownership the one given to {@link #lead}
     * @param timeLeft how long the cluster waits for this call; zero if the lease or the release timeout has expired
     * @throws Exception is logged; the partition counts as released all the same
     */
    void release(Ownership ownership, Duration timeLeft) throws Exception;

    /**
     * This broker no longer has a replica of the partition: free what {@link #prepare} has built.
     *
     * <p>Also called at the start for a {@linkplain io.muster.DataDirectory#stored stored} partition that was moved or deleted meanwhile.
     *
     * <p>Not called for a durable replica that a restored or recovered quorum does not know of: its data may be the only copy.
     *
     * @throws Exception is logged; the call is not repeated
     */
    default void drop(Partition partition) throws Exception {}

    /**
     * The lease has expired, and this broker's ownerships are {@linkplain Ownership#isSuspended suspended}. Called once for the broker,
     * only if {@code broker.lease.grace.ms} is set. This method and {@link #leaseResumed} alternate on one thread, shortly after the event.
     *
     * @throws Exception is logged
     */
    default void leaseSuspended() throws Exception {}

    /**
     * This broker has a lease again. The suspended ownerships that were not released meanwhile are valid again.
     *
     * @throws Exception is logged
     */
    default void leaseResumed() throws Exception {}

    /**
     * The application's health, checked about as often as heartbeats are sent, on a separate thread. While it is unhealthy, this broker
     * is fenced and owns nothing. A check that throws, or takes longer than five seconds, counts as unhealthy.
     *
     * @return empty or null when healthy, otherwise one sentence about what is wrong
     */
    default @Nullable String unhealthyReason() {
        return "";
    }
}
