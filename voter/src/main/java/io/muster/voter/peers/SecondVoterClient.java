package io.muster.voter.peers;

import io.grpc.stub.StreamObserver;
import io.muster.client.transport.Channels;
import io.muster.client.transport.OpenChannels;
import io.muster.controller.liveness.SecondVoter;
import io.muster.logging.SafeLogger;
import io.muster.net.HostPort;
import io.muster.rpc.v1.ConfirmDeathReply;
import io.muster.rpc.v1.ConfirmDeathRequest;
import io.muster.rpc.v1.SessionServiceGrpc;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Asks the other voters over gRPC to confirm a death. Thread-safe. */
public final class SecondVoterClient implements SecondVoter, AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(SecondVoterClient.class);
    private static final long TIMEOUT_MS = 1_000;

    private final OpenChannels channels;
    private final Supplier<Set<Integer>> otherVoters;
    private final IntFunction<Optional<HostPort>> listeners;
    private final List<HostPort> bootstrap;
    private boolean closed;

    /**
     * @param listeners the gRPC listener of a voter, if it is known
     * @param bootstrap asked in place of a voter whose listener is unknown
     */
    public SecondVoterClient(
            Channels channels,
            Supplier<Set<Integer>> otherVoters,
            IntFunction<Optional<HostPort>> listeners,
            List<HostPort> bootstrap) {
        this.channels = new OpenChannels(channels);
        this.otherVoters = otherVoters;
        this.listeners = listeners;
        this.bootstrap = List.copyOf(bootstrap);
    }

    @Override
    public Set<Integer> otherVoters() {
        return otherVoters.get();
    }

    /** Opens missing connections and replaces silent ones, so that a failover waits for no handshake or class loading. Call it periodically. */
    public void keepConnected() {
        var unused = confirmation(-1, "");
    }

    @Override
    public void askAll(int broker, String incarnation, Consumer<ConfirmDeathReply> onReply) {
        Set<HostPort> servers = new HashSet<>();
        for (int voter : otherVoters()) {
            if (voter != broker) {
                servers.addAll(listeners.apply(voter).map(List::of).orElse(bootstrap));
            }
        }
        ConfirmDeathRequest request = ConfirmDeathRequest.newBuilder()
                .setBrokerId(broker)
                .setIncarnation(incarnation)
                .build();
        servers.forEach(server -> ask(server, request, new Reply(server, onReply)));
    }

    private synchronized void ask(HostPort server, ConfirmDeathRequest request, Reply reply) {
        if (closed) {
            return;
        }
        try {
            SessionServiceGrpc.newStub(channels.to(server))
                    .withExecutor(Runnable::run)
                    .withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .confirmDeath(request, reply);
        } catch (RuntimeException e) {
            reply.onError(e); // an invalid address must not stop the liveness thread
        }
    }

    private record Reply(HostPort server, Consumer<ConfirmDeathReply> onReply)
            implements StreamObserver<ConfirmDeathReply> {
        @Override
        public void onNext(ConfirmDeathReply reply) {
            onReply.accept(reply);
        }

        @Override
        public void onError(Throwable failure) {
            LOG.debug("The voter at {} cannot confirm a death: {}", server, failure.toString());
        }

        @Override
        public void onCompleted() {}
    }

    @Override
    public synchronized void close() {
        closed = true;
        channels.close();
    }
}
