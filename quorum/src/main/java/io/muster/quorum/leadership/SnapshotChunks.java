package io.muster.quorum.leadership;

import java.util.concurrent.Semaphore;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Sends each chunk of a snapshot when Ratis passes the next one, or ends the stream. Ratis notes a chunk only after sending it. If the
 * reply arrives before that, it fails and sends the whole snapshot again.
 *
 * <p>It also limits the chunks in flight. Ratis's own limit makes the sender wait for the timeout of a chunk even if the call has failed, and
 * a voter that returns meanwhile would get nothing. Thread-safe.
 */
public final class SnapshotChunks implements ClientInterceptor {
    /** How long Ratis waits for the reply to a chunk. */
    public static final int TIMEOUT_MS = 24_000;

    /** Enough to fill gRPC's window. */
    static final int IN_FLIGHT = 8;

    private static final String METHOD =
            MethodDescriptor.generateFullMethodName(RaftServerProtocolServiceGrpc.SERVICE_NAME, "installSnapshot");

    private static final ThreadLocal<Boolean> IS_SENDER = ThreadLocal.withInitial(() -> false);

    /** Makes it act on the calls that this thread starts. Those of the application's own Ratis servers pass unchanged. */
    static void applyToThisThread() {
        IS_SENDER.set(true);
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        if (!METHOD.equals(method.getFullMethodName()) || !IS_SENDER.get()) {
            return call;
        }
        return new SimpleForwardingClientCall<>(call) {
            private final Semaphore window = new Semaphore(IN_FLIGHT);
            private volatile boolean isClosed;
            private @Nullable Q held;

            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onMessage(A reply) {
                                window.release();
                                super.onMessage(reply);
                            }

                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                try {
                                    super.onClose(status, trailers);
                                } finally {
                                    isClosed = true;
                                    window.release();
                                }
                            }
                        },
                        headers);
            }

            @Override
            public void sendMessage(Q chunk) {
                sendHeld();
                held = chunk;
            }

            @Override
            public void halfClose() {
                sendHeld();
                super.halfClose();
            }

            private void sendHeld() {
                Q chunk = held;
                held = null;
                if (chunk == null) {
                    return;
                }
                try {
                    window.acquire();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw Status.CANCELLED.withCause(e).asRuntimeException();
                }
                if (isClosed) {
                    throw Status.CANCELLED.withDescription("the call has ended").asRuntimeException();
                }
                super.sendMessage(chunk);
            }
        };
    }
}
