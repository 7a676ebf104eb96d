package io.muster.agent.rpc;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientResponseObserver;
import io.muster.client.transport.Channels;
import io.muster.logging.SafeLogger;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One streaming call to a voter, on a connection of its own. Its events come on gRPC's threads and take no lock. */
abstract class VoterCall<Q, A> implements ClientResponseObserver<Q, A> {
    private static final SafeLogger LOG = SafeLogger.of(VoterCall.class);

    final String endpoint;

    private final Runnable onNews;
    private volatile @Nullable ManagedChannel channel;
    private volatile Status.@Nullable Code end;
    private volatile int voterId = -1;
    private volatile boolean isWaiting = true;
    private final AtomicBoolean hasNewAnswer = new AtomicBoolean();

    /** Used only by {@link #elapse} and its caller. */
    private long silentNs;

    /** @param onNews called when the call has ended, or has learned something; must return at once */
    VoterCall(String endpoint, Runnable onNews) {
        this.endpoint = endpoint;
        this.onNews = onNews;
    }

    abstract void start(Channel opened);

    void open(Channels channels) {
        try {
            ManagedChannel opened = SessionClient.open(channels, endpoint);
            channel = opened;
            start(opened);
        } catch (RuntimeException e) {
            onError(e);
        }
    }

    final void tellNews() {
        onNews.run();
    }

    /** True if it is connected, and no answer is outstanding. */
    final boolean isIdle() {
        return isConnected() && !isWaiting;
    }

    final void expectAnswer() {
        isWaiting = true;
    }

    final void answeredBy(int voter) {
        voterId = voter;
        isWaiting = false;
        hasNewAnswer.set(true);
    }

    /** Counts {@code stepNs} as silence if an answer is outstanding. Returns how long an answer took that arrived in this step, or 0. */
    final long elapse(long stepNs) {
        long tookNs = 0;
        if (hasNewAnswer.getAndSet(false)) {
            tookNs = silentNs;
            silentNs = 0;
        }
        silentNs += isWaiting ? stepNs : 0;
        return tookNs;
    }

    final long silentNs() {
        return silentNs;
    }

    /** The node that has answered; -1 if none has. */
    final int voterId() {
        return voterId;
    }

    final boolean isConnected() {
        return voterId >= 0 && end == null;
    }

    final boolean hasEnded() {
        return end != null;
    }

    /** True if the node is of another cluster, or is no voter. */
    final boolean wasRefused() {
        return end == Status.Code.UNIMPLEMENTED || end == Status.Code.FAILED_PRECONDITION;
    }

    @Override
    public final void onError(Throwable failure) {
        if (end == null) {
            end = Status.fromThrowable(failure).getCode();
            LOG.debug("A stream to the voter at {} was closed: {}", endpoint, failure.toString());
            tellNews();
        }
    }

    @Override
    public final void onCompleted() {
        end = Status.Code.OK;
        tellNews();
    }

    void close() {
        ManagedChannel opened = channel;
        if (opened != null) {
            opened.shutdownNow();
        }
    }
}
