package io.muster.voter.rpc;

import io.grpc.Context;
import io.muster.agent.rpc.SessionClient;
import io.muster.client.transport.Channels;
import io.muster.controller.session.RelayTransport;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionUp;
import java.util.function.Consumer;

/** Carries each relayed session to the controller on its own gRPC connection, with this voter's certificate. Thread-safe. */
public record RelayClient(Channels channels) implements RelayTransport {
    private static final long STREAM = 1;

    @Override
    public Upstream open(String endpoint, Consumer<SessionDown> onMessage, Consumer<String> onEnd) {
        SessionClient client = new SessionClient(channels, new Events(onMessage, onEnd));
        // In the context of the broker's call, the end of that call would cancel the stream and discard a farewell.
        Context.ROOT.run(() -> client.connect(STREAM, endpoint));
        return new Upstream() {
            @Override
            public void send(SessionUp message) {
                client.send(STREAM, message);
            }

            @Override
            public void whenWritable(Runnable action) {
                client.whenWritable(STREAM, action);
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }

    private record Events(Consumer<SessionDown> onMessage, Consumer<String> onEnd) implements SessionClient.Events {
        @Override
        public void connected(long stream) {}

        @Override
        public void disconnected(long stream, String because) {
            onEnd.accept(because);
        }

        @Override
        public void received(long stream, SessionDown message) {
            onMessage.accept(message);
        }
    }
}
