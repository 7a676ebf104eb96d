package io.muster.node.rpc;

import io.muster.client.transport.ScaledLoops;
import io.muster.security.Identity;
import io.muster.security.Refusals;
import io.muster.security.TransportSecurity;
import io.muster.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.muster.shaded.io.grpc.netty.GrpcSslContexts;
import io.muster.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.muster.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.muster.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.muster.shaded.io.netty.buffer.ByteBuf;
import io.muster.shaded.io.netty.channel.ChannelHandler;
import io.muster.shaded.io.netty.channel.ChannelHandlerContext;
import io.muster.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.muster.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.muster.shaded.io.netty.handler.ssl.ClientAuth;
import io.muster.shaded.io.netty.handler.ssl.SslContext;
import io.muster.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.muster.shaded.io.netty.handler.ssl.SslHandler;
import io.muster.shaded.io.netty.handler.ssl.SslProvider;
import io.muster.shaded.io.netty.util.AsciiString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** How connections to the node's gRPC server begin: in plaintext, with TLS, or with either. Stateless. */
public final class Negotiators {
    /** The first byte of a TLS connection: the content type "handshake" (RFC 8446, section 5.1). */
    private static final int HANDSHAKE = 0x16;
    /** How long a connection may be silent at its beginning; as long as a TLS handshake may take. */
    private static final long FIRST_BYTE_S = 10;

    private Negotiators() {}

    /** @param leaseLoops for connections that carry leases; null on a node that is no voter */
    public static ProtocolNegotiator of(TransportSecurity security, @Nullable ScaledLoops leaseLoops) {
        return new Listening(
                security.identity().map(identity -> InternalProtocolNegotiators.serverTls(context(identity))),
                InternalProtocolNegotiators.serverPlaintext(),
                security,
                leaseLoops);
    }

    /** A caller without a certificate gets a sentence from {@link AccessControl} instead of a TLS alert; health probes need none. */
    private static SslContext context(Identity identity) {
        try {
            return GrpcSslContexts.configure(SslContextBuilder.forServer(identity.keyManager()), SslProvider.JDK)
                    .trustManager(identity.trustManager())
                    .clientAuth(ClientAuth.OPTIONAL)
                    .protocols(Identity.PROTOCOL)
                    .sessionTimeout(Identity.SESSION_S)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("The JVM does not support TLS: " + e, e);
        }
    }

    private record Listening(
            Optional<ProtocolNegotiator> tls,
            ProtocolNegotiator plain,
            TransportSecurity security,
            @Nullable ScaledLoops leaseLoops)
            implements ProtocolNegotiator {
        @Override
        public AsciiString scheme() {
            return tls.orElse(plain).scheme();
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
            return new FirstByte(this, grpc);
        }

        @Override
        public void close() {
            tls.ifPresent(ProtocolNegotiator::close);
            plain.close();
        }

        private void refuse(ChannelHandlerContext ctx, String why) {
            security.refusals()
                    .add(Optional.empty(), Refusals.HANDSHAKE, ctx.channel().remoteAddress(), why);
        }
    }

    /** Waits for the first byte, then gives its place to the handler that fits. */
    private static final class FirstByte extends ByteToMessageDecoder {
        private final Listening listening;
        private final GrpcHttp2ConnectionHandler grpc;
        /** Kept for the handler that fits. */
        private @Nullable Object begun;

        FirstByte(Listening listening, GrpcHttp2ConnectionHandler grpc) {
            this.listening = listening;
            this.grpc = grpc;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            var unused =
                    ctx.executor().schedule(() -> ctx.isRemoved() ? null : ctx.close(), FIRST_BYTE_S, TimeUnit.SECONDS);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
            if (event instanceof ProtocolNegotiationEvent) {
                begun = event;
            } else {
                super.userEventTriggered(ctx, event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (!in.isReadable()) {
                return;
            }
            boolean isTls = listening.tls.isPresent() && in.getByte(in.readerIndex()) == HANDSHAKE;
            if (!isTls && !listening.security.acceptsPlaintext()) {
                listening.refuse(ctx, "the connection does not use TLS");
                in.skipBytes(in.readableBytes());
                ctx.close();
                return;
            }
            ChannelHandler next = (isTls ? listening.tls.orElseThrow() : listening.plain).newHandler(grpc);
            ctx.pipeline().addAfter(ctx.name(), null, new FailedHandshake(listening));
            ctx.pipeline().addAfter(ctx.name(), null, next);
            if (!isTls) {
                sortAfter(ctx);
            }
            if (begun != null) {
                ctx.fireUserEventTriggered(begun);
            }
            Optional.ofNullable(ctx.pipeline().context(SslHandler.class)).ifPresent(this::sortAfter);
            ctx.pipeline().remove(this);
        }

        private void sortAfter(ChannelHandlerContext ctx) {
            if (listening.leaseLoops != null) {
                ctx.pipeline().addAfter(ctx.name(), null, new LeaseLane(listening.leaseLoops));
            }
        }
    }

    /** Tells of a handshake that fails, and leaves when one succeeds. gRPC itself is silent about it. */
    private static final class FailedHandshake extends ChannelInboundHandlerAdapter {
        private final Listening listening;

        FailedHandshake(Listening listening) {
            this.listening = listening;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
            super.userEventTriggered(ctx, event);
            if (event instanceof ProtocolNegotiationEvent) {
                ctx.pipeline().remove(this);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws Exception {
            Refusals.ofHandshake(cause).ifPresent(why -> listening.refuse(ctx, why));
            super.exceptionCaught(ctx, cause);
        }
    }
}
