package io.muster.agent;

import java.time.Duration;
import java.util.concurrent.Callable;

/**
 * The right to act as leader of one partition at one leader epoch, while the broker's lease is valid. Thread-safe; only
 * {@link #awaitValid} blocks.
 *
 * <p>Leases guarantee that no two brokers have a valid ownership of one partition at the same time, if the rates of their clocks differ
 * by no more than the drift margin. But a thread that is paused between the check and its effect can still act late. Where that
 * matters, let the storage compare {@link #epoch()} and refuse a lower one.
 *
 * <p>An ownership that has become invalid stays invalid, unless it is only {@linkplain #isSuspended suspended}. If this broker leads the
 * partition again, it gets a new one. For a resource that is served without a quorum, the ownership stays valid when the lease expires.
 */
public interface Ownership {
    /** The partition. */
    Partition partition();

    /** The id of the broker that owns it: this one. */
    int nodeId();

    /** The partition's resource, as this broker knows it now; without partitions once it is deleted. */
    ResourceDetails resource();

    /** The fencing token: each new owner has a higher one, and no two brokers ever have the same. */
    long epoch();

    /** The {@link System#nanoTime} at which the lease expires; each renewal moves it forward. */
    long validUntilNanos();

    /** True while the lease is valid and the ownership was not released. Reads only clocks of this machine. */
    boolean isValid();

    /**
     * True while the lease has expired and {@code broker.lease.grace.ms} has not passed. Guards refuse, but the ownership becomes valid
     * again if the lease returns and no other broker has been given the partition.
     */
    default boolean isSuspended() {
        return false;
    }

    /**
     * Waits while the ownership is suspended. A timeout of zero or less checks once.
     *
     * @return true if it is valid; false if it has ended, or is still suspended after the timeout
     */
    default boolean awaitValid(Duration timeout) throws InterruptedException {
        return isValid();
    }

    /**
     * Runs {@code action} on this thread if the ownership is valid now. A hand-over waits for running guarded actions, up to the
     * release timeout. An expired lease does not, so keep them shorter than the lease.
     *
     * @return what the action returns
     * @throws NotOwnerException if the ownership is not valid; the action was not started
     * @throws Exception what the action throws
     */
    <T> T guard(Callable<T> action) throws Exception;

    /**
     * As {@link #guard}, and fails if the lease has expired meanwhile. So what it returns may be acknowledged to others: nobody else
     * owned the partition before the action had ended. Whether the action has had an effect is not known when this fails.
     *
     * @throws NotOwnerException if the ownership is not valid, before or after the action
     * @throws Exception what the action throws
     */
    <T> T guardAndConfirm(Callable<T> action) throws Exception;

    /**
     * For frameworks with one hook before and one after the work, instead of {@link #guard}: from now until the hold is closed, a hand-over
     * waits. Close it in any case, from any thread; closing it again does nothing.
     *
     * @throws NotOwnerException if the ownership is not valid
     */
    Hold hold();

    /** A guarded action that began with {@link #hold}. */
    interface Hold extends AutoCloseable {
        /** The action has ended. */
        @Override
        void close();
    }

    /**
     * Gives this one partition up, because this broker cannot lead it any more: its disk for it is damaged, a device is gone. The ownership
     * is invalid at once, {@link Workload#release} is called, and another broker leads. Does nothing if the ownership has ended.
     *
     * <p>It counts as a failure to lead, as if {@link Workload#lead} had thrown several times. So a partition that all of its owners give up
     * is parked; and if no other broker can lead it now, this one is asked again after a few seconds.
     *
     * @param reason what is wrong, as a clause for the history: "its disk is damaged"
     */
    void giveUp(String reason);

    /**
     * Says how heavy the partition is now: 1 is a normal partition of its resource, 3 is as heavy as three of them. A partition of which
     * nobody says anything counts as 1.
     *
     * <p>Say it as often as you like: the number is only stored. Muster takes the average over {@code broker.load.interval.ms}, and when
     * that has changed by about a factor of two, balance gives brokers with heavy partitions fewer others. A report of an ownership that
     * is not valid has no effect.
     *
     * @throws IllegalArgumentException if the load is negative or not a number
     */
    default void reportLoad(double load) {}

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
