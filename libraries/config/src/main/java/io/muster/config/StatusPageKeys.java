package io.muster.config;

import static io.muster.config.ConfigKey.derived;
import static io.muster.config.ConfigKey.optional;

import java.nio.file.Path;
import java.util.List;

/** Who sees the status page, and who may act on it. */
public final class StatusPageKeys {
    public static final ConfigKey<Boolean> ENABLED = derived(
            "http.status.enabled",
            KeyTypes.bool(),
            "`false` if `security.mode` is `required` and `security.http.tls` is not set, otherwise `true`",
            settings -> settings.find(SecurityKeys.MODE)
                    .map(mode -> mode != SecurityMode.REQUIRED
                            || settings.find(SecurityKeys.HTTP_TLS).orElse(false)),
            Role.ALL,
            "Whether `http.listener` serves the status page at `/`. Anyone who can reach it can read the cluster's "
                    + "state and history (docs/observing.md).");

    public static final ConfigKey<Path> TOKEN_FILE = optional(
            "http.status.token.file",
            KeyTypes.file(),
            Role.ALL,
            "A file that contains a secret of at least 16 characters. Anyone who enters it on the status page can "
                    + "drain brokers, pause or cancel operations and lift a fencing hold. The file is read for each action. If this key "
                    + "is not set, the page is read-only.");

    public static final ConfigKey<Path> OPERATOR_FILE = optional(
            "http.status.operator.file",
            KeyTypes.file(),
            Role.ALL,
            "In a cluster with TLS: an operator's `.properties` file, as written by `muster cert user`. Actions on the"
                    + " status page use its certificate, because a node certificate does not permit them.");

    public static final ConfigKey<List<String>> HOSTS = optional(
            "http.status.hosts",
            KeyTypes.hostNames(),
            Role.ALL,
            "Additional host names that the status page accepts, such as one forwarded by a reverse proxy. To prevent "
                    + "DNS rebinding, the page on a loopback `http.listener` without TLS otherwise responds only to requests for"
                    + " `localhost`, the listener's host or an IP address.");

    /** In the order of the reference page. */
    static final List<ConfigKey<?>> ALL = List.of(ENABLED, TOKEN_FILE, OPERATOR_FILE, HOSTS);

    private StatusPageKeys() {}
}
