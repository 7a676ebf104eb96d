package io.muster.client.transport;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.muster.security.Identity;
import io.muster.shaded.io.grpc.netty.GrpcSslContexts;
import io.muster.shaded.io.grpc.netty.NettyChannelBuilder;
import io.muster.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.muster.shaded.io.netty.channel.ChannelOption;
import io.muster.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.muster.shaded.io.netty.handler.ssl.SslProvider;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Channels over mutual TLS. Only a node whose certificate names the host that was asked for is accepted. Thread-safe. */
final class TlsChannels implements Channels {
    private final Identity identity;
    private final ChannelCredentials credentials;

    TlsChannels(Identity identity) {
        this.identity = identity;
        try {
            // The JDK's TLS. muster-netty omits Netty's native one, which keeps showing a certificate that has been
            // replaced.
            credentials = NettySslContextChannelCredentials.create(
                    GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                            .keyManager(identity.keyManager())
                            .trustManager(identity.trustManager())
                            .build());
        } catch (SSLException e) {
            throw new IllegalStateException("The JVM does not support TLS: " + e, e);
        }
    }

    @Override
    public Runnable onChange(Runnable renewal) {
        return identity.onChange(renewal);
    }

    @Override
    public Optional<Identity> identity() {
        return Optional.of(identity);
    }

    @Override
    public ManagedChannelBuilder<?> to(String endpoint) {
        return NettyChannelBuilder.forTarget(NodeNameResolver.target(endpoint), credentials)
                .withOption(ChannelOption.ALLOCATOR, HeapBuffers.ALLOCATOR)
                .disableRetry();
    }

    @Override
    public ManagedChannelBuilder<?> to(InetAddress address, int port) {
        // An address that was looked up remembers its host name, and that is the name that the certificate must have.
        return NettyChannelBuilder.forAddress(new InetSocketAddress(address, port), credentials)
                .withOption(ChannelOption.ALLOCATOR, HeapBuffers.ALLOCATOR)
                .disableRetry();
    }
}
