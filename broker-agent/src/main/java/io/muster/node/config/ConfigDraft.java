package io.muster.node.config;

import io.muster.config.ConfigKey;
import io.muster.config.ConfigKeys;
import io.muster.config.Role;
import io.muster.config.Settings;
import io.muster.node.config.ConfigLayers.Written;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A config under construction: the values read so far, where each came from, and what is wrong with them. */
final class ConfigDraft {
    private final ConfigProblems problems;
    private final Map<ConfigKey<?>, Written> written = new HashMap<>();
    private Settings settings = Settings.DEFAULTS;

    ConfigDraft(ConfigProblems problems) {
        this.problems = problems;
    }

    /** Reads a value of {@code key}; a text that it cannot be is a problem, and leaves the key without a value. */
    <T> void put(ConfigKey<T> key, Written value) {
        written.put(key, value);
        try {
            settings = settings.withText(key, value.text());
        } catch (IllegalArgumentException e) {
            settings = settings.withUnknown(key);
            problems.add(value.source(), key.name() + ": " + e.getMessage());
        }
    }

    /** Reports a value that refers to something that is not there. */
    void unresolved(ConfigKey<?> key, String problem) {
        settings = settings.withUnknown(key);
        problems.add(problem);
    }

    <T> Optional<T> find(ConfigKey<T> key) {
        return settings.find(key);
    }

    /** True if somebody wrote a value, good or bad. */
    boolean isSet(ConfigKey<?> key) {
        return written.containsKey(key);
    }

    /** Reports {@code what} at the place where {@code key} was set. */
    void problem(ConfigKey<?> key, String what) {
        problems.add(inForce(key).source(), key.name() + ": " + what);
    }

    Settings settings() {
        return settings;
    }

    /** Every key in the list that is of use to {@code roles}, set or not. */
    List<EffectiveValue> effective(Set<Role> roles) {
        return ConfigKeys.all().stream()
                .filter(key -> key.roles().stream().anyMatch(roles::contains))
                .map(key -> new EffectiveValue(
                        key.name(), inForce(key).text(), inForce(key).source()))
                .toList();
    }

    /** The value in force as text, and where it comes from. */
    private Written inForce(ConfigKey<?> key) {
        Written own = written.get(key);
        if (own != null) {
            return own;
        }
        return key.defaultValue()
                .map(text -> new Written(text, EffectiveValue.DEFAULT))
                .or(() -> settings.find(key).map(value -> new Written(String.valueOf(value), EffectiveValue.DERIVED)))
                .orElse(new Written("", EffectiveValue.NOT_SET));
    }
}
