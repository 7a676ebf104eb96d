package io.muster.client.transport;

import io.grpc.ManagedChannelBuilder;
import io.muster.net.HostPort;
import io.muster.netty.NativeTransport;
import io.muster.security.Identity;
import io.muster.shaded.io.grpc.netty.InternalNettyChannelBuilder;
import io.muster.shaded.io.grpc.netty.NettyChannelBuilder;
import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.channel.ChannelOption;
import io.muster.shaded.io.netty.channel.EventLoopGroup;
import io.muster.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.muster.shaded.io.netty.channel.ServerChannel;
import io.muster.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.muster.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.muster.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.muster.shaded.io.netty.channel.nio.NioIoHandler;
import io.muster.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.muster.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.muster.shaded.io.netty.util.NetUtil;
import io.muster.shaded.io.netty.util.concurrent.EventExecutor;
import io.muster.task.SharedThreads;
import io.muster.task.Threads;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One user's reference to event loops for listeners and channels. The loops end after the last reference is closed. Thread-safe. */
public final class EventLoops implements AutoCloseable {
    /** The flow control window of a connection for leases. No other client has this one, so a voter recognizes the connection by it. */
    public static final int LEASE_WINDOW_BYTES = 65_537;

    static {
        ShadedLogs.setDefault();
    }

    private static final boolean EPOLL = NativeTransport.isAvailable();
    private static final int SHARED_THREADS = 2;

    /** Many, because these loops all become busy with a large batch, and each then takes as much of the processors as a lease loop. */
    private static final int CONNECTIONS_PER_LOOP = 500;

    private static final int LEASE_CALLS_PER_LOOP = 100;

    /** A voter's lease loops also compete with its controller, which is busiest after a failover, when every answer is needed. */
    private static final int BROKERS_PER_LEASE_LOOP = 50;

    /** Time for the last messages of closed channels, such as a broker's farewell. */
    private static final long LINGER_MS = 1_000;

    /** Guarded by the class, like the count of each group. */
    private static @Nullable Group shared;

    private final Group group;
    private final AtomicBoolean closed = new AtomicBoolean();

    private static final class Group {
        final EventLoopGroup loops;

        /**
         * For lease renewals. After a failover, the members of a JVM reopen their sessions and feeds at once, which keeps {@link #loops}
         * busy for longer than a lease.
         */
        final ScaledLoops leaseLoops;

        /** For other outgoing connections; they begin with {@link #loops}. Starved sessions and feeds would reconnect, which adds load. */
        final ScaledLoops outgoing;

        int users;

        Group(int threads, String prefix, String leasePrefix, int leasesPerLoop) {
            Supplier<String> names = numbered(prefix);
            Supplier<String> leaseNames = numbered(leasePrefix);
            this.loops = loops(threads, names);
            this.outgoing = new ScaledLoops(CONNECTIONS_PER_LOOP, loops, () -> loops(1, names));
            this.leaseLoops = new ScaledLoops(leasesPerLoop, loops(1, leaseNames), () -> loops(1, leaseNames));
        }

        private static Supplier<String> numbered(String prefix) {
            AtomicInteger count = new AtomicInteger();
            return () -> prefix + count.incrementAndGet();
        }

        private static EventLoopGroup loops(int threads, Supplier<String> names) {
            ThreadFactory factory = task -> SharedThreads.shared(Threads.daemon(names.get(), task));
            return new MultiThreadIoEventLoopGroup(
                    threads, factory, EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        }

        boolean isWhole() {
            return executors().noneMatch(EventExecutor::isShuttingDown);
        }

        Stream<EventExecutor> executors() {
            return Stream.concat(outgoing.all(), leaseLoops.all());
        }
    }

    private EventLoops(Group group) {
        this.group = group;
        group.users++;
    }

    /** The loops that all members of this JVM share. */
    public static synchronized EventLoops shared() {
        if (shared == null || !shared.isWhole()) {
            shared = new Group(SHARED_THREADS, "muster-io-", "muster-lease-io-", LEASE_CALLS_PER_LOOP);
        }
        return new EventLoops(shared);
    }

    /** Loops for a listener that serves a whole cluster, one for each of {@link SharedThreads#PROCESSORS}, and others for its leases. */
    public static synchronized EventLoops dedicated() {
        return new EventLoops(
                new Group(SharedThreads.PROCESSORS, "muster-rpc-io-", "muster-lease-rpc-", BROKERS_PER_LEASE_LOOP));
    }

    /** The loops; valid until this is closed. */
    public EventLoopGroup group() {
        return group.loops;
    }

    /** The loops for lease renewals. */
    public ScaledLoops leaseLoops() {
        return group.leaseLoops;
    }

    /** One of the loops for lease renewals. */
    public Executor leaseLoop() {
        return group.leaseLoops.next().events();
    }

    /** Every loop, including those for leases. */
    public Stream<EventExecutor> executors() {
        return group.executors();
    }

    /** False once a loop has ended, as it may after an error. */
    public boolean isWhole() {
        return group.isWhole();
    }

    /** An unbound listening channel of the type that these loops support. */
    public ServerChannel newListener() {
        return EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    /** Makes a channel run on these loops. A fixed window saves the ping with which gRPC measures the link after each message. */
    private ManagedChannelBuilder<?> hosted(ManagedChannelBuilder<?> builder, boolean isForLeases) {
        if (builder instanceof NettyChannelBuilder netty) {
            ScaledLoops.Loop loop = (isForLeases ? group.leaseLoops : group.outgoing).next();
            netty.eventLoopGroup(loop.events())
                    .channelFactory(() -> loop.count(newConnection()))
                    .executor(SharedThreads.BLOCKING)
                    .offloadExecutor(SharedThreads.BLOCKING)
                    .flowControlWindow(
                            isForLeases ? LEASE_WINDOW_BYTES : NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW);
            if (isForLeases) {
                netty.withOption(ChannelOption.ALLOCATOR, HeapBuffers.FOR_LEASES);
            }
            // Otherwise gRPC searches the class path for OpenCensus each time that it builds a channel.
            InternalNettyChannelBuilder.setStatsEnabled(netty, false);
            InternalNettyChannelBuilder.setTracingEnabled(netty, false);
        }
        return builder;
    }

    private static Channel newConnection() {
        return HeapBuffers.readingToHeap(EPOLL ? new EpollSocketChannel() : new NioSocketChannel());
    }

    /** {@code channels}, running on these loops. */
    public Channels hosting(Channels channels) {
        return hosting(channels, false);
    }

    private Channels hosting(Channels channels, boolean isForLeases) {
        return new Channels() {
            @Override
            public ManagedChannelBuilder<?> to(String endpoint) {
                HostPort where = HostPort.parse(endpoint);
                InetAddress literal = NetUtil.createInetAddressFromIpAddressString(where.host());
                // A lookup would take a thread, and IPv4 has one spelling, which TLS can check.
                return literal instanceof Inet4Address
                        ? to(literal, where.port())
                        : hosted(channels.to(endpoint), isForLeases);
            }

            @Override
            public ManagedChannelBuilder<?> to(InetAddress address, int port) {
                return hosted(channels.to(address, port), isForLeases);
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
                return hosting(channels, true);
            }
        };
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            var unused = SharedThreads.after(LINGER_MS, () -> release(group));
        }
    }

    private static synchronized void release(Group group) {
        if (--group.users == 0) {
            shared = shared == group ? null : shared;
            group.executors().forEach(loop -> {
                var unused = loop.shutdownGracefully(0, LINGER_MS, TimeUnit.MILLISECONDS);
            });
        }
    }
}
