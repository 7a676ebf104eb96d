package io.muster.quorum.wire;

import io.muster.net.DirectMemory;
import io.muster.task.SharedThreads;
import io.muster.task.Threads;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.buffer.PooledByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.group.ChannelGroup;
import org.apache.ratis.thirdparty.io.netty.channel.group.DefaultChannelGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.Future;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.ImmediateEventExecutor;

/**
 * The event loops of a voter's Raft listener and of its connections to the other voters. By default Ratis has two loops for each
 * processor, each with an arena of direct memory, and holds whole messages there. With its own settings for fewer loops, its close takes
 * two seconds. Thread-safe.
 */
public final class RaftLoops extends NioEventLoopGroup {
    private static final int THREADS = 2;

    /** Time for the channels that Ratis has closed to terminate. */
    private static final long LINGER_MS = 1_000;

    private static final ByteBufAllocator ALLOCATOR = new Allocator();

    private final ChannelGroup accepted = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);

    public RaftLoops() {
        super(THREADS, Threads.numberedDaemons("muster-raft-io-"));
    }

    /** Makes them available to {@link #newServerRpc}. */
    public void giveTo(Parameters parameters) {
        parameters.put(RaftLoops.class.getName(), this, RaftLoops.class);
    }

    /** Ratis's gRPC transport on the loops of {@code parameters}, which it closes. The listener's TLS is left to the customizer. */
    public static GrpcServices newServerRpc(RaftServer server, Parameters parameters) {
        RaftLoops loops = parameters.get(RaftLoops.class.getName(), RaftLoops.class);
        GrpcServices.Customizer customizer = GrpcConfigKeys.Server.servicesCustomizer(parameters);
        GrpcServicesImpl.Builder builder = GrpcServicesImpl.newBuilder()
                .setServer(server)
                .setServerSslContextForClient(
                        GrpcUtil.buildSslContextForClient(GrpcConfigKeys.Server.tlsConf(parameters)))
                .setCustomizer((listener, types) -> customizer.customize(
                        listener.channelFactory(Listener::new)
                                .bossEventLoopGroup(loops)
                                .workerEventLoopGroup(loops),
                        types));
        RatisReflection.write(RatisReflection.field(GrpcServicesImpl.Builder.class, "clientWorkers"), builder, loops);
        return builder.build();
    }

    /** Ratis offers no options for its channels, so each gets the allocator when it is registered with its loop. */
    @Override
    public EventLoop next() {
        EventLoop loop = super.next();
        return (EventLoop) RatisReflection.proxy(EventLoop.class, (proxy, method, args) -> {
            if (method.getName().equals("register") && args[0] instanceof Channel channel) {
                channel.config().setAllocator(ALLOCATOR);
                if (channel.parent() != null) {
                    accepted.add(channel);
                }
            }
            return RatisReflection.forward(method, loop, args);
        });
    }

    /** Closes the sockets that the listener has accepted. Ratis's close would wait for a call that arrives meanwhile, without a limit. */
    public void closeAccepted() {
        accepted.stream()
                .filter(Channel::isRegistered)
                .forEach(channel ->
                        channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise())));
    }

    /** Ends the threads a little later. The result is complete at once, so that Ratis does not wait for that. Idempotent. */
    @Override
    public Future<?> shutdownGracefully() {
        var unused = SharedThreads.after(LINGER_MS, () -> {
            var unusedEnd = shutdownGracefully(0, LINGER_MS, TimeUnit.MILLISECONDS);
        });
        return ImmediateEventExecutor.INSTANCE.newSucceededFuture(null);
    }

    /** NIO would close the port after an OutOfMemoryError in an accept, and the voter would stay deaf. */
    private static final class Listener extends NioServerSocketChannel {
        @Override
        protected boolean closeOnReadError(Throwable cause) {
            return !isActive();
        }
    }

    /** Repeats {@code io.muster.client.transport.HeapBuffers} for the Netty inside Ratis. NIO can read to the heap without a handler. */
    private static final class Allocator extends PooledByteBufAllocator {
        private static final int PAGE_BYTES = 8192;
        private static final int CHUNK_ORDER = 5;

        Allocator() {
            super(false, 0, 1, PAGE_BYTES, CHUNK_ORDER, 0, 0, false);
        }

        @Override
        public ByteBuf ioBuffer(int initialCapacity) {
            return heapBuffer(initialCapacity);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            try {
                return super.newDirectBuffer(DirectMemory.pooledSize(initialCapacity, maxCapacity), maxCapacity);
            } catch (OutOfMemoryError e) {
                DirectMemory.logIfExhausted(e);
                throw e;
            }
        }
    }
}
