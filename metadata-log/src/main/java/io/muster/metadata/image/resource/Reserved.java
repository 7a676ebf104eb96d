package io.muster.metadata.image.resource;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The broker tags and resource properties in which Muster stores facts of its own. The log holds them at every format level, so their names and
 * values must not change. No other class knows their names. Stateless.
 */
public final class Reserved {
    private static final String CODE_PREFIX = "muster.runs.";
    /** It has the prefix of the code tags, so operators cannot change it. No resource can have this name. */
    private static final String ORIGINS = CODE_PREFIX + "@origins";

    private static final String TIME_ZONE = "muster.time.zone";
    private static final String LISTS_PARTITIONS = "muster.lists.partitions";

    private static final String OPTIONAL = "muster.optional";
    private static final String ELECTION = "muster.election";

    /** The properties of a resource that need not be served while no running broker can run it. */
    public static final Map<String, String> OPTIONAL_PROPERTIES = Map.of(OPTIONAL, "true");

    /** The properties of a singleton that the first entry in an election has created. */
    public static final Map<String, String> ELECTION_PROPERTIES = Map.of(OPTIONAL, "true", ELECTION, "true");

    private Reserved() {}

    // ---- properties

    public static boolean isProperty(String name) {
        return ELECTION_PROPERTIES.containsKey(name);
    }

    static boolean isOptional(Map<String, String> properties) {
        return "true".equals(properties.get(OPTIONAL));
    }

    static boolean isElection(Map<String, String> properties) {
        return properties.containsKey(ELECTION);
    }

    // ---- tags

    /** The tag of the processes that have the code of this resource. */
    public static String codeTag(String resource) {
        return CODE_PREFIX + resource;
    }

    /** True for the tags that only a process sets: its code tags and their origins. */
    public static boolean isCodeTag(String tag) {
        return tag.startsWith(CODE_PREFIX);
    }

    /** The resource whose code this tag stands for. */
    public static Optional<String> resourceOf(String tag) {
        return isCodeTag(tag) && !tag.equals(ORIGINS)
                ? Optional.of(tag.substring(CODE_PREFIX.length()))
                : Optional.empty();
    }

    public static Map<String, String> originsTag(String value) {
        return Map.of(ORIGINS, value);
    }

    /** The encoded origins of a process's singletons; empty if it has none. */
    public static String origins(Map<String, String> tags) {
        return tags.getOrDefault(ORIGINS, "");
    }

    public static Map<String, String> timeZoneTag(String zone) {
        return Map.of(TIME_ZONE, zone);
    }

    /** True if this is the default time zone of the process. Only one with singletons publishes it. */
    public static boolean hasTimeZone(Map<String, String> tags, String zone) {
        return zone.equals(tags.get(TIME_ZONE));
    }

    /** The tags with which a broker registers that does not list its stored partitions. */
    public static Map<String, String> withoutStoredList(Map<String, String> tags) {
        Map<String, String> marked = new HashMap<>(tags);
        marked.put(LISTS_PARTITIONS, "false");
        return marked;
    }

    public static boolean lacksStoredList(Map<String, String> tags) {
        return tags.containsKey(LISTS_PARTITIONS);
    }

    /** The tags as users see them. */
    public static Map<String, String> shown(Map<String, String> tags) {
        Map<String, String> shown = new HashMap<>(tags);
        shown.remove(ORIGINS);
        shown.remove(LISTS_PARTITIONS);
        return shown;
    }
}
