package io.muster.agent.core.replica;

import io.muster.agent.Partition;
import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.base.Guarantees;
import io.muster.metadata.image.resource.Resource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Keeps the application away from a resource that has weaker guarantees than it has declared. A process that started with stored partitions
 * of such a resource serves it nevertheless, and drops none of them. Not thread-safe.
 *
 * <p>The image has only the resources with a replica here. The answer to a declaration tells of the others.
 */
public final class DeclarationCheck {
    /** @param problem the difference and what to do, without a final full stop */
    public record Conflict(long resourceId, boolean isServed, String problem) {}

    private final Map<String, Guarantees> declared;
    private final Set<Long> stored;

    /** By declared name, the id of the resource that was last seen. */
    private final Map<String, Long> seen = new HashMap<>();

    private final Map<String, Conflict> conflicts = new TreeMap<>();

    /** The ids of the resources that were served in spite of a conflict. Their data also outlasts their deletion. */
    private final Set<Long> kept = new HashSet<>();

    public DeclarationCheck(AgentSettings settings) {
        this.declared = settings.declared();
        this.stored =
                settings.data().stored().stream().map(Partition::resourceId).collect(Collectors.toSet());
    }

    /** The image has a replica of the resource here. */
    public void assigned(Resource resource) {
        Long id = seen.get(resource.name());
        if (declared.containsKey(resource.name()) && (id == null || id != resource.id())) {
            compare(
                    resource.name(),
                    resource.id(),
                    Guarantees.of(
                            resource.stateKind(),
                            resource.ownership(),
                            resource.policy().failures()));
        }
    }

    /** The controller has answered a declaration, perhaps before what the image has shown since. */
    public void answered(String name, long id, Guarantees existing) {
        if (!seen.containsKey(name)) {
            compare(name, id, existing);
        }
    }

    private void compare(String name, long id, Guarantees existing) {
        seen.put(name, id);
        String shortfall = existing.shortfall(declared.getOrDefault(name, existing));
        if (shortfall.isEmpty()) {
            conflicts.remove(name);
            return;
        }
        boolean isServed = stored.contains(id);
        String deletion = "run 'muster resources delete " + name + "'";
        String effect = isServed
                ? "It is served without that protection, and none of its stored partitions is dropped. To keep them, stop the brokers that store"
                        + " them, move their files out of the data directories, " + deletion
                        + ", start the brokers, and load the files into the new resource"
                : "No replica of it is prepared. Declare it as it exists, or under a new name; or, if its data and checkpoints are not needed, "
                        + deletion + " and restart the application";
        conflicts.put(
                name,
                new Conflict(
                        id,
                        isServed,
                        "the resource " + name + " differs from its declaration: it is " + shortfall + ". " + effect));
        if (isServed) {
            kept.add(id);
        }
    }

    /** Why the application must not prepare the partition. */
    public Optional<String> refusal(Partition partition) {
        return Optional.ofNullable(conflicts.get(partition.resource()))
                .filter(conflict -> !conflict.isServed)
                .map(Conflict::problem);
    }

    /** True while it is not known whether the partition's data must be {@linkplain #keepsData kept}. */
    public boolean delaysDrop(Partition partition) {
        return declared.containsKey(partition.resource()) && !seen.containsKey(partition.resource());
    }

    public boolean keepsData(Partition partition) {
        return !kept.isEmpty() && kept.contains(partition.resourceId());
    }

    public Optional<Conflict> firstConflict(boolean isServed) {
        return conflicts.values().stream()
                .filter(conflict -> conflict.isServed == isServed)
                .findFirst();
    }
}
