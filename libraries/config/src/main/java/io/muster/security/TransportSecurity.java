package io.muster.security;

import io.muster.config.SecurityKeys;
import io.muster.config.SecurityMode;
import io.muster.config.Settings;
import java.util.List;
import java.util.Optional;

/**
 * How a node secures its connections.
 *
 * @param mode what its listeners accept
 * @param dialsTls true if it uses TLS for the connections that it opens
 * @param identity its key material; empty if it uses no TLS
 * @param refusals told of each caller that is refused
 */
public record TransportSecurity(SecurityMode mode, boolean dialsTls, Optional<Identity> identity, Refusals refusals)
        implements AutoCloseable {
    /** Plaintext only. */
    public static final TransportSecurity OFF = off(new Refusals((kind, method) -> {}));

    private static TransportSecurity off(Refusals refusals) {
        return new TransportSecurity(SecurityMode.OFF, false, Optional.empty(), refusals);
    }

    /**
     * Reads the node's key material, if it uses TLS.
     *
     * @param hosts the hosts at which others connect to the node; a renewed certificate must stay valid for them
     * @throws io.muster.error.MusterException INVALID_ARGUMENT if the files cannot be used
     */
    public static TransportSecurity of(Settings settings, List<String> hosts, Refusals refusals) {
        SecurityMode mode = settings.get(SecurityKeys.MODE);
        return mode == SecurityMode.OFF
                ? off(refusals)
                : new TransportSecurity(
                        mode,
                        settings.get(SecurityKeys.DIAL_TLS),
                        Optional.of(Identity.open(SecurityFiles.of(settings), hosts)),
                        refusals);
    }

    /** True if listeners also accept connections without TLS. */
    public boolean acceptsPlaintext() {
        return mode != SecurityMode.REQUIRED;
    }

    @Override
    public void close() {
        identity.ifPresent(Identity::close);
    }
}
