package io.muster.node.config;

import io.muster.config.ConfigKey;
import io.muster.config.NodeKeys;
import io.muster.config.QuorumKeys;
import io.muster.config.Role;
import io.muster.config.SecurityKeys;
import io.muster.config.SecurityMode;
import io.muster.net.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks that TLS has its files, and that nobody opens a plaintext port to a network without saying so. */
final class SecurityChecks {
    private static final List<ConfigKey<Path>> FILES =
            List.of(SecurityKeys.KEY_FILE, SecurityKeys.CERTIFICATE_FILE, SecurityKeys.CA_FILE);

    private final ConfigDraft draft;
    private final Set<Role> roles;

    SecurityChecks(ConfigDraft draft, Set<Role> roles) {
        this.draft = draft;
        this.roles = roles;
    }

    void run() {
        draft.find(SecurityKeys.MODE).ifPresent(this::check);
    }

    private void check(SecurityMode mode) {
        if (!draft.isSet(SecurityKeys.MODE)) {
            exposed(draft.settings()::find, roles)
                    .ifPresent(listener -> draft.problem(
                            SecurityKeys.MODE,
                            "required because " + listener
                                    + " is not on loopback. Set security.mode=required and give the node a certificate (docs/security.md), or "
                                    + "security.mode=off if only nodes and operators can reach that network"));
        }
        boolean dialsTls = draft.find(SecurityKeys.DIAL_TLS).orElse(mode == SecurityMode.REQUIRED);
        if (mode == SecurityMode.OFF && dialsTls) {
            draft.problem(
                    SecurityKeys.DIAL_TLS, "it requires certificates, but security.mode is off; use permissive first");
        }
        if (mode == SecurityMode.OFF && draft.find(SecurityKeys.HTTP_TLS).orElse(false)) {
            draft.problem(SecurityKeys.HTTP_TLS, "it requires certificates, but security.mode is off");
        }
        if (mode == SecurityMode.REQUIRED && !dialsTls) {
            draft.problem(
                    SecurityKeys.DIAL_TLS,
                    "security.mode is required, so other nodes reject connections without TLS; remove the line");
        }
        if (mode != SecurityMode.OFF) {
            FILES.stream()
                    .filter(file -> !draft.isSet(file))
                    .forEach(file -> draft.problem(
                            file, "security.mode=" + mode + " requires it; create the files with 'muster cert node'"));
        }
    }

    /** How a setting is read. */
    interface Values {
        <T> Optional<T> find(ConfigKey<T> key);
    }

    /** The listener that other machines reach, "listener 0.0.0.0:9090"; empty if none can be reached. */
    static Optional<String> exposed(Values values, Set<Role> roles) {
        Stream<ConfigKey<HostPort>> listeners = roles.contains(Role.CONTROLLER)
                ? Stream.of(NodeKeys.LISTENER, QuorumKeys.QUORUM_LISTENER)
                : Stream.of(NodeKeys.LISTENER);
        return listeners
                .flatMap(key -> values
                        .find(key)
                        .filter(listener -> !listener.isLoopback())
                        .map(listener -> key.name() + " " + listener)
                        .stream())
                .findFirst();
    }
}
