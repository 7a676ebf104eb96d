package io.muster.client.transport;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.muster.net.AddressRefresh;
import io.muster.net.HostPort;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Resolves names with {@link io.muster.net.HostLookup}. gRPC's own resolver keeps an address for 30 s. Thread-safe. */
final class NodeNameResolver extends NameResolverProvider {
    private static final String SCHEME = "muster";

    static {
        NameResolverRegistry.getDefaultRegistry().register(new NodeNameResolver());
    }

    private NodeNameResolver() {}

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
