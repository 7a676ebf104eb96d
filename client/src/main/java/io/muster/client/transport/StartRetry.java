package io.muster.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/**
 * Replaces a call that cannot start. In gRPC 1.85, a call that is created while another thread runs {@link
 * io.grpc.ManagedChannel#enterIdle} may throw an IllegalStateException at its start, before anything is sent. Stateless.
 */
final class StartRetry implements ClientInterceptor {
    private static final int ATTEMPTS_MAX = 10;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        Context context = Context.current();
        return new ForwardingClientCall<>() {
            private volatile ClientCall<Q, A> call = next.newCall(method, options);

            @Override
            protected ClientCall<Q, A> delegate() {
                return call;
            }

            @Override
            public void start(Listener<A> listener, Metadata headers) {
                for (int attempt = 1; attempt < ATTEMPTS_MAX; attempt++) {
                    try {
                        call.start(listener, headers);
                        return;
                    } catch (IllegalStateException e) {
                        context.run(() -> call = next.newCall(method, options));
                    }
                }
                call.start(listener, headers);
            }
        };
    }
}
