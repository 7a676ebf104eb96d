package io.muster.config;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.text.Nearest;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings that belong to the cluster: operators change them while it runs, and a value in the metadata log wins over what a node is
 * configured with. They are the timings that leases rest on, and those of {@link ControllerKeys}: the controller goes by them, and tells
 * brokers what they must know.
 */
public final class ClusterKeys {
    private static final List<ConfigKey<?>> ALL = Stream.concat(
                    BrokerKeys.TIMINGS.stream(), ControllerKeys.ALL.stream())
            .toList();

    private ClusterKeys() {}

    /** All of them, in the order of the reference page. */
    public static List<ConfigKey<?>> all() {
        return ALL;
    }

    public static Optional<ConfigKey<?>> find(String name) {
        return find(name, all());
    }

    private static Optional<ConfigKey<?>> find(String name, List<ConfigKey<?>> keys) {
        return keys.stream().filter(key -> key.name().equals(name)).findFirst();
    }

    /**
     * The key of this name.
     *
     * @throws MusterException INVALID_ARGUMENT that says where the key is set instead, or which one may have been meant
     */
    public static ConfigKey<?> named(String name) {
        return find(name).orElseThrow(() -> new MusterException(ErrorCode.INVALID_ARGUMENT, whyNot(name)));
    }

    private static String whyNot(String name) {
        Optional<ConfigKey<?>> other = find(name, ConfigKeys.all());
        if (other.isEmpty()) {
            return "There is no setting '" + name + "'"
                    + Nearest.to(name, all().stream().map(ConfigKey::name).toList())
                            .map(nearest -> "; did you mean " + nearest + "?")
                            .orElse("; 'muster settings list' shows all settings.");
        }
        return name + " is a per-node setting: set it in the node's config file and restart the node.";
    }

    /**
     * The text of the value that {@code text} means: equal values have equal texts.
     *
     * @throws MusterException INVALID_ARGUMENT if the key cannot have this value
     */
    public static String normalize(ConfigKey<?> key, String text) {
        try {
            return text(key.read(text.strip()));
        } catch (IllegalArgumentException e) {
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, key.name() + ": " + e.getMessage(), e);
        }
    }

    private static String text(Object value) {
        return value instanceof Double number
                ? BigDecimal.valueOf(number).stripTrailingZeros().toString()
                : value.toString();
    }

    /** The text of the value that {@code settings} has for one of these keys. */
    public static String valueIn(Settings settings, ConfigKey<?> key) {
        return text(settings.get(key));
    }

    /** {@code settings} with these values over them. Those that this version {@linkplain #isReadable cannot read} are left out. */
    public static Settings over(Settings settings, Map<String, String> values) {
        Settings result = settings;
        for (ConfigKey<?> key : all()) {
            String text = values.get(key.name());
            if (text != null && isReadable(key.name(), text)) {
                result = with(result, key, text);
            }
        }
        return result;
    }

    private static <T> Settings with(Settings settings, ConfigKey<T> key, String text) {
        return settings.with(key, key.read(text));
    }

    /** False for what another version wrote, and this one does not know or does not allow. */
    public static boolean isReadable(String name, String text) {
        Optional<ConfigKey<?>> key = find(name);
        try {
            key.ifPresent(known -> known.read(text));
            return key.isPresent();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
