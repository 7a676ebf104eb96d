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
            "Whether `http.listener` serves the status page at `/`. Whoever reaches it can read the state and the history of "
                    + "the cluster (docs/status-page.md).");

    public static final ConfigKey<Path> TOKEN_FILE = optional(
            "http.status.token.file",
            KeyTypes.file(),
            Role.ALL,
            "A file with a secret of at least 16 characters. Whoever enters it on the status page may drain brokers, pause or cancel "
                    + "operations and lift a hold. It is read for each action. Without it, the page changes nothing.");

    public static final ConfigKey<Path> OPERATOR_FILE = optional(
            "http.status.operator.file",
            KeyTypes.file(),
            Role.ALL,
            "In a cluster with TLS: the `.properties` file of an operator, as `muster cert user` writes it. Actions on the "
                    + "status page use this certificate, because that of a node does not allow them.");

    public static final ConfigKey<List<String>> HOSTS = optional(
            "http.status.hosts",
            KeyTypes.hostNames(),
            Role.ALL,
            "On a loopback `http.listener` without TLS, the status page answers only requests for `localhost`, for the listener's host "
                    + "or for an IP address, so that a web site cannot read it by DNS rebinding. This lists further names, such as "
                    + "the one that a reverse proxy passes on.");

    /** In the order of the reference page. */
    static final List<ConfigKey<?>> ALL = List.of(ENABLED, TOKEN_FILE, OPERATOR_FILE, HOSTS);

    private StatusPageKeys() {}
}
