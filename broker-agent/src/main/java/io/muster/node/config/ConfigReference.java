package io.muster.node.config;

import io.muster.config.ConfigKey;
import io.muster.config.ConfigKeys;
import io.muster.config.Role;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders the reference page of the quorum config file from the definitions the reader uses, so that it cannot go stale. */
public final class ConfigReference {
    private static final String HEAD = """
            # The quorum config file

            Each node has one `.properties` file in UTF-8. This page is generated from `io.muster.config.ConfigKeys`.

            * Sources, from lowest to highest precedence: the file, the environment, system properties, and the application
              that embeds Muster. Every key has a variable: `broker.rack` is `MUSTER_BROKER_RACK` in the environment,
              and `-Dbroker.rack` on the JVM's command line. Variables without the prefix are ignored (many images set `LOG_DIR`). A `MUSTER_` variable
              that is nearly a key causes a warning.
            * `${NAME}` in a value expands to another key or an environment variable; `${NAME:default}` adds a default.
            * Values are literal: no quotes, `~` or trailing comments. A backslash starts an escape sequence.
            * An unknown key in the file is an error. All errors are reported together, each with its line and a fix.
            * `muster config check FILE` validates a file and prints the effective values with their sources. A node logs
              those that are set at startup, and all of them at DEBUG.
            * Durations are in whole milliseconds.

            Examples to copy: `conf/node.properties` (controller and broker), `conf/controller.properties`,
            `conf/broker.properties`.

            ## All keys

            A key applies to every node, unless it names a role.
            """;

    private ConfigReference() {}

    /** The page, in Markdown. */
    public static String markdown() {
        StringBuilder page = new StringBuilder(HEAD);
        ConfigKeys.all().forEach(key -> append(page, key));
        return page.toString();
    }

    private static void append(StringBuilder page, ConfigKey<?> key) {
        page.append("\n### ")
                .append(key.name())
                .append("\n\n")
                .append(key.meaning())
                .append("\n\n");
        String values = Stream.of(
                        key.type().name(), key.type().range(), key.type().unit())
                .filter(fact -> !fact.isEmpty())
                .collect(Collectors.joining(", "));
        page.append("Type: %s. Default: %s.".formatted(values, defaultOf(key)));
        if (key.roles().size() < Role.values().length) {
            page.append(" Role: ").append(usersOf(key.roles())).append('.');
        }
        page.append('\n');
    }

    private static String defaultOf(ConfigKey<?> key) {
        if (key.isRequired()) {
            return "none (required)";
        }
        if (!key.derivedFrom().isEmpty()) {
            return key.derivedFrom();
        }
        return key.defaultValue().map(text -> "`" + text + "`").orElse("not set");
    }

    private static String usersOf(Set<Role> roles) {
        return roles.stream().sorted().map(Role::word).collect(Collectors.joining(", "));
    }
}
