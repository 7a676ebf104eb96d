package io.muster.node.config;

import io.muster.config.BrokerKeys;
import io.muster.config.ConfigKey;
import io.muster.config.ConfigKeys;
import io.muster.config.Contradiction;
import io.muster.config.MistypedKeys;
import io.muster.config.NodeKeys;
import io.muster.config.Role;
import io.muster.text.Nearest;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the quorum config file of a node. */
public final class NodeConfigReader {
    /** Platforms and applications set variables with these names for their own purposes. */
    private static final Set<ConfigKey<?>> COMMON_VARIABLES = Set.of(NodeKeys.CLUSTER_NAME, BrokerKeys.VERSION);

    private static final List<String> NAMES =
            ConfigKeys.all().stream().map(ConfigKey::name).toList();

    /** Null if the program gives all values. */
    private final @Nullable Path file;

    private final ConfigProblems problems;
    private final ConfigDraft draft;

    /** Null if the program adds no tags. */
    private final @Nullable Function<Map<String, String>, String> brokerTags;

    private NodeConfigReader(@Nullable Path file, @Nullable Function<Map<String, String>, String> brokerTags) {
        this.brokerTags = brokerTags;
        this.file = file;
        this.problems = new ConfigProblems(file == null ? "The configuration of this program" : file.toString());
        this.draft = new ConfigDraft(problems);
    }

    /**
     * Reads {@code file}, with the environment and system properties over it.
     *
     * @throws io.muster.error.MusterException INVALID_ARGUMENT that names every problem found, one line each
     */
    public static NodeConfig read(Path file) {
        return read(file, Map.of());
    }

    /**
     * As {@link #read(Path, Map)}, without a file.
     *
     * @throws io.muster.error.MusterException INVALID_ARGUMENT that names every problem found, one line each
     */
    public static NodeConfig read(Map<String, String> values) {
        return new NodeConfigReader(null, null).read(System.getenv(), systemProperties(), values);
    }

    /**
     * As {@link #read(Path, Map)}, for a program that may have no file, and may add tags.
     *
     * @param brokerTags makes the value of {@code broker.tags} from the configured tags; called only on a broker
     */
    public static NodeConfig read(
            @Nullable Path file,
            Map<String, String> overrides,
            @Nullable Function<Map<String, String>, String> brokerTags) {
        return new NodeConfigReader(file, brokerTags).read(System.getenv(), systemProperties(), overrides);
    }

    private static Map<String, String> systemProperties() {
        return System.getProperties().stringPropertyNames().stream()
                .collect(Collectors.toMap(name -> name, name -> System.getProperty(name, "")));
    }

    /**
     * Reads {@code file}, with the environment, system properties and {@code overrides} over it, the last strongest.
     *
     * @throws io.muster.error.MusterException INVALID_ARGUMENT that names every problem found, one line each
     */
    public static NodeConfig read(Path file, Map<String, String> overrides) {
        return read(file, System.getenv(), systemProperties(), overrides);
    }

    static NodeConfig read(
            Path file,
            Map<String, String> environment,
            Map<String, String> systemProperties,
            Map<String, String> overrides) {
        return new NodeConfigReader(file, null).read(environment, systemProperties, overrides);
    }

    private NodeConfig read(
            Map<String, String> environment, Map<String, String> systemProperties, Map<String, String> overrides) {
        Map<String, PropertiesFile.Line> lines = file == null ? Map.of() : PropertiesFile.read(file, problems);
        if (lines.isEmpty() && !problems.isEmpty()) {
            throw problems.exception(); // nothing could be read: that it lacks every key is no news
        }
        String fileName = file == null ? "the program" : String.valueOf(file.getFileName());
        lines.forEach((name, line) -> checkKnown(name, fileName + ":" + line.line()));
        overrides.keySet().forEach(name -> checkKnown(name, ConfigLayers.BY_PROGRAM));
        ConfigLayers layers = new ConfigLayers(fileName, lines, environment, systemProperties, overrides);
        ConfigKeys.all().stream()
                .filter(key -> !key.equals(NodeKeys.CLUSTER_NAME))
                .forEach(key -> readKey(key, layers));
        // Other libraries use the system property too, so it names only a config that would be invalid without it.
        Map<String, String> forName = new HashMap<>(systemProperties);
        forName.remove(NodeKeys.CLUSTER_NAME.name());
        readKey(NodeKeys.CLUSTER_NAME, new ConfigLayers(fileName, lines, environment, forName, overrides));
        if (!draft.settings().isGiven(NodeKeys.CLUSTER_NAME)
                && !DerivedTopology.REQUIRED_OTHERWISE.stream().allMatch(draft::isSet)) {
            readKey(NodeKeys.CLUSTER_NAME, layers);
        }
        requireKeys();

        Set<Role> roles = draft.find(NodeKeys.PROCESS_ROLES).orElse(EnumSet.noneOf(Role.class));
        if (brokerTags != null && roles.contains(Role.BROKER) && problems.isEmpty()) {
            String tags = brokerTags.apply(draft.find(BrokerKeys.TAGS).orElse(Map.of()));
            draft.put(BrokerKeys.TAGS, new ConfigLayers.Written(tags, ConfigLayers.BY_PROGRAM));
        }
        new TopologyChecks(draft, roles).run();
        new SecurityChecks(draft, roles).run();
        new RegistrationChecks(draft).run();
        Contradiction.in(draft.settings()).forEach(found -> draft.problem(found.key(), found.sentence()));
        List<String> mistyped = MistypedKeys.inEnvironment(environment.keySet());
        if (!problems.isEmpty()) {
            mistyped.forEach(problems::add); // one of them may be the cause
        }
        problems.throwIfAny();
        return new NodeConfig(
                file == null ? fileName : file.toString(),
                draft.settings(),
                draft.effective(roles),
                Stream.concat(notRead(environment).stream(), mistyped.stream()).toList());
    }

    /** Names that look like keys and are not read, told to who relies on them. */
    private static List<String> notRead(Map<String, String> environment) {
        return ConfigKeys.all().stream()
                .filter(key -> environment.containsKey(key.unprefixedName()) && !COMMON_VARIABLES.contains(key))
                .map(key -> "environment " + key.unprefixedName() + " is ignored; set " + key.name() + " with "
                        + key.environmentName() + " instead")
                .toList();
    }

    private void checkKnown(String name, String where) {
        if (!NAMES.contains(name)) {
            problems.add(() -> where + ": "
                    + KafkaKey.find(name).map(key -> key.sentenceFor(name)).orElseGet(() -> unknown(name)));
        }
    }

    private static String unknown(String name) {
        return "unknown key " + name
                + Nearest.to(name, NAMES)
                        .map(nearest -> "; did you mean " + nearest + "?")
                        .orElse("; see docs/configuration.md for the valid keys");
    }

    private void requireKeys() {
        boolean isNamed = draft.settings().isGiven(NodeKeys.CLUSTER_NAME);
        for (ConfigKey<?> key : ConfigKeys.all()) {
            boolean isDerivable = DerivedTopology.REQUIRED_OTHERWISE.contains(key);
            if (key.isRequired() && !draft.settings().isGiven(key) && !(isNamed && isDerivable)) {
                draft.problem(
                        key,
                        "required on every node (" + key.type().name() + ")"
                                + (isDerivable ? ", unless cluster.name is set" : ""));
            }
        }
        if (isNamed) {
            DerivedTopology.complete(draft);
        }
    }

    private void readKey(ConfigKey<?> key, ConfigLayers layers) {
        try {
            layers.find(key).ifPresent(written -> draft.put(key, written));
        } catch (IllegalArgumentException e) {
            draft.unresolved(key, String.valueOf(e.getMessage()));
        }
    }
}
