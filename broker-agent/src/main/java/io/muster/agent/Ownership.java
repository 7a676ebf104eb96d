package io.muster.agent;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/**
 * The right to act as the leader of one partition. {@link Workload#lead} receives it. Run each action that only the owner may take in
 * {@link #guard}, and pass {@link #epoch()} to storage that can reject an older one:
 *
 * <pre>{@code
 * try {
 *     ownership.guard(() -> store.write(order, ownership.epoch()));
 * } catch (NotOwnerException e) {
 *     // Nothing was written. Send the order to the partition's next leader.
 * }
 * }</pre>
 *
 * <p>An ownership has one leader epoch, and is valid only while the broker's lease is. Thread-safe. {@link #awaitValid} blocks, and so may the
 * guard or hold that follows a long action; see {@link #guard}.
 *
 * <p>Leases guarantee that no two brokers have a valid ownership of one partition at the same time, if the rates of their clocks differ by no
 * more than the drift margin. But a thread that is paused between the check and its effect can still act late. Where that matters, let the
 * storage compare {@link #epoch()} and reject a lower one.
 *
 * <p>An ownership that has become invalid stays invalid, unless it is only {@linkplain #isSuspended suspended}. If this broker leads the
 * partition again, it gets a new one. For a resource that is served without a quorum, the ownership stays valid when the lease expires.
 */
public interface Ownership {
    /**
     * The largest {@linkplain #saveCheckpoint checkpoint}, in bytes.
     *
     * @since 0.4.0
     */
    int MAX_CHECKPOINT_BYTES = 4096;

    /** The partition. */
    Partition partition();

    /** The node id of this broker, the owner. */
    int nodeId();

    /** This broker's current view of the partition's resource; it has no partitions once deleted. */
    ResourceDetails resource();

    /**
     * The fencing token: within one metadata log, each new owner of the partition has a higher one. Epochs restart if all voters lose their
     * disks and no backup is restored; see "If epochs restart" in docs/recipes.md.
     */
    long epoch();

    /** The {@link System#nanoTime} at which the lease expires; each renewal moves it forward. */
    long validUntilNanos();

    /** True while the lease is valid and the ownership was not released. Reads only local clocks. */
    boolean isValid();

    /**
     * True while the lease has expired and {@code broker.lease.grace.ms} has not passed. Guards reject actions, but the ownership becomes valid
     * again if the lease is renewed and no other broker has been granted the partition.
     */
    boolean isSuspended();

    /**
     * Waits while the ownership is suspended. A timeout of zero or less checks once.
     *
     * @return true if it is valid; false if it is permanently invalid, or is still suspended after the timeout
     */
    boolean awaitValid(Duration timeout) throws InterruptedException;

    /**
     * Runs {@code action} on this thread if the ownership is valid now. The next ownership of a leased partition waits until the
     * running actions have ended; a {@linkplain io.muster.Muster#close stop} waits five minutes. For a token-fenced partition, only balancing
     * waits beyond the release timeout. The successor of a fenced broker does not wait, so an action that is longer than the lease can
     * overlap with it.
     *
     * <p>This never blocks between actions of under a second. After a longer one, it may wait for up to a second while balancing takes the
     * partition. Call other partitions outside the guard: two that move at once would wait for each other.
     *
     * @return the action's result
     * @throws NotOwnerException if the ownership is not valid; the action was not started
     * @throws Exception any exception thrown by the action
     */
    <T> T guard(Callable<T> action) throws Exception;

    /**
     * Like {@link #guard}, but also fails if the lease expired during the action. The result may therefore be acknowledged: no other broker
     * owned the partition before the action finished. On failure, the action may or may not have taken effect.
     *
     * @throws NotOwnerException if the ownership is not valid, before or after the action
     * @throws Exception any exception thrown by the action
     */
    <T> T guardAndConfirm(Callable<T> action) throws Exception;

    /**
     * An alternative to {@link #guard} for frameworks with separate before and after hooks: a hand-over waits until the hold is closed. Always
     * close it, also if {@code lead} throws, from any thread; closing is idempotent. It blocks only where {@code guard} would, so event loops can use it for requests.
     *
     * @throws NotOwnerException if the ownership is not valid
     */
    Hold hold();

    /** A guarded action that started with {@link #hold}. */
    interface Hold extends AutoCloseable {
        /** Marks the action as finished. */
        @Override
        void close();
    }

    /**
     * Gives up this partition because this broker can no longer lead it, for example after a link or device failure. The ownership becomes
     * invalid immediately, {@link Workload#release} is called, and another broker leads. If the ownership was valid, that broker does not
     * wait for its guarded actions beyond the release timeout. If it is already permanently invalid, this
     * only keeps {@code release} from waiting for the running actions.
     *
     * <p>It counts as a failure to lead, as if {@link Workload#lead} had thrown several times. The replica of a replicated partition also leaves
     * the ready set. If no other broker can lead, this one is retried with backoff. If the replica must be reopened or has lost data, call
     * {@link io.muster.Muster#failReplica} instead.
     *
     * @param reason the problem, as a clause for the history: "its disk is damaged"
     */
    void giveUp(String reason);

    /**
     * Reports the partition's current load: 1 is a normal partition of its resource, 3 is three times as heavy. The default is 1.
     *
     * <p>Frequent calls are cheap: a value counts for the time until the next report. Muster averages the load over {@code
     * broker.load.interval.ms} and clamps it to the range from 0.25 to 64, so divide a raw rate by that of a normal partition. Balancing moves
     * partitions when the brokers' totals differ by more than about a tenth. A report on an invalid ownership has no effect.
     *
     * @throws IllegalArgumentException if the load is negative or not a number
     */
    void reportLoad(double load);

    /**
     * The partition's last committed checkpoint that this ownership knows, as a copy; empty if there is none. In {@link Workload#lead}, it is the
     * last save that was acknowledged to any earlier owner, or a later one. It then follows this ownership's own acknowledged saves. Never blocks.
     *
     * @since 0.4.0
     */
    Optional<byte[]> checkpoint();

    /**
     * Stores a small value, such as a cursor, for the next owner of this partition. Never blocks, and copies the value. No save of this ownership
     * commits after the partition was granted to another one.
     *
     * <p>Saves commit in order. A save replaces an earlier one that was not sent yet, and both complete together. They stay pending while there is no
     * controller or no lease. A save is accepted until {@link Workload#release} has returned and all guarded actions have ended. A planned hand-over waits
     * for it within its time limit, even if nobody waits for the stage.
     *
     * @return a stage that completes when the value or a later one is committed. It fails with {@link NotOwnerException} if the ownership has
     *     ended and the value was not stored. It fails with a {@link io.muster.error.MusterException} of the code {@code UNKNOWN_OUTCOME} if the
     *     ownership ended while the save was in progress, or its work still runs a release timeout after the end of its lease, and {@code FAILED_PRECONDITION} if the quota is full.
     * @throws IllegalArgumentException if the value is longer than {@link #MAX_CHECKPOINT_BYTES}
     * @since 0.4.0
     */
    CompletionStage<Void> saveCheckpoint(byte[] value);

    /**
     * The ready set of a partition of a replicated resource.
     *
     * @throws IllegalStateException if the resource is not replicated
     */
    default ReadySet readySet() {
        throw new IllegalStateException(
                "The resource " + partition().resource()
                        + " is not replicated, so its leaders keep no ready set. Create it with ResourceSpec.replicated or '--state replicated'.");
    }
}
