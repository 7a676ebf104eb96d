package io.muster.spring;

import io.muster.Muster;
import io.muster.config.BrokerKeys;
import io.muster.config.ConfigKey;
import io.muster.config.ConfigKeys;
import io.muster.config.NodeKeys;
import io.muster.config.SecurityKeys;
import io.muster.logging.SafeLogger;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * The application's properties below {@code muster.}: every key of docs/configuration.md, such as {@code muster.node.id}, and
 *
 * <ul>
 *   <li>{@code muster.config}: the path of a node's properties file; the other properties override it
 *   <li>{@code muster.cluster-id}: formats the node's directory before the first start; see {@link Muster.Builder#formatIfBlank}
 *   <li>{@code muster.dev}: true for a temporary cluster of one node instead of the configured one; see {@link Muster.Builder#dev}
 *   <li>{@code muster.enabled}: false if the application is not to join
 * </ul>
 *
 * <p>So {@code MUSTER_NODE_ID} in the environment means the same to Spring as to Muster. Stateless.
 */
final class MemberProperties {
    private static final SafeLogger LOG = SafeLogger.of(MemberProperties.class);
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("muster");
    private static final ConfigurationPropertyName CONFIG = PREFIX.append("config");
    private static final ConfigurationPropertyName CLUSTER_ID = PREFIX.append("cluster-id");
    private static final ConfigurationPropertyName ENABLED = PREFIX.append("enabled");

    private static final ConfigurationPropertyName DEV = PREFIX.append("dev");
    private static final ConfigurationPropertyName VERSION = nameOf(BrokerKeys.VERSION);
    private static final ConfigurationPropertyName SECURITY_MODE = nameOf(SecurityKeys.MODE);

    /** Keys whose value is a list of name=value. */
    private static final List<ConfigurationPropertyName> MAPS =
            List.of(nameOf(BrokerKeys.TAGS), nameOf(BrokerKeys.ENDPOINTS));

    /** Text that YAML may take for a number or a boolean, and that keeps YAML's value: stored ids and placements depend on it. */
    private static final List<ConfigurationPropertyName> AS_PARSED =
            List.of(nameOf(NodeKeys.CLUSTER_NAME), nameOf(BrokerKeys.RACK), nameOf(BrokerKeys.TAGS));

    private MemberProperties() {}

    private static ConfigurationPropertyName nameOf(ConfigKey<?> key) {
        return ConfigurationPropertyName.of(PREFIX + "." + key.name());
    }

    /** A member as the application's properties describe it. */
    static Muster.Builder builder(ConfigurableEnvironment environment) {
        Binder binder = Binder.get(environment);
        Muster.Builder builder = binder.bind(CONFIG, Bindable.of(String.class))
                .map(file -> Muster.builder(Path.of(file)))
                .orElseGet(Muster::builder);
        binder.bind(CLUSTER_ID, Bindable.of(String.class)).ifBound(builder::formatIfBlank);
        Binder written = YamlText.binder(environment);
        for (ConfigurationPropertyName name : names(environment)) {
            value(name, name.equals(VERSION) ? written : binder).ifPresent(value -> builder.set(keyOf(name), value));
        }
        AS_PARSED.forEach(name -> warnIfChanged(name, value(name, written), value(name, binder)));
        if (isDev(environment)) {
            builder.dev();
            ConfigKeys.all().stream()
                    .filter(MemberProperties::isForDeployment)
                    .forEach(key -> builder.set(key.name(), ""));
        }
        return builder;
    }

    static boolean isDev(Environment environment) {
        return Binder.get(environment).bind(DEV, Bindable.of(Boolean.class)).orElse(false);
    }

    /** Fixed ports, certificates and other nodes, which a test does not have. */
    private static boolean isForDeployment(ConfigKey<?> key) {
        return key.name().startsWith("http.")
                || key.name().startsWith("security.")
                || key.equals(BrokerKeys.LEAVE_ON_SHUTDOWN);
    }

    private static void warnIfChanged(
            ConfigurationPropertyName name, Optional<String> written, Optional<String> parsed) {
        if (!written.equals(parsed)) {
            LOG.warn(
                    "{} is written as {}, but YAML reads it as {}, and that is used. Put the value that you mean in quotes.",
                    name,
                    written.orElse(""),
                    parsed.orElse(""));
        }
    }

    /**
     * All keys that there are, and what else the application sets: Muster refuses that by its name. The environment and system properties
     * also have names of others: Kubernetes sets {@code MUSTER_PORT} if a service is called muster.
     */
    private static Set<ConfigurationPropertyName> names(Environment environment) {
        Set<ConfigurationPropertyName> names = new LinkedHashSet<>();
        for (ConfigKey<?> key : ConfigKeys.all()) {
            names.add(nameOf(key));
        }
        UnboundElementsSourceFilter ofTheApplication = new UnboundElementsSourceFilter();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (ofTheApplication.apply(source) && source instanceof IterableConfigurationPropertySource listed) {
                listed.stream()
                        .filter(PREFIX::isAncestorOf)
                        .filter(name -> MAPS.stream().noneMatch(map -> map.isAncestorOf(name)))
                        .map(name -> name.isLastElementIndexed() ? name.getParent() : name)
                        .forEach(names::add);
            }
        }
        names.removeAll(Set.of(CONFIG, CLUSTER_ID, ENABLED, DEV));
        return names;
    }

    /** A list or a map, as YAML has them, becomes a text with commas. */
    private static Optional<String> value(ConfigurationPropertyName name, Binder binder) {
        BindResult<String> text = binder.bind(name, Bindable.of(String.class));
        if (text.isBound()) {
            // YAML reads a bare off as false.
            return Optional.of(name.equals(SECURITY_MODE) && text.get().equals("false") ? "off" : text.get());
        }
        BindResult<List<String>> items = binder.bind(name, Bindable.listOf(String.class));
        if (items.isBound()) {
            return Optional.of(String.join(",", items.get()));
        }
        return MAPS.contains(name) ? entries(name, binder) : Optional.empty();
    }

    private static Optional<String> entries(ConfigurationPropertyName name, Binder binder) {
        BindResult<Map<String, String>> map = binder.bind(name, Bindable.mapOf(String.class, String.class));
        return map.isBound()
                ? Optional.of(map.get().entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .collect(Collectors.joining(",")))
                : Optional.empty();
    }

    private static String keyOf(ConfigurationPropertyName name) {
        return name.toString().substring(PREFIX.toString().length() + 1);
    }
}
