package io.muster.metadata.image.broker;

import io.muster.metadata.image.resource.Reserved;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The reserved tags that say which code a process has. Operators cannot change them on a broker or a resource. Unlike with other tags, a
 * broker without one does not lead the replica that it already has. Stateless.
 */
public final class CodeTags {

    private CodeTags() {}

    /** The tag of the processes that have the code of this resource. */
    public static Map<String, String> of(String resource) {
        return Map.of(Reserved.codeTag(resource), "true");
    }

    /** {@code tags} without those of these resources. */
    static Map<String, String> without(Set<String> resources, Map<String, String> tags) {
        if (resources.isEmpty() || tags.isEmpty()) {
            return tags;
        }
        Map<String, String> rest = new HashMap<>(tags);
        rest.keySet()
                .removeIf(tag ->
                        Reserved.resourceOf(tag).filter(resources::contains).isPresent());
        return rest;
    }

    /** The ordinary tags among these. */
    public static Map<String, String> others(Map<String, String> tags) {
        return replaceOthers(Map.of(), tags);
    }

    /** True if these required tags of the resource include its own code tag. */
    public static boolean isRequiredBy(String resource, Map<String, String> required) {
        return required.entrySet().containsAll(of(resource).entrySet());
    }

    /** True if {@code carried} lacks a code tag of {@code required}. */
    public static boolean lacksAny(Map<String, String> carried, Map<String, String> required) {
        if (required.isEmpty()) {
            return false;
        }
        for (Map.Entry<String, String> tag : required.entrySet()) {
            if (Reserved.isCodeTag(tag.getKey()) && !tag.getValue().equals(carried.get(tag.getKey()))) {
                return true;
            }
        }
        return false;
    }

    /** The ordinary tags of {@code replacement}, and the code tags of {@code original}. */
    public static Map<String, String> replaceOthers(Map<String, String> original, Map<String, String> replacement) {
        Map<String, String> tags = new HashMap<>(replacement);
        tags.keySet().removeIf(Reserved::isCodeTag);
        original.forEach((name, value) -> {
            if (Reserved.isCodeTag(name)) {
                tags.put(name, value);
            }
        });
        return tags;
    }
}
