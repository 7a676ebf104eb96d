package io.muster.testkit.sim.run;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.placement.rules.BrokerUse;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.Rollout;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Affinity;
import io.muster.metadata.record.Feature;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.sim.node.SimCluster;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The order of invariant 28: no candidate is chosen while a healthy one has waited longer. It keeps its own queues, from the entries and the lost
 * ownerships that it sees committed. Not thread-safe.
 */
final class QueueOracle {
    private final SimCluster cluster;
    private final Map<String, SequencedSet<Integer>> queues = new HashMap<>();
    private long nextOffset;

    /** At the previous commit. A batch is decided before its own commit, and the controller may trust a broker again in between. */
    private Set<Integer> avoided = Set.of();

    QueueOracle(SimCluster cluster, List<String> names) {
        this.cluster = cluster;
        names.forEach(name -> queues.put(name, new LinkedHashSet<>()));
    }

    void follow(Applied applied) {
        boolean isRestored = applied.before().nextOffset() != nextOffset;
        nextOffset = applied.after().nextOffset();
        if (isRestored || !Feature.ELECTION_QUEUE.isIn(applied.before().formatLevel())) {
            queues.values().forEach(SequencedSet::clear);
            return;
        }
        if (!applied.delta().brokers().isEmpty()) {
            queues.forEach((name, queue) -> followEntries(applied, name, queue));
        }
        applied.delta().partitions().forEach(change -> follow(applied, change));
        RecentFailures failures = cluster.recentFailures();
        avoided = failures.trust().keySet().stream().filter(failures::avoids).collect(Collectors.toSet());
    }

    private static void followEntries(Applied applied, String name, SequencedSet<Integer> queue) {
        queue.removeIf(id -> entry(applied.after(), id, name) == 0);
        for (Broker broker : applied.after().brokers()) {
            long entry = entry(applied.after(), broker.id(), name);
            if (entry != 0 && entry != entry(applied.before(), broker.id(), name)) {
                queue.addLast(broker.id());
            }
        }
    }

    private static long entry(MetadataImage image, int id, String name) {
        return image.broker(id)
                .map(broker -> broker.entries().getOrDefault(name, 0L))
                .orElse(0L);
    }

    private void follow(Applied applied, PartitionChange change) {
        PartitionState before = change.before();
        PartitionState after = change.after();
        SequencedSet<Integer> queue =
                after == null ? null : queues.get(after.resource().name());
        if (before == null || after == null || queue == null) {
            return;
        }
        if (before.leader() != after.leader() && queue.contains(before.leader())) {
            queue.addLast(before.leader());
        }
        chosen(before, after).filter(queue::contains).forEach(id -> judge(applied, after, id, queue));
    }

    /** A fencing hold passes over the brokers that are silent. */
    private static boolean isOrdered(Applied applied, PartitionState state, int chosen) {
        return applied.batch().getCause().getKind() == CauseKind.OPERATOR
                || applied.before().operations().open().stream()
                        .anyMatch(operation -> operation.getKind() == OperationKind.REPLACE
                                && operation.hasReplacement()
                                && operation.getReplacement() == chosen
                                && state.hasReplica(operation.getBrokers(0)))
                || applied.batch().getRecordsList().stream().anyMatch(Record::hasPassedOver)
                || state.resource().replicationFactor() > 1
                || Rollout.of(applied.before()).isActive();
    }

    private static boolean isPlaced(Applied applied, PartitionState state) {
        return applied.before().sets().isPinned(state.slot())
                || applied.before()
                        .resource(state.resource().id())
                        .filter(resource -> resource.affinity().equals(Affinity.FREE))
                        .isEmpty();
    }

    /** A move and a hand-over choose their target when they begin. */
    private static IntStream chosen(PartitionState before, PartitionState after) {
        IntStream placed = IntStream.of(after.replicas())
                .filter(id -> !before.hasReplica(id)
                        || (id == after.leader() && before.leader() == NONE && !before.isMoving()));
        return IntStream.concat(placed, IntStream.of(after.target()).filter(id -> !after.hasReplica(id)))
                .filter(id -> id != before.target());
    }

    private void judge(Applied applied, PartitionState state, int chosen, SequencedSet<Integer> queue) {
        List<Integer> passed = queue.stream()
                .takeWhile(id -> id != chosen)
                .filter(id -> id != state.leader())
                .filter(id ->
                        !cluster.invariants().excuses(Exemption.UNHEALTHY_CANDIDATE, !isHealthy(applied, state, id)))
                .toList();
        cluster.invariants()
                .judge(
                        28,
                        passed.isEmpty()
                                || cluster.invariants()
                                        .excuses(Exemption.ORDERED_OWNER, isOrdered(applied, state, chosen))
                                || cluster.invariants().excuses(Exemption.PIN_OR_AFFINITY, isPlaced(applied, state)),
                        () -> "a candidate has jumped the queue: broker " + chosen + " before " + passed + " in "
                                + state + ", by " + cluster.invariants().lastCause());
    }

    private boolean isHealthy(Applied applied, PartitionState state, int id) {
        RecentFailures failures = cluster.recentFailures();
        return isOpen(applied.before(), id)
                && isOpen(applied.after(), id)
                && !failures.avoids(id)
                && !avoided.contains(id)
                && failures.stall(state, id) == null
                && !failures.leadFailures(state).brokers().contains(id);
    }

    private static boolean isOpen(MetadataImage image, int id) {
        return image.broker(id)
                .filter(broker -> broker.isUnfenced()
                        && image.leases().withdrawal(broker).isEmpty()
                        && BrokerUse.of(image, broker) == BrokerUse.OPEN
                        && (broker.replicaLimit() == 0 || image.replicasTakingRoom(id) < broker.replicaLimit()))
                .isPresent();
    }
}
