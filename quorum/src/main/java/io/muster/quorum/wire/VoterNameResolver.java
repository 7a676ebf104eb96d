package io.muster.quorum.wire;

import io.muster.net.AddressRefresh;
import io.muster.net.HostPort;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.jspecify.annotations.Nullable;

/** Repeats {@code io.muster.client.transport.NodeNameResolver} for the relocated gRPC inside Ratis. Thread-safe. */
final class VoterNameResolver extends NameResolverProvider {
    private static final String SCHEME = "muster";

    static {
        NameResolverRegistry.getDefaultRegistry().register(new VoterNameResolver());
    }

    private VoterNameResolver() {}

    /** The gRPC target for "host:port". */
    static String target(String endpoint) {
        return SCHEME + ":///" + URLEncoder.encode(endpoint, StandardCharsets.UTF_8);
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    /** The lowest, so that this never becomes the default for the channels of the host program. */
    @Override
    protected int priority() {
        return 0;
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        return SCHEME.equals(target.getScheme())
                ? new Resolver(HostPort.parse(target.getPath().substring(1)))
                : null;
    }

    private static final class Resolver extends NameResolver {
        private final HostPort endpoint;
        private final AddressRefresh lookup;
        private @Nullable Listener2 listener;

        Resolver(HostPort endpoint) {
            this.endpoint = endpoint;
            this.lookup = new AddressRefresh(endpoint);
        }

        @Override
        public String getServiceAuthority() {
            return endpoint.toString();
        }

        @Override
        public void start(Listener2 started) {
            listener = started;
            refresh();
        }

        @Override
        public void refresh() {
            Listener2 to = Objects.requireNonNull(listener);
            lookup.refresh(
                    addresses -> to.onResult(NameResolver.ResolutionResult.newBuilder()
                            .setAddressesOrError(StatusOr.fromValue(addresses.stream()
                                    .map(EquivalentAddressGroup::new)
                                    .toList()))
                            .build()),
                    failure -> to.onError(Status.UNAVAILABLE
                            .withDescription("Unable to resolve host " + endpoint.host())
                            .withCause(failure)));
        }

        @Override
        public void shutdown() {
            lookup.stop();
        }
    }
}
