package io.muster.config;

import io.muster.text.Nearest;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Recognizes a name that is nearly a key, in places where an unknown name is no error: scripts and platforms set other {@code MUSTER_}
 * variables, such as {@code MUSTER_OPTS} and {@code MUSTER_SERVICE_HOST}. Stateless.
 */
public final class MistypedKeys {
    private static final int EDITS_MAX = 2;
    private static final Pattern SEPARATORS = Pattern.compile("[^a-z0-9]+");

    private MistypedKeys() {}

    /** The key that differs from {@code typed} only in case, separators and two letters, or that ends with its two or more words. */
    public static Optional<String> meant(String typed, Collection<String> keys) {
        String words = separated(typed, ".");
        Map<String, String> byLetters = keys.stream().collect(Collectors.toMap(key -> separated(key, ""), key -> key));
        return Nearest.within(EDITS_MAX, separated(typed, ""), byLetters.keySet())
                .map(byLetters::get)
                .or(() -> keys.stream()
                        .filter(key -> words.contains(".") && key.endsWith("." + words))
                        .findFirst());
    }

    /** One sentence for each {@code MUSTER_} variable that is nearly that of a key. */
    public static List<String> inEnvironment(Collection<String> variables) {
        List<String> unknown = variables.stream()
                .filter(name -> name.startsWith(ConfigKey.ENVIRONMENT_PREFIX) && !isKnown(name))
                .sorted()
                .toList();
        if (unknown.isEmpty()) {
            return List.of();
        }
        Map<String, String> byKey =
                ConfigKeys.all().stream().collect(Collectors.toMap(ConfigKey::name, ConfigKey::environmentName));
        List<String> keys = ConfigKeys.all().stream().map(ConfigKey::name).toList();
        return unknown.stream()
                .flatMap(name -> meant(name.substring(ConfigKey.ENVIRONMENT_PREFIX.length()), keys)
                        .map(key -> "environment " + name + " is not a key; did you mean " + byKey.get(key) + "?")
                        .stream())
                .toList();
    }

    /** Spring Boot also reads the items of a list from variables, as in {@code MUSTER_PROCESS_ROLES_0}. */
    private static boolean isKnown(String variable) {
        return ConfigKeys.all().stream()
                .anyMatch(key -> variable.equals(key.environmentName())
                        || (key.type().isList() && variable.startsWith(key.environmentName() + "_")));
    }

    private static String separated(String name, String separator) {
        return SEPARATORS.matcher(name.toLowerCase(Locale.ROOT)).replaceAll(separator);
    }
}
