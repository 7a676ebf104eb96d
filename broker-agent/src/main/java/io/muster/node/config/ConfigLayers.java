package io.muster.node.config;

import io.muster.config.ConfigKey;
import io.muster.config.ConfigKeys;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.Expressions;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The places that a value may come from, one over the other: file, environment, system properties, the program. In the environment
 * a key has the prefix {@code MUSTER_}; {@code ${NAME}} in a value means any variable, by its exact name.
 */
final class ConfigLayers {
    static final String BY_PROGRAM = "given by the program";

    private static final int FILE = 100;
    private static final int ENVIRONMENT = 300;
    private static final int SYSTEM_PROPERTIES = 400;
    private static final int PROGRAM = 500;

    private final String fileName;
    private final Map<String, PropertiesFile.Line> lines;
    private final SmallRyeConfig config;

    /**
     * A value as it was written.
     *
     * @param text the value; never blank
     * @param source where it was set
     */
    record Written(String text, String source) {}

    ConfigLayers(
            String fileName,
            Map<String, PropertiesFile.Line> lines,
            Map<String, String> environment,
            Map<String, String> systemProperties,
            Map<String, String> overrides) {
        this.fileName = fileName;
        this.lines = lines;
        Map<String, String> fromFile = lines.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, e -> e.getValue().value()));
        this.config = new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .withSources(
                        new PropertiesConfigSource(fromFile, "file", FILE),
                        new PropertiesConfigSource(ofEnvironment(environment), "environment", ENVIRONMENT),
                        new PropertiesConfigSource(systemProperties, "system properties", SYSTEM_PROPERTIES),
                        new PropertiesConfigSource(overrides, "program", PROGRAM))
                .build();
    }

    private static Map<String, String> ofEnvironment(Map<String, String> environment) {
        Map<String, String> values = new HashMap<>(environment);
        for (ConfigKey<?> key : ConfigKeys.all()) {
            String value = environment.get(key.environmentName());
            if (value == null) {
                values.remove(key.name());
            } else {
                values.put(key.name(), value);
            }
        }
        return values;
    }

    /**
     * The strongest value of {@code key}; an empty one counts as not set.
     *
     * @throws IllegalArgumentException if it refers to a variable that is not set
     */
    Optional<Written> find(ConfigKey<?> key) {
        ConfigValue value;
        try {
            value = config.getConfigValue(key.name());
        } catch (StackOverflowError e) { // the parser of variables is recursive
            ConfigValue raw = Expressions.withoutExpansion(() -> config.getConfigValue(key.name()));
            throw new IllegalArgumentException(
                    sourceOf(key, raw) + ": " + key.name() + " nests variables too deeply; use a literal value", e);
        }
        String source = sourceOf(key, value);
        if (value.hasProblems()) {
            throw new IllegalArgumentException(source + ": " + key.name() + " = " + value.getRawValue()
                    + " refers to a variable that is not set; set it, or use a literal value");
        }
        return Optional.ofNullable(value.getValue())
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .map(text -> new Written(text, source));
    }

    private String sourceOf(ConfigKey<?> key, ConfigValue value) {
        return switch (value.getConfigSourceOrdinal()) {
            case FILE -> {
                PropertiesFile.Line line = lines.get(key.name());
                yield line == null ? fileName : fileName + ":" + line.line();
            }
            case ENVIRONMENT -> "environment " + key.environmentName();
            case SYSTEM_PROPERTIES -> "-D" + key.name();
            default -> BY_PROGRAM;
        };
    }
}
