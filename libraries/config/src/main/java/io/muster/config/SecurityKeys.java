package io.muster.config;

import static io.muster.config.ConfigKey.derived;
import static io.muster.config.ConfigKey.optional;
import static io.muster.config.ConfigKey.withDefault;

import java.nio.file.Path;
import java.util.List;

/** How connections are secured. */
public final class SecurityKeys {
    public static final ConfigKey<SecurityMode> MODE = withDefault(
            "security.mode",
            KeyTypes.word(SecurityMode.values(), SecurityMode::word),
            "off",
            Role.ALL,
            "The connections that `listener` and `quorum.listener` accept: `off` for plaintext only, `required` for "
                    + "TLS only, or `permissive` for both during a migration to TLS (docs/security.md). Required on a node that "
                    + "listens on a non-loopback address, so that it does not run without TLS by accident.");

    public static final ConfigKey<Boolean> DIAL_TLS = derived(
            "security.dial.tls",
            KeyTypes.bool(),
            "`true` if `security.mode` is `required`",
            settings -> settings.find(MODE).map(mode -> mode == SecurityMode.REQUIRED),
            Role.ALL,
            "Whether this node uses TLS for outbound connections to other nodes. During a migration to TLS, set it to "
                    + "`true` once all nodes have `security.mode=permissive`.");

    public static final ConfigKey<Boolean> HTTP_TLS = withDefault(
            "security.http.tls",
            KeyTypes.bool(),
            "false",
            Role.ALL,
            "Whether `http.listener` requires TLS with a client certificate of any kind. Probes and scrapers then need"
                    + " a certificate too.");

    public static final ConfigKey<Path> KEY_FILE = optional(
            "security.key.file",
            KeyTypes.file(),
            Role.ALL,
            "The private key of this node: unencrypted PEM (PKCS #8, PKCS #1 or SEC 1), or a PKCS #12 store. `muster "
                    + "cert node` creates it. This file and the next two are reloaded within ten seconds of a change.");

    public static final ConfigKey<Path> CERTIFICATE_FILE = optional(
            "security.certificate.file",
            KeyTypes.file(),
            Role.ALL,
            "The certificate of this node in PEM format, followed by any intermediate certificates. Its subject "
                    + "alternative names are a single URI, `spiffe://DOMAIN/node/ID`, and the node's host names and addresses.");

    public static final ConfigKey<Path> CA_FILE = optional(
            "security.ca.file",
            KeyTypes.file(),
            Role.ALL,
            "The CA certificates that this node trusts, in PEM format. During a CA rotation, include both the old and "
                    + "the new one.");

    public static final ConfigKey<Path> PASSWORD_FILE = optional(
            "security.password.file",
            KeyTypes.file(),
            Role.ALL,
            "A file that contains the password for any PKCS #12 stores among the three files above. The default is an "
                    + "empty password.");

    public static final ConfigKey<SharedIdentity> SHARED_IDENTITY = optional(
            "security.shared.identity",
            KeyTypes.sharedIdentity(),
            Role.ALL,
            "The exact URI of a certificate that all nodes share, such as `spiffe://cluster.local/ns/shop/sa/orders`. Its "
                    + "holder may act as any node, including a voter, but not as an operator. Set it on every node and in the "
                    + "config file of every client (docs/security.md).");

    /** In the order of the reference page. */
    static final List<ConfigKey<?>> ALL =
            List.of(MODE, DIAL_TLS, HTTP_TLS, KEY_FILE, CERTIFICATE_FILE, CA_FILE, PASSWORD_FILE, SHARED_IDENTITY);

    private SecurityKeys() {}
}
