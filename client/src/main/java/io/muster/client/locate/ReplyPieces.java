package io.muster.client.locate;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A reply that arrives in pieces. The node sends only a little more than was read, so a slow reader fills neither its own
 * memory nor the node's. Read by one thread.
 *
 * @param <T> a piece
 */
final class ReplyPieces<T> implements ClientResponseObserver<Object, T>, AutoCloseable {
    /** Pieces that may arrive before they are read. */
    private static final int AHEAD = 2;

    /** Each gives the next piece, gives null at the end, or throws the failure. */
    private final BlockingQueue<Supplier<@Nullable T>> arrived = new LinkedBlockingQueue<>();

    private @Nullable ClientCallStreamObserver<Object> call;
    private @Nullable T current;

    @Override
    public void beforeStart(ClientCallStreamObserver<Object> started) {
        started.disableAutoRequestWithInitial(AHEAD);
        call = started;
    }

    @Override
    public void onNext(T piece) {
        arrived.add(() -> piece);
    }

    @Override
    public void onError(Throwable failure) {
        arrived.add(() -> {
            throw Status.fromThrowable(failure).asRuntimeException(Status.trailersFromThrowable(failure));
        });
    }

    @Override
    public void onCompleted() {
        arrived.add(() -> null);
    }

    /**
     * Waits for the next piece, which is then the current one.
     *
     * @throws io.grpc.StatusRuntimeException if the reply failed; DEADLINE_EXCEEDED if nothing arrived in time
     */
    void advance(long timeoutMs) {
        try {
            Supplier<@Nullable T> next = arrived.poll(Math.max(1, timeoutMs), TimeUnit.MILLISECONDS);
            if (next == null) {
                close();
                throw Status.DEADLINE_EXCEEDED.asRuntimeException();
            }
            current = next.get();
            if (current != null && call != null) {
                call.request(1);
            }
        } catch (InterruptedException e) {
            close();
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withDescription("Interrupted.").withCause(e).asRuntimeException();
        }
    }

    /** The current piece; null after the last one. */
    @Nullable
    T current() {
        return current;
    }

    /** Tells the node that nobody reads on; without effect after the end. */
    @Override
    public void close() {
        if (call != null) {
            try {
                call.cancel("cancelled by the reader", null);
            } catch (RejectedExecutionException closed) {
                // The close of the client has ended the call.
            }
        }
    }
}
