package io.muster.node.rpc;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.muster.client.transport.Channels;
import io.muster.client.transport.EventLoops;
import io.muster.client.transport.HeapBuffers;
import io.muster.client.transport.MessageLimits;
import io.muster.client.transport.SocketPair;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.net.HostPort;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.channel.ChannelHandlerContext;
import io.muster.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.muster.shaded.io.netty.channel.ChannelOption;
import io.muster.shaded.io.netty.channel.ServerChannel;
import io.muster.shaded.io.netty.channel.group.ChannelGroup;
import io.muster.shaded.io.netty.channel.group.DefaultChannelGroup;
import io.muster.shaded.io.netty.handler.codec.http2.Http2Error;
import io.muster.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.muster.shaded.io.netty.util.concurrent.FutureListener;
import io.muster.shaded.io.netty.util.concurrent.ImmediateEventExecutor;
import io.muster.task.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * The node's gRPC server, with the standard health service next to the node's own. Thread-safe.
 *
 * <p>The controller takes a refused connection as a sign that this process is dead. So the port opens before the first lease and
 * closes after the last guarded action.
 */
public final class RpcServer implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(RpcServer.class);
    private static final int METADATA_BYTES_MAX = 16 << 10;
    private static final long CLOSE_MS_MAX = 500;
    private static final int THREADS = 32;

    /**
     * Long enough for a broker to ping first, even if a notice has restarted its timer. A killed process keeps its sockets open while its
     * memory is freed. A ping that arrived then would stay unread, and turn the FIN that proof of death needs into a reset.
     */
    private static final int KEEP_ALIVE_S = 2 * Channels.KEEP_ALIVE_S + 5;

    /** The field keeps the filter, because the JDK forgets a logger that nobody refers to. */
    private static final Logger STREAM_LOG =
            Logger.getLogger(NettyServerBuilder.class.getPackageName() + ".NettyServerHandler");

    static {
        omitDepartedClients(STREAM_LOG);
    }

    private final Server server;
    private final ExecutorService executor = threads();
    private final EventLoops loops;
    private final HealthOnDemand health;

    /** The loops may outlive this server, so it closes connections that are still in their handshake itself. */
    private final ChannelGroup connections = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);

    private final List<ServerChannel> listeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> listenerLost = new CompletableFuture<>();
    private final FutureListener<Object> onEnd = ended -> noteEnd();
    private volatile boolean closed;

    private RpcServer(
            InetSocketAddress address,
            List<BindableService> services,
            Consumer<NettyServerBuilder> voter,
            EventLoops loops,
            BooleanSupplier isReady) {
        this.loops = loops;
        this.health = new HealthOnDemand(isReady);
        RequestBudget budget = new RequestBudget(ServerLimits.REQUESTS_BYTES_MAX, ServerLimits.CALLS_OF_ONE_CALLER_MAX);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .directExecutor()
                .callExecutor(new Inline(budget))
                .bossEventLoopGroup(loops.group())
                .workerEventLoopGroup(loops.group())
                .channelFactory(this::listener)
                .withChildOption(ChannelOption.ALLOCATOR, HeapBuffers.ALLOCATOR)
                .maxConcurrentCallsPerConnection(ServerLimits.CALLS_PER_CONNECTION_MAX)
                .flowControlWindow(ServerLimits.WINDOW_BYTES)
                .maxInboundMessageSize(MessageLimits.REQUEST_BYTES_MAX)
                .maxInboundMetadataSize(METADATA_BYTES_MAX)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(KEEP_ALIVE_S, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS)
                .intercept(SocketPair.COMPARE)
                .intercept(budget)
                .addStreamTracerFactory(budget)
                .addService(health.service());
        services.forEach(builder::addService);
        voter.accept(builder);
        server = builder.build();
    }

    /** Serves up to {@link #THREADS} calls at a time; more wait, except those of {@link Inline}. */
    private static ExecutorService threads() {
        ThreadPoolExecutor made = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                Threads.IDLE_S,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Threads.numberedDaemons("muster-rpc-"));
        made.allowCoreThreadTimeOut(true);
        return made;
    }

    private ServerChannel listener() {
        ServerChannel made = loops.newListener();
        made.pipeline()
                .addFirst(
                        new ConnectionLimiter(
                                ServerLimits.CONNECTIONS_MAX, ServerLimits.CONNECTIONS_OF_ONE_ADDRESS_MAX),
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext context, Object message) {
                                Channel connection = HeapBuffers.readingToHeap((Channel) message);
                                context.fireChannelRead(connection);
                                connections.add(connection);
                            }
                        });
        listeners.add(made);
        return made;
    }

    /**
     * Serves leases, sessions and {@link NodeService} on the thread that read the message. Handling a heartbeat never blocks, and thousands of
     * them a second would each wake another thread otherwise. A probe must be answered however busy the other threads are. A creation is
     * only queued for the controller, so it is served there too, unless it takes long to parse. All other calls may block, so they run on
     * the executor.
     */
    private final class Inline implements ServerCallExecutorSupplier {
        private static final int SMALL_REQUEST_BYTES = 4096;
        private static final String CREATE = AdminServiceGrpc.SERVICE_NAME + "/CreateResource";
        private static final Metadata.Key<String> COMPRESSION =
                Metadata.Key.of("grpc-encoding", Metadata.ASCII_STRING_MARSHALLER);

        private final RequestBudget budget;

        Inline(RequestBudget budget) {
            this.budget = budget;
        }

        @Override
        public <Q, A> Executor getExecutor(ServerCall<Q, A> call, Metadata metadata) {
            if (CREATE.equals(call.getMethodDescriptor().getFullMethodName()) && !metadata.containsKey(COMPRESSION)) {
                LongSupplier bytes = budget.currentRequestBytes();
                return task -> {
                    if (bytes.getAsLong() <= SMALL_REQUEST_BYTES) {
                        task.run();
                    } else {
                        executor.execute(task);
                    }
                };
            }
            String service = call.getMethodDescriptor().getServiceName();
            return LeaseServiceGrpc.SERVICE_NAME.equals(service)
                            || SessionServiceGrpc.SERVICE_NAME.equals(service)
                            || NodeServiceGrpc.SERVICE_NAME.equals(service)
                    ? Runnable::run
                    : executor;
        }
    }

    /**
     * Opens the port and serves.
     *
     * @param voter configures the server for a voter
     * @param loops closed with the server
     * @param isReady answers the gRPC health service
     * @throws MusterException UNAVAILABLE if the port cannot be opened
     */
    public static RpcServer open(
            InetSocketAddress address,
            List<BindableService> services,
            Consumer<NettyServerBuilder> voter,
            EventLoops loops,
            BooleanSupplier isReady) {
        try {
            RpcServer rpc = new RpcServer(address, services, voter, loops, isReady);
            rpc.server.start();
            rpc.watchListeners();
            return rpc;
        } catch (RuntimeException | Error e) {
            loops.close();
            throw e;
        } catch (IOException e) {
            loops.close();
            Throwable root = e.getCause() == null ? e : e.getCause();
            throw new MusterException(
                    ErrorCode.UNAVAILABLE,
                    "Cannot listen on listener " + HostPort.format(address.getHostString(), address.getPort()) + ": "
                            + root.getMessage() + ". Stop the process that uses the port, or choose another port.",
                    e);
        }
    }

    /** Opens a server that has its own event loops and always reports that it is serving. */
    public static RpcServer open(
            InetSocketAddress address, List<BindableService> services, Consumer<NettyServerBuilder> voter) {
        return open(address, services, voter, EventLoops.dedicated(), () -> true);
    }

    /** The port in use. */
    public int port() {
        return server.getPort();
    }

    /** The address that it listens on, as the operating system reports it. */
    public InetSocketAddress address() {
        return (InetSocketAddress) server.getListenSockets().get(0);
    }

    /**
     * Completes if the port closes, or an event loop ends, before {@link #close}; Netty does that after an OutOfMemoryError, for
     * example. Such a node looks dead to others, so it has to end.
     */
    public CompletionStage<Void> listenerLost() {
        return listenerLost;
    }

    private void watchListeners() {
        listeners.forEach(listener -> listener.closeFuture().addListener(onEnd));
        loops.executors().forEach(loop -> loop.terminationFuture().addListener(onEnd));
    }

    private void noteEnd() {
        if (!closed) {
            listenerLost.complete(null);
        }
    }

    /** Ends every call and closes the port. Idempotent. */
    @Override
    public void close() {
        closed = true;
        health.close();
        if (loops.isWhole()) {
            stopServer();
        } else { // gRPC would wait forever for a loop that has ended
            listeners.forEach(listener -> listener.close().awaitUninterruptibly(CLOSE_MS_MAX));
        }
        executor.shutdown();
        connections.close().awaitUninterruptibly(CLOSE_MS_MAX);
        loops.executors().forEach(loop -> loop.terminationFuture().removeListener(onEnd));
        loops.close();
    }

    private void stopServer() {
        server.shutdownNow();
        // A call that arrives during gRPC's close keeps its connection open, so this goes past gRPC's handler.
        connections.stream()
                .filter(Channel::isRegistered)
                .forEach(connection -> connection.eventLoop().execute(() -> closeSocket(connection)));
        try {
            if (!server.awaitTermination(CLOSE_MS_MAX, TimeUnit.MILLISECONDS)) {
                LOG.info("The gRPC port {} is closed; some calls are still in progress", server.getPort());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void closeSocket(Channel connection) {
        connection.unsafe().close(connection.voidPromise());
    }

    /** gRPC would warn, with a stack trace, about a client that disconnects before its reply is sent. The application's own filter stays. */
    static void omitDepartedClients(Logger log) {
        if (log.getFilter() == null) {
            log.setFilter(record -> !(record.getLevel().equals(Level.WARNING)
                    && record.getThrown() instanceof Http2Exception e
                    && e.error() == Http2Error.STREAM_CLOSED));
        }
    }
}
