package io.muster.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.muster.security.Identity;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Channels that a test can cut, as a broken link would: calls go on without an answer. When the link is restored, the calls of before fail,
 * because what was lost in between never arrives. Thread-safe.
 */
public final class SeverableChannels implements Channels, ClientInterceptor {
    private final Channels channels;
    private final Set<Call<?, ?>> calls = ConcurrentHashMap.newKeySet();
    private volatile boolean cut;

    public SeverableChannels(Channels channels) {
        this.channels = channels;
    }

    /** Cuts or restores the link to all other nodes. */
    public void cut(boolean nowCut) {
        cut = nowCut;
        if (nowCut) {
            calls.forEach(call -> call.severed = true);
        } else {
            List.copyOf(calls).stream()
                    .filter(call -> call.severed)
                    .forEach(call -> call.cancel("the link was cut", null));
        }
    }

    @Override
    public ManagedChannelBuilder<?> to(String endpoint) {
        return channels.to(endpoint).intercept(this);
    }

    @Override
    public ManagedChannelBuilder<?> to(InetAddress address, int port) {
        return channels.to(address, port).intercept(this);
    }

    @Override
    public Runnable onChange(Runnable renewal) {
        return channels.onChange(renewal);
    }

    @Override
    public Optional<Identity> identity() {
        return channels.identity();
    }

    @Override
    public Channels forLeases() {
        return channels.forLeases().map(builder -> builder.intercept(this));
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        Call<Q, A> call = new Call<>(next.newCall(method, options));
        calls.add(call);
        call.severed |= cut;
        return call;
    }

    private final class Call<Q, A> extends SimpleForwardingClientCall<Q, A> {
        private volatile boolean severed;

        Call(ClientCall<Q, A> call) {
            super(call);
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            super.start(
                    new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onMessage(A message) {
                            if (severed) {
                                request(1);
                            } else {
                                super.onMessage(message);
                            }
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            calls.remove(Call.this);
                            boolean isOwn = status.getCode() == Status.Code.DEADLINE_EXCEEDED;
                            if (severed && !isOwn) {
                                super.onClose(Status.UNAVAILABLE.withDescription("the link was cut"), new Metadata());
                            } else {
                                super.onClose(status, trailers);
                            }
                        }
                    },
                    headers);
        }

        @Override
        public void sendMessage(Q message) {
            if (!severed) {
                super.sendMessage(message);
            }
        }
    }
}
