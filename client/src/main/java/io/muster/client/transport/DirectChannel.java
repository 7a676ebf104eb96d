package io.muster.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls a service of this process without a socket, and without serializing the messages. Both sides get their events on one thread, never
 * inside a call of their own. There are no server interceptors, deadlines or flow control, so it suits only streams of few messages
 * whose handlers do not block. Thread-safe.
 */
public final class DirectChannel extends Channel {
    private final ServerServiceDefinition service;
    private final Executor thread;

    /** @param thread runs tasks one at a time, in order */
    public DirectChannel(ServerServiceDefinition service, Executor thread) {
        this.service = service;
        this.thread = thread;
    }

    @Override
    @SuppressWarnings("unchecked") // one name has one pair of types
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return new Call<>((ServerMethodDefinition<Q, A>)
                Objects.requireNonNull(service.getMethod(method.getFullMethodName()), method.getFullMethodName()));
    }

    @Override
    public String authority() {
        return "this process";
    }

    private final class Call<Q, A> extends ClientCall<Q, A> {
        private final ServerMethodDefinition<Q, A> method;

        // Used only on the thread.
        private ClientCall.Listener<A> client = new ClientCall.Listener<>() {};
        private ServerCall.Listener<Q> server = new ServerCall.Listener<>() {};

        private volatile boolean hasEnded;

        Call(ServerMethodDefinition<Q, A> method) {
            this.method = method;
        }

        @Override
        public void start(ClientCall.Listener<A> listener, Metadata headers) {
            unlessEnded(() -> {
                client = listener;
                server = method.getServerCallHandler().startCall(new ServerSide(), headers);
                listener.onReady();
            });
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendMessage(Q message) {
            unlessEnded(() -> server.onMessage(message));
        }

        @Override
        public void halfClose() {
            unlessEnded(() -> server.onHalfClose());
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            unlessEnded(() ->
                    end(Status.CANCELLED.withDescription(message).withCause(cause), ServerCall.Listener::onCancel));
        }

        private void unlessEnded(Runnable event) {
            try {
                thread.execute(() -> {
                    try {
                        if (!hasEnded) {
                            event.run();
                        }
                    } catch (RuntimeException | Error e) {
                        end(Status.fromThrowable(e), ServerCall.Listener::onCancel);
                    }
                });
            } catch (RejectedExecutionException threadHasEnded) {
                hasEnded = true;
            }
        }

        private void end(Status status, Consumer<ServerCall.Listener<Q>> tellServer) {
            if (!hasEnded) {
                hasEnded = true;
                client.onClose(status, new Metadata());
                tellServer.accept(server);
            }
        }

        private final class ServerSide extends ServerCall<Q, A> {
            @Override
            public void request(int messages) {}

            @Override
            public void sendHeaders(Metadata headers) {}

            @Override
            public void sendMessage(A message) {
                unlessEnded(() -> client.onMessage(message));
            }

            @Override
            public void close(Status status, Metadata trailers) {
                unlessEnded(() -> end(status, ServerCall.Listener::onComplete));
            }

            @Override
            public boolean isCancelled() {
                return hasEnded;
            }

            @Override
            public MethodDescriptor<Q, A> getMethodDescriptor() {
                return method.getMethodDescriptor();
            }
        }
    }
}
