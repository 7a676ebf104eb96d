package io.muster.client;

import io.muster.client.transport.Channels;
import io.muster.security.Identity;
import io.muster.security.SecurityFiles;
import java.nio.file.Path;

/**
 * A client certificate, and the certificate authorities used to verify the cluster's nodes. Changed files are reloaded within ten seconds.
 * Clients may share one instance; close it after them. Thread-safe.
 */
public final class Credentials implements AutoCloseable {
    private final Identity identity;

    private Credentials(Identity identity) {
        this.identity = identity;
    }

    /**
     * Reads three PEM files; {@code muster cert user} creates them.
     *
     * @param key the private key, unencrypted: PKCS #8, PKCS #1 or SEC 1
     * @param certificate its certificate, followed by intermediate ones
     * @param authorities the trusted CA certificates
     * @throws io.muster.error.MusterException INVALID_ARGUMENT with the file and the problem
     */
    public static Credentials of(Path key, Path certificate, Path authorities) {
        return new Credentials(Identity.open(new SecurityFiles(key, certificate, authorities)));
    }

    /**
     * Uses the files that a config file specifies in {@code security.key.file}, {@code security.certificate.file} and {@code security.ca.file}.
     * That may be the config file of a node. If the nodes share a certificate, it must also set {@code security.shared.identity}.
     *
     * @throws io.muster.error.MusterException INVALID_ARGUMENT with the file and the problem
     */
    public static Credentials read(Path config) {
        return new Credentials(Identity.open(SecurityFiles.read(config)));
    }

    Channels channels() {
        return Channels.tls(identity);
    }

    @Override
    public void close() {
        identity.close();
    }
}
