package io.muster.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.muster.config.ports.FreePorts;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The race inside gRPC cannot be forced, so an interceptor throws its exception. */
class StartRetryTest implements ClientInterceptor {
    private final List<Context> calls = new ArrayList<>();
    private int failingCalls;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        calls.add(Context.current());
        boolean fails = calls.size() <= failingCalls;
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                if (fails) {
                    throw new IllegalStateException("Resolution is pending");
                }
                super.start(listener, headers);
            }
        };
    }

    private void callAClosedPort() {
        int port = new FreePorts(new Random()).next();
        try (var channels = new OpenChannels(Channels.plain().map(builder -> builder.intercept(this)))) {
            var unused = NodeServiceGrpc.newBlockingStub(channels.to(new HostPort("127.0.0.1", port)))
                    .describeNode(DescribeNodeRequest.getDefaultInstance());
        }
    }

    @Test
    void aCallThatMeetsTheResetOfItsChannelIsReplaced() {
        failingCalls = 2;
        Context context = Context.current().fork();

        assertThatThrownBy(() -> context.run(this::callAClosedPort)).hasMessageStartingWith("UNAVAILABLE");
        assertThat(calls).containsExactly(context, context, context);
    }

    @Test
    void aLastingFailureReachesTheCaller() {
        failingCalls = Integer.MAX_VALUE;

        assertThatThrownBy(this::callAClosedPort).isInstanceOf(IllegalStateException.class);
    }
}
