package io.muster.node.rpc;

import io.muster.client.transport.EventLoops;
import io.muster.client.transport.HeapBuffers;
import io.muster.client.transport.ScaledLoops;
import io.muster.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.muster.shaded.io.netty.buffer.ByteBuf;
import io.muster.shaded.io.netty.buffer.ByteBufUtil;
import io.muster.shaded.io.netty.channel.ChannelHandlerContext;
import io.muster.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.muster.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.muster.shaded.io.netty.handler.codec.http2.Http2FrameTypes;
import io.muster.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves a connection for leases to an event loop that serves nothing else, after its TLS handshake. The client marks it with {@link
 * EventLoops#LEASE_WINDOW_BYTES} in its first HTTP/2 frame. gRPC keeps the loop on which it starts, so its start is held back until then.
 */
final class LeaseLane extends ByteToMessageDecoder {
    private static final ByteBuf PREFACE = Http2CodecUtil.connectionPrefaceBuf();
    private static final int FRAME = PREFACE.readableBytes();
    private static final int SETTINGS = FRAME + Http2CodecUtil.FRAME_HEADER_LENGTH;
    private static final int SETTINGS_BYTES_MAX = 16 * Http2CodecUtil.SETTING_ENTRY_LENGTH;

    private final ScaledLoops leaseLoops;
    /** The event that starts gRPC. */
    private @Nullable Object begun;

    private boolean isMoving;

    LeaseLane(ScaledLoops leaseLoops) {
        this.leaseLoops = leaseLoops;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event instanceof ProtocolNegotiationEvent
                || (event instanceof SslHandshakeCompletionEvent tls && tls.isSuccess())) {
            begun = event;
        } else {
            super.userEventTriggered(ctx, event);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        ByteBuf bytes = in.slice();
        int count = bytes.readableBytes();
        boolean isHttp2 = ByteBufUtil.equals(PREFACE, 0, bytes, 0, Math.min(count, FRAME));
        if (isMoving || (isHttp2 && count < SETTINGS)) {
            return;
        }
        int length =
                isHttp2 && bytes.getByte(FRAME + 3) == Http2FrameTypes.SETTINGS ? bytes.getUnsignedMedium(FRAME) : 0;
        if (length == 0 || length > SETTINGS_BYTES_MAX) {
            proceed(ctx);
        } else if (count >= SETTINGS + length) {
            if (isForLeases(bytes.slice(SETTINGS, length))) {
                move(ctx);
            } else {
                proceed(ctx);
            }
        }
    }

    private static boolean isForLeases(ByteBuf settings) {
        while (settings.isReadable(Http2CodecUtil.SETTING_ENTRY_LENGTH)) {
            char id = settings.readChar();
            if (settings.readInt() == EventLoops.LEASE_WINDOW_BYTES
                    && id == Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE) {
                return true;
            }
        }
        return false;
    }

    /** Netty closes a connection that it cannot register. */
    private void move(ChannelHandlerContext ctx) {
        isMoving = true;
        ctx.channel().config().setAllocator(HeapBuffers.FOR_LEASES);
        ScaledLoops.Loop loop = leaseLoops.next();
        loop.count(ctx.channel())
                .deregister()
                .addListener(_ -> loop.events().register(ctx.channel()).addListener(registered -> {
                    if (registered.isSuccess() && !ctx.isRemoved()) {
                        proceed(ctx);
                    }
                }));
    }

    private void proceed(ChannelHandlerContext ctx) {
        if (begun != null) {
            ctx.fireUserEventTriggered(begun);
        }
        ctx.pipeline().remove(this);
    }
}
