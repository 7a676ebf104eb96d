package io.muster.agent.work;

import io.muster.agent.core.port.Callback;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A queue of calls for each resource, and the threads that make them. Thread-safe.
 *
 * <p>A free thread goes to the resource with the fewest running calls. At most {@code limit} quick calls run at once; a call that is
 * slow no longer counts against that. One resource has at most {@code cap} calls, and all together twice as many. A resource without a
 * running call may exceed the shared limits, up to twice the limit and three times the cap, so slow calls of others do not stop it.
 *
 * <p>Threads are added one at a time, each by the one before, and only while calls take time. One thread makes a thousand trivial calls
 * faster than sixteen can be started.
 */
final class Lane {
    /** A call that runs for longer no longer counts against the limit; nanoseconds. */
    static final long SLOW_AFTER_NS = 1_000_000_000L;

    /** A call that returns within this time is trivial; nanoseconds. */
    private static final long TRIVIAL_NS = 1_000_000L;

    /** If no call has begun for this long, the calls that wait get another thread even if they seem trivial; nanoseconds. */
    private static final long STALLED_NS = 20_000_000L;

    /** Makes a call. Throws nothing. */
    interface Call {
        void make(Callback callback, long waitedNs);
    }

    private static final class Job {
        final Callback callback;
        final long addedNs;
        long beganNs;
        /** The time that its thread spent on starting another. */
        long overheadNs;

        @Nullable
        Thread thread;

        Job(Callback callback, long addedNs) {
            this.callback = callback;
            this.addedNs = addedNs;
        }
    }

    /** The calls of one resource. */
    private static final class Share {
        /** By callback id, oldest first. */
        final Map<Long, Job> queue = new LinkedHashMap<>();

        int running;
        /** Its last call was trivial. */
        boolean isTrivial;

        Job oldest() {
            return queue.values().iterator().next();
        }
    }

    private final int limit;
    private final int cap;
    private final LongSupplier clock;
    private final Executor threads;
    private final Call call;
    /** By resource id. */
    private final Map<Long, Share> shares = new HashMap<>();
    /** Shares with a queue, the least recently served first. */
    private final Set<Share> turns = new LinkedHashSet<>();
    /** By callback id, in the order in which they began. */
    private final Map<Long, Job> running = new LinkedHashMap<>();

    private int waiting;
    /** A thread was requested and has not taken a call yet. */
    private boolean arriving;

    private long lastBeganNs;
    private boolean closed;

    Lane(int limit, int cap, LongSupplier clock, Executor threads, Call call) {
        this.limit = limit;
        this.cap = cap;
        this.clock = clock;
        this.threads = threads;
        this.call = call;
    }

    void add(Callback callback) {
        synchronized (this) {
            if (closed) {
                return;
            }
            Share share = shares.computeIfAbsent(resourceOf(callback), resource -> new Share());
            share.queue.put(callback.id(), new Job(callback, clock.getAsLong()));
            turns.add(share);
            waiting++;
        }
        pump();
    }

    private static long resourceOf(Callback callback) {
        return callback.partition().resourceId();
    }

    /** Requests another thread if calls wait for one and the limits allow it. */
    void pump() {
        if (claimsThread()) {
            try {
                threads.execute(this::work);
            } catch (RejectedExecutionException | OutOfMemoryError e) { // no thread now; the next check tries again
                synchronized (this) {
                    arriving = false;
                }
            }
        }
    }

    private synchronized boolean claimsThread() {
        Share share = arriving ? null : leastServed();
        if (share == null || !hasRoomFor(share)) {
            return false;
        }
        arriving = share.running == 0 || !share.isTrivial || clock.getAsLong() - lastBeganNs > STALLED_NS;
        return arriving;
    }

    private void work() {
        Job job = next(null);
        while (job != null) {
            long pumpingNs = clock.getAsLong();
            pump();
            job.overheadNs = clock.getAsLong() - pumpingNs;
            call.make(job.callback, job.beganNs - job.addedNs);
            job = next(job);
        }
    }

    /** Takes the next call for this thread, which has just made {@code last} or has just arrived; null if the thread is not needed. */
    private synchronized @Nullable Job next(@Nullable Job last) {
        if (last == null) {
            arriving = false;
        } else {
            ended(last);
        }
        Share share = leastServed();
        if (share == null || !hasRoomFor(share)) {
            return null;
        }
        Job job = share.oldest();
        dequeue(share, job);
        share.running++;
        lastBeganNs = clock.getAsLong();
        job.beganNs = lastBeganNs;
        job.thread = Thread.currentThread();
        running.put(job.callback.id(), job);
        return job;
    }

    /** Looks at no more shares than there are running calls, plus one. */
    private @Nullable Share leastServed() {
        Share least = null;
        for (Share share : turns) {
            if (share.running == 0) {
                return share;
            }
            least = least == null || share.running < least.running ? share : least;
        }
        return least;
    }

    private boolean hasRoomFor(Share share) {
        int all = running.size();
        int quick = all - olderThan(SLOW_AFTER_NS);
        return share.running == 0
                ? quick < 2 * limit && all < 3 * cap
                : quick < limit && share.running < cap && all < 2 * cap;
    }

    private void dequeue(Share share, Job job) {
        share.queue.remove(job.callback.id());
        waiting--;
        turns.remove(share);
        if (!share.queue.isEmpty()) {
            turns.add(share);
        }
    }

    private void ended(Job job) {
        running.remove(job.callback.id());
        Share share = Objects.requireNonNull(shares.get(resourceOf(job.callback)));
        share.running--;
        share.isTrivial = clock.getAsLong() - job.beganNs - job.overheadNs < TRIVIAL_NS;
        forgetIfIdle(share, job.callback);
    }

    private void forgetIfIdle(Share share, Callback callback) {
        if (share.running == 0 && share.queue.isEmpty()) {
            shares.remove(resourceOf(callback));
        }
    }

    /** Interrupts the call if it is running. */
    synchronized void interrupt(Callback callback) {
        Job started = running.get(callback.id());
        if (started != null && started.thread != null) {
            started.thread.interrupt();
        }
    }

    /** Removes the call if it waits, and then returns true. */
    synchronized boolean remove(Callback callback) {
        Share share = shares.get(resourceOf(callback));
        Job queued = share == null ? null : share.queue.get(callback.id());
        if (share == null || queued == null) {
            return false;
        }
        dequeue(share, queued);
        forgetIfIdle(share, callback);
        return true;
    }

    synchronized boolean isQueued(Callback callback) {
        Share share = shares.get(resourceOf(callback));
        return share != null && share.queue.containsKey(callback.id());
    }

    synchronized int running() {
        return running.size();
    }

    synchronized int waiting() {
        return waiting;
    }

    /** The number of calls that wait, of the resources whose oldest call has waited for longer than {@code ns}. */
    synchronized int delayed(long ns) {
        long addedBefore = clock.getAsLong() - ns;
        return turns.stream()
                .filter(share -> share.oldest().addedNs - addedBefore < 0)
                .mapToInt(share -> share.queue.size())
                .sum();
    }

    /** The number of calls that have been running for longer than {@code ns}. */
    synchronized int olderThan(long ns) {
        long beganBefore = clock.getAsLong() - ns;
        int older = 0;
        for (Job job : running.values()) {
            if (job.beganNs - beganBefore >= 0) {
                break;
            }
            older++;
        }
        return older;
    }

    synchronized void close() {
        closed = true;
        turns.forEach(share -> share.queue.clear());
        turns.clear();
        waiting = 0;
    }
}
