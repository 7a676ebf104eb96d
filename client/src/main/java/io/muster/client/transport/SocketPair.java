package io.muster.client.transport;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.muster.rpc.v1.ConnectionPath;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a connection is direct. The client sends the two socket addresses that it sees with each call, and the server compares
 * them with its own. A proxy uses a second TCP connection, which differs in an address or a port (ADR 3). Stateless.
 */
public final class SocketPair {
    /** Sends the client's addresses. */
    public static final ClientInterceptor SEND = new Sender();
    /** Compares the addresses, for {@link #currentPath}. */
    public static final ServerInterceptor COMPARE = new Comparison();

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("muster-socket-pair", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<ConnectionPath> PATH =
            Context.keyWithDefault("muster-connection-path", ConnectionPath.CONNECTION_UNVERIFIED);
    private static final String IPV4_MAPPED_PREFIX = "00000000000000000000ffff";

    private SocketPair() {}

    /** The path of the call that this thread serves. */
    public static ConnectionPath currentPath() {
        return PATH.get();
    }

    /** Empty unless both are IP addresses. */
    static Optional<String> format(@Nullable SocketAddress client, @Nullable SocketAddress server) {
        return format(client).flatMap(from -> format(server).map(to -> from + "," + to));
    }

    /** Omits what may differ between the ends of one connection: host name, IPv6 scope and the socket's address family. */
    private static Optional<String> format(@Nullable SocketAddress address) {
        if (!(address instanceof InetSocketAddress socket) || socket.isUnresolved()) {
            return Optional.empty();
        }
        byte[] ip = socket.getAddress().getAddress();
        return Optional.of(
                (ip.length == 4 ? IPV4_MAPPED_PREFIX : "") + HexFormat.of().formatHex(ip) + ":" + socket.getPort());
    }

    private static final class Sender extends ClientStreamTracer.Factory implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return next.newCall(method, options.withStreamTracerFactory(this));
        }

        /** Only a tracer learns the connection of a call before the headers are sent. */
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata initial) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transport, Metadata headers) {
                    format(
                                    transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                                    transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                            .ifPresent(pair -> headers.put(HEADER, pair));
                }
            };
        }
    }

    private static final class Comparison implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String sent = headers.get(HEADER);
            if (sent == null) {
                return next.startCall(call, headers);
            }
            Attributes transport = call.getAttributes();
            Optional<String> seen = format(
                    transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
            ConnectionPath path = seen.equals(Optional.of(sent))
                    ? ConnectionPath.CONNECTION_DIRECT
                    : ConnectionPath.CONNECTION_INDIRECT;
            return Contexts.interceptCall(Context.current().withValue(PATH, path), call, headers, next);
        }
    }
}
