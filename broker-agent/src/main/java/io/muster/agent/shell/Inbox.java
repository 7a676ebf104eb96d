package io.muster.agent.shell;

import io.muster.agent.core.AgentCore;
import io.muster.agent.core.Callback;
import io.muster.agent.core.CallbackKind;
import io.muster.agent.core.OwnershipHandle;
import io.muster.agent.core.PreparationHandle;
import io.muster.agent.rpc.SessionClient;
import io.muster.client.feed.FeedListener;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.SessionDown;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The queue of inputs for the agent's thread. Thread-safe. The session goes first, because the lease rests on it; then releases that
 * have ended, because the next owners wait for them. When {@link #MAX_FEED_STEPS} steps of the feed are waiting, the feed's thread blocks.
 * Other inputs are bounded by their causes: one callback for each partition, one renewal for each heartbeat.
 */
final class Inbox implements SessionClient.Events, FeedListener {
    /** Most steps of the feed that wait. */
    private static final int MAX_FEED_STEPS = 64;

    /** One input of the core, with the time at which it is given. */
    interface Input {
        void to(AgentCore core, long nowNs);
    }

    /** A renewal, and the stream that delivered it. */
    record Renewed(long stream, @Nullable LeaseRenewal renewal) {}

    private final Queue<Input> session = new ConcurrentLinkedQueue<>();
    private final Queue<Input> urgent = new ConcurrentLinkedQueue<>();
    private final Queue<Input> others = new ConcurrentLinkedQueue<>();
    /** One permit for each input that waits. */
    private final Semaphore waiting = new Semaphore(0);

    private final Semaphore feedRoom = new Semaphore(MAX_FEED_STEPS);
    private volatile boolean closed;
    private volatile Renewed newestRenewal = new Renewed(0, null);

    void add(Input input) {
        others.add(input);
        waiting.release();
    }

    private void addUrgent(Input input) {
        urgent.add(input);
        waiting.release();
    }

    private void addSession(Input input) {
        session.add(input);
        waiting.release();
    }

    /** True if an event of the session waits. Timeouts of the session must not be checked before it is taken. */
    boolean hasSessionInput() {
        return !session.isEmpty();
    }

    Renewed newestRenewal() {
        return newestRenewal;
    }

    /** The next input; null if none arrives within {@code waitNs}. */
    @Nullable
    Input take(long waitNs) throws InterruptedException {
        return waiting.tryAcquire(waitNs, TimeUnit.NANOSECONDS) ? next() : null;
    }

    /** The next input; null if none is waiting. */
    @Nullable
    Input poll() {
        return waiting.tryAcquire() ? next() : null;
    }

    private @Nullable Input next() {
        Input first = session.poll();
        first = first == null ? urgent.poll() : first;
        return first == null ? others.poll() : first;
    }

    /** The queue is no longer read, so the feed must not block. */
    void close() {
        closed = true;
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
        if (message.hasRenewal()) {
            newestRenewal = new Renewed(stream, message.getRenewal());
        }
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

    private void addFeedStep(Input step) {
        if (closed) {
            return;
        }
        feedRoom.acquireUninterruptibly();
        add((core, nowNs) -> {
            feedRoom.release();
            step.to(core, nowNs);
        });
    }

    void callbackReturned(Callback callback, @Nullable Throwable failure) {
        // Checked on the agent's thread, which is also the one that cancels.
        Input returned = (core, nowNs) -> Optional.ofNullable(callback.preparation())
                .flatMap(PreparationHandle::runningCancelActions)
                .ifPresentOrElse(
                        actions -> {
                            var unused = actions.whenComplete((done, error) -> callbackReturned(callback, failure));
                        },
                        () -> core.callbackReturned(callback.id(), failure, nowNs));
        if (callback.kind() == CallbackKind.RELEASE) {
            addUrgent(returned);
        } else {
            add(returned);
        }
    }

    void ownershipChanged(OwnershipHandle ownership) {
        addUrgent((core, nowNs) -> core.ownershipChanged(ownership, nowNs));
    }
}
