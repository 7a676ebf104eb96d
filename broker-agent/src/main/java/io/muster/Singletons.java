package io.muster;

import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.resource.Resource;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The declarations of {@link Muster.Builder#singleton}. Not thread-safe. */
final class Singletons {
    /** Leaves room for the prefix of the tag. */
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]{1,200}");

    private final Map<String, Workload> workloads = new HashMap<>();

    static ResourceSpec spec(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("The name '" + name
                    + "' is invalid for a singleton; use 1 to 200 letters, digits, dots, underscores or dashes.");
        }
        return ResourceSpec.of(1, 1).onBrokersWith(CodeTags.of(name)).property(Resource.OPTIONAL_PROPERTY, "true");
    }

    void add(String name, Workload workload) {
        workloads.put(name, workload);
    }

    Map<String, Workload> workloads() {
        return Map.copyOf(workloads);
    }

    /** The value of {@code broker.tags} that adds the tags of the singletons. */
    String tagsWith(Map<String, String> configured) {
        Map<String, String> tags = new TreeMap<>(configured);
        workloads.keySet().forEach(name -> tags.putAll(CodeTags.of(name)));
        return tags.entrySet().stream()
                .map(tag -> tag.getKey() + "=" + tag.getValue())
                .collect(Collectors.joining(","));
    }
}
