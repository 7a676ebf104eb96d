package io.muster.client.transport;

import io.muster.net.DirectMemory;
import io.muster.shaded.io.netty.buffer.AbstractByteBufAllocator;
import io.muster.shaded.io.netty.buffer.ByteBuf;
import io.muster.shaded.io.netty.buffer.ByteBufAllocator;
import io.muster.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.muster.shaded.io.netty.buffer.UnpooledHeapByteBuf;
import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.channel.ChannelHandler;
import io.muster.shaded.io.netty.channel.ChannelHandlerContext;
import io.muster.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.Executor;

/**
 * Keeps messages on the heap. Only the bytes on their way into or out of a socket are in direct memory, so its use depends neither on the
 * size of a message nor on the number of processors. Thread-safe.
 */
public final class HeapBuffers {
    /** For the connections of gRPC, except those of leases. */
    public static final ByteBufAllocator ALLOCATOR = new Allocator();

    /**
     * For the connections of leases. An arena has a lock, and on a busy host a preempted holder stops all loops that need it. So each loop
     * keeps a few buffers, which are small here, and needs no lock.
     */
    public static final ByteBufAllocator FOR_LEASES = new Allocator(64 << 10, 8);

    /** For NIO connections whose peers may not read. What waits for them stays on the heap, and takes no lock that gRPC needs. */
    public static final ByteBufAllocator ONLY_HEAP = new OnlyHeap();

    private static final ChannelHandler COPY = new CopyToHeap();

    private HeapBuffers() {}

    /** Allocates the first buffer on {@code thread}. Netty then initializes the JDK's flight recorder, which would delay the first connection. */
    public static void prepare(Executor thread) {
        thread.execute(() -> ALLOCATOR.directBuffer(1).release());
    }

    /** Makes a new connection copy what it reads, because gRPC holds on to those buffers until a message is complete. */
    public static <C extends Channel> C readingToHeap(C connection) {
        connection.pipeline().addFirst(COPY);
        return connection;
    }

    /** Heap buffers are not pooled. The event loops share one arena of direct memory, which grows in chunks. */
    static final class Allocator extends PooledByteBufAllocator {
        private static final int PAGE_BYTES = 8192;

        Allocator() {
            this(256 << 10, 0);
        }

        /** @param cachedBuffers of each small size, for each loop */
        Allocator(int chunkBytes, int cachedBuffers) {
            super(
                    false,
                    0,
                    1,
                    PAGE_BYTES,
                    Integer.numberOfTrailingZeros(chunkBytes / PAGE_BYTES),
                    cachedBuffers,
                    0,
                    false);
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

    /** The JDK copies each read and write through a buffer of the thread. */
    private static final class OnlyHeap extends AbstractByteBufAllocator {
        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            return newHeapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }

    @ChannelHandler.Sharable
    private static final class CopyToHeap extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (!(message instanceof ByteBuf bytes) || !bytes.isDirect()) {
                context.fireChannelRead(message);
                return;
            }
            ByteBuf copy;
            try {
                copy = ALLOCATOR.heapBuffer(bytes.readableBytes()).writeBytes(bytes);
            } finally {
                bytes.release();
            }
            context.fireChannelRead(copy);
        }
    }
}
