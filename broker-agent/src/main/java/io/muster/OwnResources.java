package io.muster;

import io.muster.agent.Workload;
import io.muster.agent.work.Restricted;
import io.muster.config.BrokerKeys;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.broker.BrokerLimits;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.node.config.NodeConfig;
import io.muster.text.OneLine;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides which resources the workload of a member gets. Not thread-safe. */
final class OwnResources {
    private static final int NAMED_MAX = 5;

    private final Set<String> named = new HashSet<>();
    private boolean takesAll;

    void add(Collection<String> resources) {
        named.addAll(resources);
    }

    void takeAll() {
        takesAll = true;
    }

    /**
     * All the work of a member: its singletons, and its workload for its own resources.
     *
     * @param declared the declared resources, with the singletons
     * @throws MusterException INVALID_ARGUMENT if a broker's workload has no resources, or its names do not fit a registration
     */
    Workload workOf(
            NodeConfig config, @Nullable Workload workload, Set<String> declared, Map<String, Workload> singletons) {
        if (!config.isBroker()) {
            return Workloads.withSingletons(singletons, workload);
        }
        Set<String> ordinary = new HashSet<>(declared);
        ordinary.removeAll(singletons.keySet());
        Workload work = Workloads.withSingletons(singletons, workload == null ? null : restrict(workload, ordinary));
        checkNames(Restricted.of(work), config.find(BrokerKeys.TAGS).orElse(Map.of()), singletons.keySet());
        return work;
    }

    /** False if {@link #workOf} would refuse the workload for a lack of resources. */
    boolean hasAny(Workload workload, Set<String> declared, Set<String> singletons) {
        return !named.isEmpty()
                || takesAll
                || !Restricted.of(workload).equals(HandledResources.ALL)
                || !singletons.containsAll(declared);
    }

    private Workload restrict(Workload workload, Set<String> declared) {
        if (!named.isEmpty()) {
            return Workloads.only(named, workload);
        }
        if (takesAll || !Restricted.of(workload).equals(HandledResources.ALL)) {
            return workload;
        }
        if (declared.isEmpty()) {
            throw invalid(
                    "The workload has no resources: this member declares none for it. Name them with"
                            + " Muster.builder(config).handles(\"orders\"), or let it take any resource of the cluster with"
                            + " Muster.builder(config).handlesAll(). In Spring Boot, make that call in a MusterCustomizer bean.");
        }
        return Workloads.only(declared, workload);
    }

    private static void checkNames(HandledResources handled, Map<String, String> tags, Set<String> singletons) {
        for (String name : handled.names()) {
            if (!OneLine.is(name)) {
                throw invalid(
                        "The resource name '" + OneLine.of(name, 100) + "' contains a control character; remove it.");
            }
        }
        long bytes = BrokerLimits.namesBytes(handled.names(), tags);
        if (bytes > BrokerLimits.NAMES_BYTES_MAX) {
            Set<String> others = new HashSet<>(handled.names());
            others.removeAll(singletons);
            throw invalid("This member has too many names to register: " + list(singletons, "singleton jobs") + " and "
                    + list(others, "other resources") + " take " + bytes + " bytes, and the limit is "
                    + BrokerLimits.NAMES_BYTES_MAX
                    + ". Shorten the names, or divide the work among several applications."
                    + (others.isEmpty() ? "" : " With handlesAll() instead of names, only the singletons count."));
        }
    }

    private static String list(Set<String> names, String what) {
        String first = names.stream()
                .sorted()
                .limit(NAMED_MAX)
                .map(name -> OneLine.abbreviate(name, 100))
                .collect(Collectors.joining(", ", " (", names.size() > NAMED_MAX ? ", ...)" : ")"));
        return names.size() + " " + what + (names.isEmpty() ? "" : first);
    }

    private static MusterException invalid(String message) {
        return new MusterException(ErrorCode.INVALID_ARGUMENT, message);
    }
}
