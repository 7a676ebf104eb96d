package io.muster.spring;

import io.muster.logging.SafeLogger;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;

/**
 * The properties of a YAML file as they were written. YAML reads {@code 1.10} as the number 1.1 and {@code no} as false, and Spring keeps only
 * that value and its position in the file.
 */
final class YamlText extends MapPropertySource {
    private static final SafeLogger LOG = SafeLogger.of(YamlText.class);

    /** A number or a boolean, after its anchor or tag. */
    private static final Pattern SCALAR = Pattern.compile("(?:[&!]\\S*\\s+)*([\\w.:+-]+)");

    private final OriginTrackedMapPropertySource parsed;

    private YamlText(OriginTrackedMapPropertySource parsed) {
        super(parsed.getName(), parsed.getSource());
        this.parsed = parsed;
    }

    /** The properties of {@code environment} as written, also through placeholders. */
    static ConfigurableEnvironment asWritten(ConfigurableEnvironment environment) {
        ConfigurableEnvironment written = new AbstractEnvironment() {};
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
                written.getPropertySources()
                        .addLast(source instanceof OriginTrackedMapPropertySource file ? new YamlText(file) : source);
            }
        }
        ConfigurationPropertySources.attach(written);
        return written;
    }

    @Override
    public @Nullable Object getProperty(String name) {
        Object value = parsed.getProperty(name);
        if ((value instanceof Number || value instanceof Boolean)
                && parsed.getOrigin(name) instanceof TextResourceOrigin origin) {
            Matcher scalar = SCALAR.matcher(textFrom(origin));
            if (scalar.lookingAt()) {
                return scalar.group(1);
            }
        }
        return value;
    }

    /** The rest of the line; empty if the file cannot be read. */
    private static String textFrom(TextResourceOrigin origin) {
        Resource file = origin.getResource();
        TextResourceOrigin.Location at = origin.getLocation();
        if (file == null || at == null) {
            return "";
        }
        try {
            String line = file.getContentAsString(StandardCharsets.UTF_8)
                    .replace("\uFEFF", "")
                    .lines()
                    .skip(at.getLine())
                    .findFirst()
                    .orElse("");
            return at.getColumn() < line.codePointCount(0, line.length())
                    ? line.substring(line.offsetByCodePoints(0, at.getColumn()))
                    : "";
        } catch (IOException | IllegalStateException e) { // a stream can be read only once
            LOG.warn("Cannot read {} again, so its value is used as YAML has parsed it: {}", origin, e.toString());
            return "";
        }
    }
}
