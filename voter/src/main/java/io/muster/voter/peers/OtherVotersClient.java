package io.muster.voter.peers;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.muster.client.transport.Channels;
import io.muster.client.transport.OpenChannels;
import io.muster.controller.lease.ReportSource;
import io.muster.controller.liveness.SecondVoter;
import io.muster.logging.SafeLogger;
import io.muster.net.HostPort;
import io.muster.rpc.v1.ConfirmDeathReply;
import io.muster.rpc.v1.ConfirmDeathRequest;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.rpc.v1.PromiseReport;
import io.muster.rpc.v1.PromiseReportRequest;
import io.muster.rpc.v1.SessionServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks the other voters over gRPC to report their promises, or to confirm a death. Thread-safe; never blocks. */
public final class OtherVotersClient implements SecondVoter, ReportSource, AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(OtherVotersClient.class);
    private static final long CONFIRM_TIMEOUT_MS = 1_000;

    /** Longer, because no broker is fenced without reports, however slow the voters are. */
    private static final long REPORT_TIMEOUT_MS = 2_000;

    /** The interval of the requests that test an open connection. */
    static final long PING_NS = TimeUnit.SECONDS.toNanos(4);

    private static final ConfirmDeathRequest PING =
            ConfirmDeathRequest.newBuilder().setBrokerId(-1).build();

    private final OpenChannels channels;
    private final PromiseReportRequest reportRequest;
    private final Supplier<Set<Integer>> otherVoters;
    private final Supplier<Set<Integer>> reporters;
    private final IntFunction<Optional<HostPort>> listeners;
    private final List<HostPort> bootstrap;
    private final LongSupplier nanoClock;

    /** The voters whose report is outstanding. */
    private final Set<HostPort> awaited = ConcurrentHashMap.newKeySet();

    /** When the last ping was sent that each voter has answered. */
    private final Map<HostPort, Long> pingedNs = new ConcurrentHashMap<>();

    private boolean closed;

    /**
     * @param reporters the other voters, including those that a change in progress removes
     * @param listeners the gRPC listener of a voter, if it is known
     * @param bootstrap asked in place of a voter whose listener is unknown
     */
    public OtherVotersClient(
            Channels channels,
            String clusterId,
            Supplier<Set<Integer>> otherVoters,
            Supplier<Set<Integer>> reporters,
            IntFunction<Optional<HostPort>> listeners,
            List<HostPort> bootstrap,
            LongSupplier nanoClock) {
        this.channels = new OpenChannels(channels);
        this.reportRequest =
                PromiseReportRequest.newBuilder().setClusterId(clusterId).build();
        this.otherVoters = otherVoters;
        this.reporters = reporters;
        this.listeners = listeners;
        this.bootstrap = List.copyOf(bootstrap);
        this.nanoClock = nanoClock;
    }

    @Override
    public Set<Integer> otherVoters() {
        return otherVoters.get();
    }

    /**
     * Opens missing connections and replaces silent ones, so that a failover waits for no handshake or class loading. Call it periodically:
     * a follower asks for no reports.
     */
    public void keepConnected() {
        Set<HostPort> servers = servers(otherVoters().stream());
        pingedNs.keySet().retainAll(servers);
        long nowNs = nanoClock.getAsLong();
        for (HostPort server : servers) {
            if (!channels.isReady(server) || nowNs - pingedNs.getOrDefault(server, nowNs - PING_NS) >= PING_NS) {
                ask(
                        SessionServiceGrpc.getConfirmDeathMethod(),
                        PING,
                        CONFIRM_TIMEOUT_MS,
                        new Reply<>(server, reply -> pingedNs.put(server, nowNs), () -> {}));
            }
        }
    }

    @Override
    public void askAll(int broker, String incarnation, Consumer<ConfirmDeathReply> onReply) {
        ConfirmDeathRequest request = ConfirmDeathRequest.newBuilder()
                .setBrokerId(broker)
                .setIncarnation(incarnation)
                .build();
        for (HostPort server : servers(otherVoters().stream().filter(voter -> voter != broker))) {
            ask(
                    SessionServiceGrpc.getConfirmDeathMethod(),
                    request,
                    CONFIRM_TIMEOUT_MS,
                    new Reply<>(server, onReply, () -> {}));
        }
    }

    @Override
    public void askAll(Consumer<PromiseReport> onReport) {
        for (HostPort server : servers(reporters.get().stream())) {
            if (awaited.add(server)) {
                ask(
                        LeaseServiceGrpc.getReportPromisesMethod(),
                        reportRequest,
                        REPORT_TIMEOUT_MS,
                        new Reply<>(server, onReport, () -> awaited.remove(server)));
            }
        }
    }

    /** The connection to a voter's listener, if it is open and not known to be silent. */
    public synchronized Optional<Channel> openTo(HostPort server) {
        return !closed && channels.isReady(server) ? Optional.of(channels.to(server)) : Optional.empty();
    }

    /** The channel to a voter's listener, which connects if it has to; empty after {@link #close}. */
    public synchronized Optional<Channel> connectTo(HostPort server) {
        return closed ? Optional.empty() : Optional.of(channels.to(server));
    }

    private Set<HostPort> servers(Stream<Integer> voters) {
        return voters.flatMap(voter -> listeners.apply(voter).map(Stream::of).orElseGet(bootstrap::stream))
                .collect(Collectors.toSet());
    }

    private synchronized <Q, A> void ask(MethodDescriptor<Q, A> method, Q request, long timeoutMs, Reply<A> reply) {
        if (closed) {
            return;
        }
        try {
            CallOptions options =
                    CallOptions.DEFAULT.withExecutor(Runnable::run).withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
            ClientCalls.asyncUnaryCall(channels.to(reply.server()).newCall(method, options), request, reply);
        } catch (RuntimeException e) {
            reply.onError(e); // an invalid address must not stop the liveness thread
        }
    }

    private record Reply<A>(HostPort server, Consumer<A> onReply, Runnable onEnd) implements StreamObserver<A> {
        @Override
        public void onNext(A reply) {
            onEnd.run(); // first, because the reply may prompt the next request
            onReply.accept(reply);
        }

        @Override
        public void onError(Throwable failure) {
            onEnd.run();
            LOG.debug("The voter at {} did not answer: {}", server, failure.toString());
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
