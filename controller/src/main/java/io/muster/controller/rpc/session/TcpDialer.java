package io.muster.controller.rpc.session;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.muster.client.transport.Channels;
import io.muster.client.transport.SocketPair;
import io.muster.controller.liveness.Dialer;
import io.muster.controller.liveness.Dialled;
import io.muster.controller.liveness.Dialled.Answer;
import io.muster.net.ConnectProbe;
import io.muster.net.HostLookup;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.task.Threads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Dials brokers over TCP. Thread-safe; blocks only threads of its own, and those that knock at the doors of the dead are not those
 * that ask the living.
 */
public final class TcpDialer implements Dialer, AutoCloseable {
    private static final int KNOCK_THREADS = 16;
    private static final int ASK_THREADS = 4;
    private static final int MAX_QUEUED = 1024;

    private final Channels channels;
    private final String clusterId;
    private final int connectMs;
    private final int answerMs;
    private final Names names;
    /** May be outdated, so it serves only calls in which the node identifies itself. */
    private final Names lastKnown;

    private final ThreadPoolExecutor knocking = pool("muster-knock", KNOCK_THREADS);
    private final ThreadPoolExecutor asking = pool("muster-ask", ASK_THREADS);

    /** What a name means at this moment. */
    @FunctionalInterface
    interface Names {
        /** All addresses of both families. */
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    /**
     * @param channels how a node is asked who it is
     * @param connectMs how long a connection may take; at most {@link ConnectProbe#TIMEOUT_MS_MAX}
     * @param answerMs how long an answer may take then: longer than a busy process needs
     */
    public TcpDialer(Channels channels, String clusterId, int connectMs, int answerMs) {
        this(channels, clusterId, connectMs, answerMs, HostLookup::resolve, HostLookup::lastKnown);
    }

    TcpDialer(Channels channels, String clusterId, int connectMs, int answerMs, Names names) {
        this(channels, clusterId, connectMs, answerMs, names, names);
    }

    private TcpDialer(Channels channels, String clusterId, int connectMs, int answerMs, Names names, Names lastKnown) {
        this.lastKnown = lastKnown;
        this.channels = channels;
        this.clusterId = clusterId;
        this.connectMs = connectMs;
        this.answerMs = answerMs;
        this.names = names;
    }

    private static ThreadPoolExecutor pool(String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_QUEUED), Threads.daemons(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @Override
    public CompletionStage<Dialled> knock(String host, int port, Collection<String> also) {
        List<String> more = List.copyOf(also);
        return on(knocking, () -> dial(names, host, port, more, address -> knock(address, port, connectMs)));
    }

    @Override
    public CompletionStage<Dialled> ask(String host, int port) {
        return on(
                asking,
                () -> dial(lastKnown, host, port, List.of(), address -> {
                    Answer met = knock(address, port, connectMs);
                    return met.kind() == Dialled.Kind.ANSWERED ? who(address, port) : met;
                }));
    }

    /** Runs on one of the pool's threads; whatever goes wrong there has met nobody. */
    private static CompletionStage<Dialled> on(ThreadPoolExecutor pool, Supplier<Dialled> dial) {
        CompletableFuture<Dialled> result = new CompletableFuture<>();
        try {
            pool.execute(() -> {
                Dialled met = Dialled.nowhere();
                try {
                    met = dial.get();
                } finally {
                    result.complete(met);
                }
            });
        } catch (RejectedExecutionException busy) {
            result.complete(Dialled.nowhere());
        }
        return result;
    }

    /** Like {@link #knock}, on the calling thread. */
    public static Dialled probe(HostPort target, List<String> also, int connectMs) {
        return dial(
                HostLookup::resolve,
                target.host(),
                target.port(),
                also,
                address -> knock(address, target.port(), connectMs));
    }

    private static Dialled dial(
            Names names, String host, int port, List<String> also, Function<InetAddress, Answer> at) {
        Map<String, Answer> answers = new LinkedHashMap<>();
        try {
            List<InetAddress> addresses = new ArrayList<>(List.of(names.resolve(host)));
            for (String known : also) {
                addresses.add(InetAddress.getByName(known));
            }
            for (InetAddress address : addresses) {
                answers.computeIfAbsent(address.getHostAddress(), a -> at.apply(address));
            }
            return new Dialled(true, answers);
        } catch (UnknownHostException e) {
            return Dialled.nowhere();
        }
    }

    private static Answer knock(InetAddress address, int port, int connectMs) {
        return switch (ConnectProbe.at(address, port, connectMs)) {
            case ACCEPTED -> Answer.by("");
            case REFUSED -> Answer.REFUSED;
            case FAILED -> Answer.SILENT;
        };
    }

    private Answer who(InetAddress address, int port) {
        ManagedChannel channel =
                channels.to(address, port).intercept(SocketPair.SEND).build();
        try {
            DescribeNodeReply reply = NodeServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(answerMs, TimeUnit.MILLISECONDS)
                    .describeNode(DescribeNodeRequest.getDefaultInstance());
            return Answer.by(
                    reply.getClusterId().equals(clusterId) ? reply.getIncarnation() : "", reply.getConnection());
        } catch (StatusRuntimeException e) {
            return Answer.by("");
        } finally {
            channel.shutdownNow();
        }
    }

    @Override
    public void close() {
        knocking.shutdownNow();
        asking.shutdownNow();
    }
}
