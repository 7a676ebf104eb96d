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
            "Which connections `listener` and `quorum.listener` accept: with `off` only plaintext, with `required` only TLS, "
                    + "with `permissive` both, while a cluster changes to TLS (docs/security.md). A node "
                    + "that listens on other addresses than loopback must set it, so that nobody runs without TLS "
                    + "unknowingly.");

    public static final ConfigKey<Boolean> DIAL_TLS = derived(
            "security.dial.tls",
            KeyTypes.bool(),
            "`true` if `security.mode` is `required`",
            settings -> settings.find(MODE).map(mode -> mode == SecurityMode.REQUIRED),
            Role.ALL,
            "Whether this node uses TLS for the connections that it opens to other nodes. While a cluster changes to TLS, set it to "
                    + "`true` as soon as all nodes have `security.mode=permissive`.");

    public static final ConfigKey<Boolean> HTTP_TLS = withDefault(
            "security.http.tls",
            KeyTypes.bool(),
            "false",
            Role.ALL,
            "Whether `http.listener` accepts only TLS, from holders of a certificate of any kind. Probes and scrapers then need "
                    + "one too.");

    public static final ConfigKey<Path> KEY_FILE = optional(
            "security.key.file",
            KeyTypes.file(),
            Role.ALL,
            "The private key of this node: unencrypted PEM (PKCS #8, PKCS #1 or SEC 1), or a PKCS #12 store. `muster cert node` creates it. This file and the next "
                    + "two are read again within ten seconds when they change.");

    public static final ConfigKey<Path> CERTIFICATE_FILE = optional(
            "security.certificate.file",
            KeyTypes.file(),
            Role.ALL,
            "The certificate of this node in PEM format, followed by intermediate ones. It names the node by a single URI, "
                    + "`spiffe://DOMAIN/node/ID`, and its host names and addresses.");

    public static final ConfigKey<Path> CA_FILE = optional(
            "security.ca.file",
            KeyTypes.file(),
            Role.ALL,
            "The certificates of the authorities that this node trusts, in PEM format. Two of them, the old and the new, are "
                    + "trusted while an authority is replaced.");

    public static final ConfigKey<Path> PASSWORD_FILE = optional(
            "security.password.file",
            KeyTypes.file(),
            Role.ALL,
            "A file with the password of those of the three files above that are PKCS #12 stores. Without it, the password is empty.");

    /** In the order of the reference page. */
    static final List<ConfigKey<?>> ALL =
            List.of(MODE, DIAL_TLS, HTTP_TLS, KEY_FILE, CERTIFICATE_FILE, CA_FILE, PASSWORD_FILE);

    private SecurityKeys() {}
}
