package io.muster.spring;

import io.muster.config.ConfigKey;
import io.muster.config.SecurityKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/** Reads a property by Spring's rules, and writes it as a node's config file would have it. Stateless. */
final class PropertyValues {
    private PropertyValues() {}

    /**
     * The strongest source with a text or a list decides; a list becomes a text with commas.
     *
     * @param isMap whether the value is a list of name=value. Stronger sources may then add and replace single entries
     */
    static Optional<String> find(Environment environment, ConfigurationPropertyName name, boolean isMap) {
        Map<String, String> entries = new LinkedHashMap<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            Binder binder = new Binder(List.of(source), new PropertySourcesPlaceholdersResolver(environment));
            String whole = binder.bind(name, Bindable.of(String.class))
                    .orElseGet(() -> binder.bind(name, Bindable.listOf(String.class))
                            .map(items -> String.join(",", items))
                            .orElse(null));
            if (whole != null) {
                return Optional.of(entries.isEmpty() ? whole : merge(whole, entries));
            }
            if (isMap) {
                binder.bind(name, Bindable.mapOf(String.class, String.class))
                        .ifBound(map -> map.forEach(entries::putIfAbsent));
            }
        }
        return entries.isEmpty() ? Optional.empty() : Optional.of(merge("", entries));
    }

    private static String merge(String weaker, Map<String, String> entries) {
        List<String> items = new ArrayList<>(List.of(StringUtils.tokenizeToStringArray(weaker, ",")));
        items.removeIf(item -> entries.containsKey(item.split("=", 2)[0].strip()));
        entries.forEach((name, value) -> items.add(name + "=" + value));
        return String.join(",", items);
    }

    /** Converts Spring's spellings, such as {@code on}, {@code 30s} and {@code 64MB}. Any other text stays, for the node to report or expand. */
    static String normalize(ConfigKey<?> key, String text) {
        if (key.equals(SecurityKeys.MODE) && text.equals("false")) {
            return "off"; // YAML reads a bare off as false
        }
        return switch (key.type().form()) {
            case BOOLEAN -> convert(text, Boolean.class, String::valueOf);
            case MILLISECONDS ->
                convert(
                        text,
                        Duration.class,
                        time -> time.equals(Duration.ofMillis(time.toMillis()))
                                ? Long.toString(time.toMillis())
                                : text);
            case BYTES -> convert(text, DataSize.class, size -> Long.toString(size.toBytes()));
            case WORD, WORDS -> text.contains("${") ? text : text.toLowerCase(Locale.ROOT);
            case LIST, OTHER -> text;
        };
    }

    private static <T> String convert(String text, Class<T> type, Function<T, String> writer) {
        try {
            T value = ApplicationConversionService.getSharedInstance().convert(text.strip(), type);
            return value == null ? text : writer.apply(value);
        } catch (ConversionException | ArithmeticException e) {
            return text;
        }
    }
}
