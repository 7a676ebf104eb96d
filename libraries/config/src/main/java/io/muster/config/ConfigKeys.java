package io.muster.config;

import java.util.List;
import java.util.stream.Stream;

/**
 * All keys of a node's config file, by subject. The reader, the checks and {@code docs/configuration.md} all use this list.
 */
public final class ConfigKeys {
    private static final List<ConfigKey<?>> ALL = Stream.of(
                    NodeKeys.ALL,
                    SecurityKeys.ALL,
                    StatusPageKeys.ALL,
                    QuorumKeys.ALL,
                    BrokerKeys.ALL,
                    ControllerKeys.ALL)
            .<ConfigKey<?>>flatMap(List::stream)
            .toList();

    private ConfigKeys() {}

    /** All keys, in the order of the reference page. */
    public static List<ConfigKey<?>> all() {
        return ALL;
    }
}
