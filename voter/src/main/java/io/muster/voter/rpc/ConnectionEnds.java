package io.muster.voter.rpc;

import io.muster.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.muster.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;

/** Makes a gRPC server record how the connection of each session ended. Proof of death uses that. Stateless. */
public final class ConnectionEnds {
    private ConnectionEnds() {}

    /** For a server whose connections begin in plaintext. */
    public static void watch(NettyServerBuilder server) {
        watch(server, InternalProtocolNegotiators.serverPlaintext());
    }

    /** @param negotiator how connections begin: in plaintext or with TLS */
    public static void watch(NettyServerBuilder server, ProtocolNegotiator negotiator) {
        server.protocolNegotiator(PeerWatch.before(negotiator)).addStreamTracerFactory(SessionTracer.factory());
    }
}
