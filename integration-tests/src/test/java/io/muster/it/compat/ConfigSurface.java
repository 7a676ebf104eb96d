package io.muster.it.compat;

import io.muster.config.ClusterKeys;
import io.muster.config.ConfigKey;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The baseline lines of the configuration: keys with their types and environment variables, and mandatory keys by role. */
final class ConfigSurface {
    private ConfigSurface() {}

    static Set<String> of(List<ConfigKey<?>> keys) {
        Set<String> lines = new TreeSet<>();
        for (ConfigKey<?> key : keys) {
            lines.add((key.name() + " " + key.environmentName() + ": "
                            + key.type().name() + " " + key.type().unit())
                    .strip());
            ClusterKeys.find(key.name()).ifPresent(unused -> lines.add(key.name() + " is a cluster setting"));
            key.roles().forEach(role -> {
                lines.add("role " + role.name());
                if (key.isRequired()) {
                    lines.add("role " + role.name() + Baseline.REQUIRES + key.name());
                }
            });
        }
        return lines;
    }
}
