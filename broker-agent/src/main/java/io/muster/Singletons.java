package io.muster;

import io.muster.agent.ResourceDetails;
import io.muster.agent.Workload;
import io.muster.client.InternalAdmin;
import io.muster.client.ResourceSpec;
import io.muster.config.BrokerKeys;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.broker.JobOrigins;
import io.muster.metadata.image.broker.Singleton;
import io.muster.node.config.NodeConfig;
import io.muster.text.OneLine;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The declarations of {@link Muster.Builder#singleton}. Not thread-safe. */
final class Singletons {
    /** Leaves room for the prefix of the tag. */
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]{1,200}");

    private final Map<String, Workload> workloads = new HashMap<>();

    /** @param use such as "a singleton" */
    static void checkName(String name, String use) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("The name '" + OneLine.of(name, 250) + "' is invalid for " + use
                    + "; use 1 to 200 letters, digits, dots, underscores or dashes.");
        }
    }

    static ResourceSpec spec(String name) {
        checkName(name, "a singleton");
        return InternalAdmin.specOf(Singleton.DECLARED.request(name));
    }

    /**
     * An existing resource of that name is never changed by a declaration, and other brokers could run it too.
     *
     * @throws IllegalStateException if the resource is not that of a singleton
     */
    static void check(ResourceDetails resource) {
        if (resource.partitions() > 0
                && !Singleton.is(resource.name(), resource.partitions(), resource.requiredTags())) {
            throw new IllegalStateException("The resource " + resource.name()
                    + " exists, but not as a singleton, so this job does not run. Give the job another name, or run 'muster resources delete "
                    + resource.name() + "' and restart a node.");
        }
    }

    /** The declarations. The release timeout of a singleton is the shutdown timeout, if that is longer. */
    Map<String, ResourceSpec> withTimeouts(Map<String, ResourceSpec> declared, NodeConfig config) {
        long timeoutMs = config.get(BrokerKeys.SHUTDOWN_TIMEOUT_MS);
        Map<String, ResourceSpec> all = new LinkedHashMap<>(declared);
        if (timeoutMs > config.get(BrokerKeys.RELEASE_TIMEOUT_MS)) {
            workloads.keySet().forEach(name -> all.put(name, spec(name).releaseTimeout(Duration.ofMillis(timeoutMs))));
        }
        return all;
    }

    void add(String name, Workload workload) {
        workloads.put(name, workload);
    }

    Map<String, Workload> workloads() {
        return Map.copyOf(workloads);
    }

    /** The value of {@code broker.tags} that adds the tags of the singletons. */
    String tagsWith(Map<String, String> configured, JobOrigins origins) {
        Map<String, String> tags = new TreeMap<>(configured);
        tags.putAll(JobZones.tag());
        workloads.keySet().forEach(name -> tags.putAll(CodeTags.of(name)));
        tags.putAll(origins.tagBeside(tags));
        return tags.entrySet().stream()
                .map(tag -> tag.getKey() + "=" + tag.getValue())
                .collect(Collectors.joining(","));
    }
}
