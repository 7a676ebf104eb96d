package io.muster.node.http;

import io.muster.net.DirectMemory;
import io.muster.shaded.io.netty.buffer.ByteBuf;
import io.muster.shaded.io.netty.buffer.ByteBufInputStream;
import io.muster.shaded.io.netty.channel.ChannelHandlerContext;
import io.muster.shaded.io.netty.channel.ChannelPromise;
import io.muster.shaded.io.netty.handler.stream.ChunkedStream;
import io.muster.shaded.io.netty.handler.stream.ChunkedWriteHandler;

/** Writes a large response in slices, as the client reads it. Otherwise all of it would be copied to direct memory at once. */
final class SlicedWrites extends ChunkedWriteHandler {
    private static final int SLICE_BYTES = DirectMemory.IO_BYTES_MAX / 2;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
        super.write(
                context,
                message instanceof ByteBuf bytes && bytes.readableBytes() > SLICE_BYTES
                        ? new ChunkedStream(new ByteBufInputStream(bytes, true), SLICE_BYTES)
                        : message,
                promise);
    }
}
