package io.muster.voter.rpc;

import io.grpc.Attributes;
import io.muster.controller.liveness.SessionEnd;
import io.muster.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.muster.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.muster.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.muster.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.muster.shaded.io.netty.buffer.ByteBuf;
import io.muster.shaded.io.netty.channel.ChannelDuplexHandler;
import io.muster.shaded.io.netty.channel.ChannelFuture;
import io.muster.shaded.io.netty.channel.ChannelFutureListener;
import io.muster.shaded.io.netty.channel.ChannelHandler;
import io.muster.shaded.io.netty.channel.ChannelHandlerContext;
import io.muster.shaded.io.netty.channel.ChannelPromise;
import io.muster.shaded.io.netty.channel.unix.Errors;
import io.muster.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.muster.shaded.io.netty.util.AsciiString;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Records how one incoming connection ended. Of several signs the first one counts. Written by the connection's event loop; read by
 * any thread.
 */
final class PeerWatch extends ChannelDuplexHandler {
    /** The watch of the connection that carries a call. */
    static final Attributes.Key<PeerWatch> KEY = Attributes.Key.create("muster-peer-watch");

    private final AtomicReference<@Nullable SessionEnd> end = new AtomicReference<>();
    private final ChannelFutureListener onWritten = this::written;

    /** How the connection ended; null while it is open. */
    @Nullable
    SessionEnd end() {
        return end.get();
    }

    private void ended(SessionEnd how) {
        end.compareAndSet(null, how);
    }

    /** Puts a watch in front of each connection, which then begins as {@code negotiator} says. */
    static InternalProtocolNegotiator.ProtocolNegotiator before(
            InternalProtocolNegotiator.ProtocolNegotiator negotiator) {
        return new InternalProtocolNegotiator.ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
                return negotiator.scheme();
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
                return new Place(negotiator.newHandler(grpc), grpc);
            }

            @Override
            public void close() {
                negotiator.close();
            }
        };
    }

    /** Puts the watch and the real negotiator into the pipeline, and removes itself. */
    private static final class Place extends ChannelDuplexHandler {
        private final ChannelHandler next;
        private final GrpcHttp2ConnectionHandler grpc;

        Place(ChannelHandler next, GrpcHttp2ConnectionHandler grpc) {
            this.next = next;
            this.grpc = grpc;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            PeerWatch watch = new PeerWatch();
            grpc.connection().addListener(new Http2ConnectionAdapter() {
                @Override
                public void onGoAwayReceived(int lastStreamId, long errorCode, ByteBuf debugData) {
                    watch.ended(SessionEnd.GOODBYE);
                }
            });
            ctx.pipeline().addFirst(watch);
            ctx.pipeline().addAfter(ctx.name(), null, next);
            ctx.pipeline().remove(this);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event instanceof ProtocolNegotiationEvent begun) {
            Attributes known = InternalProtocolNegotiationEvent.getAttributes(begun);
            super.userEventTriggered(
                    ctx,
                    InternalProtocolNegotiationEvent.withAttributes(
                            begun, known.toBuilder().set(KEY, this).build()));
        } else {
            super.userEventTriggered(ctx, event);
        }
    }

    /** The other side has sent a FIN, unless another sign came first. */
    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        ended(SessionEnd.BY_PEER);
        super.channelInactive(ctx);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws Exception {
        ended(ofFailure(cause));
        super.exceptionCaught(ctx, cause);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) throws Exception {
        super.write(ctx, message, promise.unvoid().addListener(onWritten));
    }

    /** After a failed write the connection is closed without any other event. */
    private void written(ChannelFuture write) {
        if (!write.isSuccess() && write.cause() != null) {
            ended(ofFailure(write.cause()));
        }
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) throws Exception {
        ended(SessionEnd.BY_THIS_NODE);
        super.close(ctx, promise);
    }

    @Override
    public void disconnect(ChannelHandlerContext ctx, ChannelPromise promise) throws Exception {
        ended(SessionEnd.BY_THIS_NODE);
        super.disconnect(ctx, promise);
    }

    /** Only a reset comes from the peer. A timeout or a missing route proves nothing, and neither does a fault of this node. */
    private static SessionEnd ofFailure(Throwable cause) {
        return cause instanceof IOException e && isReset(e) ? SessionEnd.RESET : SessionEnd.UNKNOWN;
    }

    private static boolean isReset(IOException failure) {
        if (failure instanceof Errors.NativeIoException e) {
            return e.expectedErr() == Errors.ERRNO_ECONNRESET_NEGATIVE
                    || e.expectedErr() == Errors.ERRNO_EPIPE_NEGATIVE;
        }
        // Without native transport, the JDK's message is the only sign; it is never translated.
        return "Connection reset".equals(failure.getMessage());
    }
}
