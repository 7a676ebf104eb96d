package io.muster.testkit.sim.work;

import io.muster.agent.Partition;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.invariant.Invariants;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The copies with acknowledged writes that the current log knows nothing of, after a restore or a reformat. The store names its files by
 * resource name and number, so any partition of that name would overwrite them (invariant 22). Not thread-safe.
 */
final class LostHistory {
    private final Invariants invariants;
    private final Map<Integer, Set<Partition>> copies = new TreeMap<>();

    LostHistory(Invariants invariants) {
        this.invariants = invariants;
    }

    void add(int broker, Partition partition) {
        copies.computeIfAbsent(broker, unused -> new HashSet<>()).add(partition);
    }

    void clear() {
        copies.clear();
    }

    /** The broker restarts, and knows only of these. */
    void retain(int broker, Collection<Partition> declared) {
        copies.getOrDefault(broker, new HashSet<>()).retainAll(declared);
    }

    /** An operator has elected the copy, or its application has deleted it. */
    void remove(int broker, Partition partition) {
        copies.getOrDefault(broker, new HashSet<>()).remove(partition);
    }

    /** The name now belongs to a resource without state, so its files count as caches. */
    void removeNamed(String resource) {
        copies.values()
                .forEach(same -> same.removeIf(copy -> invariants.excuses(
                        Exemption.STATELESS_NAMESAKE, copy.resource().equals(resource))));
    }

    void checkUntouched(int broker, Partition partition, String verb) {
        for (Partition copy : copies.getOrDefault(broker, Set.of())) {
            invariants.judge(
                    22,
                    !isSameName(copy, partition),
                    () -> "broker " + broker + " " + verb + " " + partition
                            + " over acknowledged writes that the log has lost");
        }
    }

    /** The controller can ask only the brokers that are registered in {@code image}. */
    void checkCreation(Partition created, MetadataImage image) {
        copies.forEach((broker, same) -> invariants.judge(
                22,
                image.broker(broker).isEmpty()
                        || same.stream().noneMatch(copy -> isSameName(copy, created))
                        || invariants.excuses(
                                Exemption.REMOVED_HOLDER,
                                image.broker(broker)
                                        .filter(Broker::isFenced)
                                        .flatMap(_ -> image.operations().openOn(broker))
                                        .filter(open -> open.getKind() == OperationKind.REMOVE)
                                        .isPresent()),
                () -> created + " starts empty, although broker " + broker
                        + " has acknowledged writes of it that the log has lost"));
    }

    private static boolean isSameName(Partition a, Partition b) {
        return a.number() == b.number() && a.resource().equals(b.resource());
    }
}
