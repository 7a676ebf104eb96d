package io.muster.quorum.engine;

import io.muster.security.Identity;
import io.muster.security.Refusals;
import io.muster.security.TransportSecurity;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * TLS between voters. Ratis carries a gRPC and a netty of its own, so this repeats for its classes what {@code
 * io.muster.node.rpc.Negotiators} does for ours. Both use the JDK's TLS: netty's native one keeps showing a certificate that has been
 * replaced. Stateless.
 */
final class VoterTls {
    /** The first byte of a TLS connection: the content type "handshake" (RFC 8446, section 5.1). */
    private static final int HANDSHAKE = 0x16;
    /** How long a connection may be silent at its beginning; as long as a TLS handshake may take. */
    private static final long FIRST_BYTE_S = 10;

    private VoterTls() {}

    /** Sets how the voter connects to others. */
    static void dial(TransportSecurity security, Parameters parameters) {
        Optional<Identity> identity = security.identity();
        if (identity.isPresent() && security.dialsTls()) {
            GrpcConfigKeys.Server.setTlsConf(parameters, (GrpcTlsConfig) GrpcTlsConfig.newBuilder()
                    .setMutualTls(true)
                    .setKeyManager(identity.get().keyManager())
                    .setTrustManager(identity.get().trustManager())
                    .setSslProvider(SslProvider.JDK)
                    .build());
        }
    }

    /** Sets which connections the voter's listener accepts. */
    static NettyServerBuilder accept(TransportSecurity security, NettyServerBuilder server) {
        return security.identity()
                .map(identity -> server.protocolNegotiator(negotiator(identity, security)))
                .orElse(server);
    }

    private static ProtocolNegotiator negotiator(Identity identity, TransportSecurity security) {
        try {
            ProtocolNegotiator tls = InternalProtocolNegotiators.serverTls(
                    GrpcSslContexts.configure(SslContextBuilder.forServer(identity.keyManager()), SslProvider.JDK)
                            .trustManager(identity.trustManager())
                            .clientAuth(ClientAuth.REQUIRE)
                            .protocols(Identity.PROTOCOL)
                            .sessionTimeout(Identity.SESSION_S)
                            .build());
            return new Listening(
                    tls,
                    security.acceptsPlaintext()
                            ? Optional.of(InternalProtocolNegotiators.serverPlaintext())
                            : Optional.empty(),
                    security.refusals());
        } catch (SSLException e) {
            throw new IllegalStateException("The JVM does not support TLS: " + e, e);
        }
    }

    /** Takes TLS, and plaintext too if there is {@code plain}. */
    private record Listening(ProtocolNegotiator tls, Optional<ProtocolNegotiator> plain, Refusals refusals)
            implements ProtocolNegotiator {
        @Override
        public AsciiString scheme() {
            return tls.scheme();
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
            return new FirstByte(this, grpc);
        }

        @Override
        public void close() {
            tls.close();
            plain.ifPresent(ProtocolNegotiator::close);
        }

        private void refuse(ChannelHandlerContext ctx, String why) {
            refusals.add(Optional.empty(), Refusals.HANDSHAKE, ctx.channel().remoteAddress(), why);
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
            boolean isTls = in.getByte(in.readerIndex()) == HANDSHAKE;
            if (!isTls && listening.plain.isEmpty()) {
                listening.refuse(ctx, "the connection does not use TLS");
                in.skipBytes(in.readableBytes());
                ctx.close();
                return;
            }
            ChannelHandler next = isTls
                    ? listening.tls.newHandler(grpc)
                    : listening.plain.orElseThrow().newHandler(grpc);
            ctx.pipeline().addAfter(ctx.name(), null, new FailedHandshake(listening));
            ctx.pipeline().addAfter(ctx.name(), null, next);
            if (begun != null) {
                ctx.fireUserEventTriggered(begun);
            }
            ctx.pipeline().remove(this);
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
