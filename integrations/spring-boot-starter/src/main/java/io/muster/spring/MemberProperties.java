package io.muster.spring;

import io.muster.Muster;
import io.muster.config.BrokerKeys;
import io.muster.config.ConfigKey;
import io.muster.config.ConfigKeys;
import io.muster.config.MistypedKeys;
import io.muster.config.NodeKeys;
import io.muster.logging.SafeLogger;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * The application's properties below {@code muster.}: every key of docs/configuration.md, such as {@code muster.node.id}, and
 *
 * <ul>
 *   <li>{@code muster.config}: the path of a node's properties file; the other properties override it
 *   <li>{@code muster.cluster-id}: formats the node's directory before the first start; see {@link Muster.Builder#formatIfBlank}
 *   <li>{@code muster.dev}: true for a temporary cluster of one node instead of the configured one; see {@link Muster.Builder#dev}
 *   <li>{@code muster.enabled}: false if the application is not to join
 *   <li>{@code muster.leader-roles}: the roles of Spring Integration whose endpoints run on one node at a time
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
    private static final ConfigurationPropertyName LEADER_ROLES = PREFIX.append("leader-roles");
    private static final Set<ConfigurationPropertyName> OWN = Set.of(CONFIG, CLUSTER_ID, ENABLED, DEV, LEADER_ROLES);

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
        Muster.Builder builder = text(environment, CONFIG)
                .map(file -> Muster.builder(Path.of(file)))
                .orElseGet(Muster::builder);
        text(environment, CLUSTER_ID).ifPresent(builder::formatIfBlank);
        values(environment).forEach(builder::set);
        mistyped(environment).forEach(LOG::warn);
        if (isDev(environment)) {
            builder.dev();
            ConfigKeys.all().stream()
                    .filter(MemberProperties::isForDeployment)
                    .forEach(key -> builder.set(key.name(), ""));
        }
        return builder;
    }

    /** The keys that the application sets, as a node's config file would have them. */
    static Map<String, String> values(ConfigurableEnvironment environment) {
        Environment written = YamlText.asWritten(environment);
        Map<String, String> values = new HashMap<>();
        for (ConfigKey<?> key : ConfigKeys.all()) {
            value(nameOf(key), key.equals(BrokerKeys.VERSION) ? written : environment)
                    .ifPresent(text -> values.put(key.name(), PropertyValues.normalize(key, text)));
        }
        // The node refuses these by their names.
        unknown(environment, new UnboundElementsSourceFilter()::apply)
                .forEach(name -> value(name, environment).ifPresent(text -> values.put(keyOf(name), text)));
        AS_PARSED.forEach(name -> warnIfChanged(name, value(name, written), value(name, environment)));
        return values;
    }

    /**
     * One sentence for each variable or system property that is nearly a property. Those sources also have names of others, so an unknown one
     * is no error: Kubernetes sets {@code MUSTER_PORT} if a service is called muster.
     */
    static List<String> mistyped(Environment environment) {
        List<String> own = Stream.of(CONFIG, CLUSTER_ID, ENABLED)
                .map(MemberProperties::keyOf)
                .toList();
        List<String> all = Stream.concat(own.stream(), ConfigKeys.all().stream().map(ConfigKey::name))
                .toList();
        return Stream.concat(
                        // The node itself compares the variables with its keys.
                        mistyped(environment, StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, own),
                        mistyped(environment, StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, all))
                .toList();
    }

    private static Stream<String> mistyped(Environment environment, String sourceName, List<String> keys) {
        return unknown(
                        environment,
                        source -> source.getUnderlyingSource() instanceof PropertySource<?> underlying
                                && underlying.getName().equals(sourceName))
                .flatMap(name -> MistypedKeys.meant(keyOf(name), keys)
                        // Spring binds MUSTER_CLUSTER_ID to cluster-id, but lists it as cluster.id.
                        .filter(key -> !key.equals(keyOf(CLUSTER_ID))
                                || text(environment, CLUSTER_ID).isEmpty())
                        .map(key -> name + " in " + sourceName + " is not a property; did you mean muster." + key + "?")
                        .stream());
    }

    static boolean isDev(Environment environment) {
        return Binder.get(environment).bind(DEV, Bindable.of(Boolean.class)).orElse(false);
    }

    static List<String> leaderRoles(Environment environment) {
        return Binder.get(environment).bind(LEADER_ROLES, Bindable.listOf(String.class)).orElse(List.of()).stream()
                .filter(role -> !role.isBlank())
                .distinct()
                .toList();
    }

    static boolean isEnabled(Environment environment) {
        return Binder.get(environment).bind(ENABLED, Bindable.of(Boolean.class)).orElse(true);
    }

    private static Optional<String> text(Environment environment, ConfigurationPropertyName name) {
        return value(name, environment).map(String::strip).filter(text -> !text.isEmpty());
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

    /** The names below {@code muster.} in these sources that are neither keys nor the starter's own. */
    private static Stream<ConfigurationPropertyName> unknown(
            Environment environment, Predicate<ConfigurationPropertySource> sources) {
        Set<ConfigurationPropertyName> names = new LinkedHashSet<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (sources.test(source) && source instanceof IterableConfigurationPropertySource listed) {
                listed.stream()
                        .filter(PREFIX::isAncestorOf)
                        .filter(name -> MAPS.stream().noneMatch(map -> map.isAncestorOf(name)))
                        .map(name -> name.isLastElementIndexed() ? name.getParent() : name)
                        .forEach(names::add);
            }
        }
        names.removeAll(OWN);
        names.remove(PREFIX);
        ConfigKeys.all().forEach(key -> names.remove(nameOf(key)));
        return names.stream();
    }

    private static Optional<String> value(ConfigurationPropertyName name, Environment environment) {
        return PropertyValues.find(environment, name, MAPS.contains(name));
    }

    private static String keyOf(ConfigurationPropertyName name) {
        return name.toString().substring(PREFIX.toString().length() + 1);
    }
}
