package io.muster.config;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A value for each key: the one that was given, else the one that follows from others, else the documented default. Immutable.
 */
public final class Settings {
    /** Nothing is given. */
    public static final Settings DEFAULTS = new Settings(Map.of());

    /** What was given; empty for a key whose value is unknown. */
    private final Map<ConfigKey<?>, Optional<?>> given;

    private Settings(Map<ConfigKey<?>, Optional<?>> given) {
        this.given = given;
    }

    /**
     * These settings with another value for {@code key}.
     *
     * @throws IllegalArgumentException if a number is outside the bounds of its key
     */
    public <T> Settings with(ConfigKey<T> key, T value) {
        if (value instanceof Number) {
            key.read(value.toString());
        }
        return replace(key, Optional.of(value));
    }

    /**
     * These settings with the value that {@code text} means.
     *
     * @throws IllegalArgumentException with a reason fit for an operator
     */
    public Settings withText(ConfigKey<?> key, String text) {
        return replace(key, Optional.of(key.read(text)));
    }

    /** These settings without any value for {@code key}, because what was given cannot be read. */
    public Settings withUnknown(ConfigKey<?> key) {
        return replace(key, Optional.empty());
    }

    private Settings replace(ConfigKey<?> key, Optional<?> value) {
        Map<ConfigKey<?>, Optional<?>> next = new HashMap<>(given);
        next.put(key, value);
        return new Settings(next);
    }

    /**
     * The value of a key that is required, has a default, or follows from others.
     *
     * @throws IllegalStateException if the key has no value
     */
    public <T> T get(ConfigKey<T> key) {
        return find(key).orElseThrow(() -> new IllegalStateException(key.name() + " has no value on this node"));
    }

    /** The value of a key, if it has one. */
    @SuppressWarnings("unchecked") // with() stores what the key's type says
    public <T> Optional<T> find(ConfigKey<T> key) {
        Optional<?> known = given.get(key);
        if (known != null) {
            return (Optional<T>) known;
        }
        return key.derivation().apply(this).or(() -> key.defaultValue().map(key::read));
    }

    /** True if all these keys have a value. */
    boolean know(ConfigKey<?>... keys) {
        for (ConfigKey<?> key : keys) {
            if (find(key).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** True if a value was given, readable or not; false for one that is derived or the default. */
    public boolean isGiven(ConfigKey<?> key) {
        return given.containsKey(key);
    }
}
