package io.muster.agent.shell;

import io.muster.agent.core.AgentCore;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.port.PreparationHandle;
import io.muster.agent.rpc.SessionClient;
import io.muster.client.feed.FeedListener;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.SessionDown;
import io.muster.task.ComputeSlots;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The queue of inputs for the agent's thread. Thread-safe. The session goes first, because the lease rests on it; then releases that
 * have ended, because the next owners wait for them. When {@link #MAX_FEED_STEPS} steps of the feed are waiting, the feed's thread blocks.
 * Other inputs are bounded by their causes: one callback for each partition, one renewal for each heartbeat.
 *
 * <p>All but those two kinds of input are bulk work, and are handed out only with a compute slot. The session is served meanwhile.
 *
 * <p>A closing agent needs no slot, nor do the later slices of a change of more than 1,000 replicas.
 */
final class Inbox implements SessionClient.Events, FeedListener {
    /** Most steps of the feed that wait. */
    private static final int MAX_FEED_STEPS = 64;

    /** Most returns of calls in one input. */
    static final int RETURNS_AT_ONCE = 256;

    /** One input of the core, with the time at which it is given. */
    interface Input {
        void to(AgentCore core, long nowNs);
    }

    private final Queue<Input> session = new ConcurrentLinkedQueue<>();
    private final Queue<Input> urgent = new ConcurrentLinkedQueue<>();
    private final Queue<Input> others = new ConcurrentLinkedQueue<>();
    /** The returns that wait, by the id of their call. One input of {@link #others} stands for them all. Guarded by itself. */
    private final SequencedMap<Long, Input> returns = new LinkedHashMap<>();
    /** Has a permit if an input was added or the slot was granted since the reader last looked. */
    private final Semaphore news = new Semaphore(0);

    private final ComputeSlots.Slot slot;
    /** The reader has taken bulk work in this turn. */
    private boolean usesSlot;

    /** The slot was not free when the reader asked for it. */
    private boolean hasQueued;

    private final Semaphore feedRoom = new Semaphore(MAX_FEED_STEPS);
    private volatile boolean hurries;
    private volatile boolean closed;

    /** @param onSlot wakes a reader that waits elsewhere until {@link #mayCompute} */
    Inbox(ComputeSlots slots, Runnable onSlot) {
        this.slot = slots.slot(() -> {
            news.release();
            onSlot.run();
        });
    }

    void add(Input input) {
        others.add(input);
        news.release();
    }

    void addUrgent(Input input) {
        urgent.add(input);
        news.release();
    }

    private void addSession(Input input) {
        session.add(input);
        news.release();
    }

    /** Makes the agent take a turn. */
    void wake() {
        if (urgent.isEmpty()) {
            addUrgent((core, nowNs) -> {});
        }
    }

    /** True if an event of the session waits. Timeouts of the session must not be checked before it is taken. */
    boolean hasSessionInput() {
        return !session.isEmpty();
    }

    /** The next input; null if none arrives within {@code waitNs}. */
    @Nullable
    Input take(long waitNs) throws InterruptedException {
        long deadlineNs = System.nanoTime() + waitNs;
        do {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            news.drainPermits();
            Input input = poll();
            if (input != null) {
                return input;
            }
        } while (deadlineNs - System.nanoTime() > 0
                && news.tryAcquire(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS));
        return null;
    }

    /** The next input; null if none is waiting. */
    @Nullable
    Input poll() {
        Input first = session.poll();
        first = first == null ? urgent.poll() : first;
        return first == null && mayCompute() ? others.poll() : first;
    }

    /** True if this turn may do bulk work. Otherwise it requests the slot if such work is waiting. */
    boolean mayCompute() {
        if (!usesSlot && !others.isEmpty()) {
            usesSlot = slot.tryAcquire() || hurries;
            hasQueued |= !usesSlot;
        }
        return usesSlot;
    }

    /** True if this turn has the slot, and had to wait for it. */
    boolean hasQueued() {
        return usesSlot && hasQueued;
    }

    /** From now on bulk work does not wait for a slot: the agent is closing, and has a deadline. */
    void hurry() {
        hurries = true;
        news.release();
    }

    /** Lets other members compute. A request for a slot keeps its place. */
    void turnEnds() {
        if (usesSlot) {
            usesSlot = false;
            hasQueued = false;
            slot.release();
        }
    }

    /** True if the feed has delivered steps that the agent has not taken yet. */
    boolean hasFeedSteps() {
        return feedRoom.availablePermits() < MAX_FEED_STEPS;
    }

    /** The queue is no longer read, so the feed must not block. */
    void close() {
        closed = true;
        slot.release();
        feedRoom.release(MAX_FEED_STEPS);
    }

    @Override
    public void connected(long stream) {
        addSession((core, nowNs) -> core.connected(stream, nowNs));
    }

    @Override
    public void disconnected(long stream, String because) {
        addSession((core, nowNs) -> core.disconnected(stream, because, nowNs));
    }

    @Override
    public void received(long stream, SessionDown message) {
        addSession((core, nowNs) -> core.received(stream, message, nowNs));
    }

    void controllerAnnounced(String endpoint, long epoch) {
        addSession((core, nowNs) -> core.controllerAnnounced(endpoint, epoch, nowNs));
    }

    @Override
    public void replaced(MetadataImage image) {
        addFeedStep((core, nowNs) -> core.imageReplaced(image, nowNs));
    }

    @Override
    public void applied(List<Applied> batches) {
        addFeedStep((core, nowNs) -> batches.forEach(batch -> core.applied(batch, nowNs)));
    }

    @Override
    public void diverged() {
        addFeedStep(AgentCore::feedDiverged);
    }

    private void addFeedStep(Input step) {
        if (closed) {
            return;
        }
        awaitFeedRoom();
        add((core, nowNs) -> {
            feedRoom.release();
            step.to(core, nowNs);
        });
    }

    /** All feeds share a few threads, so the pool replaces this one while it waits. */
    private void awaitFeedRoom() {
        try {
            ForkJoinPool.managedBlock(new ForkJoinPool.ManagedBlocker() {
                @Override
                public boolean isReleasable() {
                    return feedRoom.tryAcquire();
                }

                @Override
                public boolean block() {
                    feedRoom.acquireUninterruptibly();
                    return true;
                }
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void callbackReturned(Callback callback, @Nullable Throwable failure) {
        // Checked on the agent's thread, which is also the one that cancels.
        Optional<PreparationHandle> preparation =
                callback instanceof Callback.Prepare prepare ? Optional.of(prepare.preparation()) : Optional.empty();
        Input returned = (core, nowNs) -> preparation
                .flatMap(PreparationHandle::runningCancelActions)
                .ifPresentOrElse(
                        actions -> {
                            var unused = actions.whenComplete((done, error) -> callbackReturned(callback, failure));
                        },
                        () -> core.callbackReturned(callback.id(), failure, nowNs));
        if (callback.kind() == CallbackKind.RELEASE || callback.kind() == CallbackKind.BEFORE_RELEASE) {
            addUrgent(returned);
        } else {
            boolean isFirst;
            synchronized (returns) {
                isFirst = returns.isEmpty();
                returns.put(callback.id(), returned);
            }
            if (isFirst) {
                add(this::takeReturns); // outside the lock: the woken reader often preempts this thread
            }
        }
    }

    /**
     * The rest goes to the end of the queue. So the feed never waits behind more than one slice, and the broker does not look stuck to the
     * controller although a busy JVM gives it few turns.
     */
    private void takeReturns(AgentCore core, long nowNs) {
        List<Input> slice = new ArrayList<>();
        synchronized (returns) {
            while (slice.size() < RETURNS_AT_ONCE && !returns.isEmpty()) {
                slice.add(returns.pollFirstEntry().getValue());
            }
            if (!returns.isEmpty()) {
                add(this::takeReturns);
            }
        }
        slice.forEach(returned -> returned.to(core, nowNs));
    }

    /** True while the return of the call waits for a slot, which can take longer than its timeout in an overloaded JVM. */
    boolean hasReturned(long callbackId) {
        synchronized (returns) {
            return returns.containsKey(callbackId);
        }
    }

    void ownershipChanged(OwnershipHandle ownership) {
        addUrgent((core, nowNs) -> core.ownershipChanged(ownership, nowNs));
    }
}
