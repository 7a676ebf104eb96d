package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.run.GroundTruth.SECOND;

import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.rounds.Survivors;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** The part of invariant 23 that keeps log entries and copies proportional to the fault. It checks every committed batch. Not thread-safe. */
final class HealingCost {
    /** The changes of one partition: this many, and {@link #CHANGES_PER_MINUTE} more for retries. */
    static final int CHANGES = 60;

    static final int CHANGES_PER_MINUTE = 30;

    /** The completed copies for each affected replica: its replacement, and a move that restores the balance. */
    static final int COPIES_PER_REPLICA = 2;

    /** A broker's absence is short if the replacement delay is at least this long. */
    private static final long SHORT_ABSENCE_SECONDS = 5;

    /** How long a replacement may go on after the original is ready again. */
    private static final long CANCEL_NS = 5 * SECOND;

    /** A broker that was lost this often in a row is replaced although it returns. */
    private static final int CRASH_LOOP_LOSSES = 3;

    private record Replica(int slot, int broker) {}

    private final SimCluster cluster;
    private final Survivors survivors;
    private final ToLongFunction<Resource> replacementDelaySeconds;
    private final BiConsumer<Boolean, Supplier<String>> require;
    private final MetadataImage first;
    private final long startNs;

    /** The brokers that balancing has left out because of earlier faults. */
    private final long avoidedAtFirst;

    private final Map<Integer, Integer> changesBySlot = new HashMap<>();

    /** The replicas that have failed or left the ready set by a fault. */
    private final Set<Replica> affected = new HashSet<>();

    /** The durable replicas whose replacement began while their broker was down and fenced. */
    private final Set<Replica> replaced = new HashSet<>();

    private int otherBatches;
    private int copies;

    HealingCost(
            SimCluster cluster,
            Survivors survivors,
            ToLongFunction<Resource> replacementDelaySeconds,
            BiConsumer<Boolean, Supplier<String>> require) {
        this.cluster = cluster;
        this.survivors = survivors;
        this.replacementDelaySeconds = replacementDelaySeconds;
        this.require = require;
        this.first = cluster.invariants().image();
        this.avoidedAtFirst = cluster.recentFailures().trust().values().stream()
                .filter(trust -> trust != RecentFailures.Trust.RECOVERED)
                .count();
        this.startNs = cluster.queue().nowNs();
        cluster.invariants().observe(this::committed);
    }

    private void committed(Applied applied) {
        long seconds = (cluster.queue().nowNs() - startNs) / SECOND;
        long allowed = CHANGES + CHANGES_PER_MINUTE * seconds / 60;
        // The application saves when it releases a partition, and those changes are limited below.
        if (applied.delta().partitions().isEmpty() && applied.batch().getCause().getKind() != CauseKind.CHECKPOINT) {
            otherBatches++;
            require.accept(
                    otherBatches <= allowed * cluster.nodeIds().size(),
                    () -> "too many log entries: " + otherBatches + " in " + seconds
                            + " s change no partition, the last one "
                            + cluster.invariants().lastCause());
        }
        for (ImageDelta.PartitionChange change : applied.delta().partitions()) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (before != null && after != null) {
                int changes = changesBySlot.merge(after.slot(), 1, Integer::sum);
                require.accept(
                        changes <= allowed,
                        () -> "too many log entries: " + changes + " in " + seconds + " s change " + after);
                for (int id : before.replicas()) {
                    count(before, after, id);
                    if (isDurable(after)) {
                        checkPartialCopy(before, after, id);
                        followReplacement(before, after, id);
                    }
                }
            }
        }
    }

    private void count(PartitionState before, PartitionState after, int id) {
        if (!survivors.isHealthy(after, id) || (before.isReady(id) && after.hasReplica(id) && !after.isReady(id))) {
            affected.add(new Replica(after.slot(), id));
        }
        if (isDurable(after) && before.isAdding(id) && !before.isReady(id) && after.isReady(id)) {
            copies++;
        }
    }

    private void checkPartialCopy(PartitionState before, PartitionState after, int id) {
        SimNode node = cluster.node(id);
        boolean isPaused = node.runs() && !node.machine().isAwake();
        if (isPaused
                && before.isAdding(id)
                && survivors.isHealthy(after, id)
                && after.readyCount() < after.resource().replicationFactor()
                && replacementDelaySeconds.applyAsLong(after.resource()) >= SHORT_ABSENCE_SECONDS) {
            require.accept(
                    after.hasReplica(id),
                    () -> "a short pause of broker " + id + " discards its partial copy: " + before + " became "
                            + after);
        }
    }

    private void followReplacement(PartitionState before, PartitionState after, int id) {
        Replica replica = new Replica(after.slot(), id);
        if (!after.isRemoving(id)) {
            replaced.remove(replica);
        } else if (!before.isRemoving(id) && isKnownToBeDown(id)) {
            replaced.add(replica);
        } else if (!before.isReady(id)
                && after.isReady(id)
                && replaced.contains(replica)
                && after.readyCount() >= after.resource().replicationFactor()
                && !isCrashLooping(id)
                && !hasAnchorLeft(after, id)
                && survivors.isHealthy(after, id)) {
            cluster.queue()
                    .after(
                            CANCEL_NS,
                            () -> require.accept(
                                    !replaced.contains(replica)
                                            || !cluster.invariants()
                                                    .image()
                                                    .partitionAt(after.slot())
                                                    .equals(after),
                                    () -> "broker " + id + " is ready again, and its replacement goes on: " + after));
        }
    }

    /** A move away from a broker whose death is not detected yet is ordinary balancing. */
    private boolean isKnownToBeDown(int id) {
        return !cluster.node(id).runs()
                && !cluster.invariants().image().broker(id).orElseThrow().isUnfenced();
    }

    private boolean hasAnchorLeft(PartitionState state, int id) {
        PartitionState anchor = Colocation.anchor(cluster.invariants().image(), state);
        return anchor != null && !anchor.keeps(id);
    }

    private boolean isCrashLooping(int id) {
        return cluster.invariants().image().broker(id).orElseThrow().losses().count() >= CRASH_LOOP_LOSSES;
    }

    /** Replicas that were requested or being added count as affected, and so does the share of a new or avoided broker. */
    void checkCopies() {
        List<PartitionState> durable =
                survivors.partitions().stream().filter(HealingCost::isDurable).toList();
        Map<Integer, Long> displaced = displacedBySlot(durable);
        long requested = durable.stream()
                .mapToLong(state -> displaced.getOrDefault(state.slot(), 0L)
                        * missingAtFirst(state.resource(), first.partitionAt(state.slot())))
                .sum();
        long lost = affected.stream()
                .mapToLong(replica -> displaced.getOrDefault(replica.slot(), 0L))
                .sum();
        int brokers = cluster.invariants().image().brokerCount();
        int share = durable.stream().mapToInt(PartitionState::replicaCount).sum() / brokers + 1;
        long cause = lost + requested + (brokers - first.brokerCount() + avoidedAtFirst) * share;
        require.accept(
                copies <= COPIES_PER_REPLICA * cause + brokers,
                () -> "too many copies: " + copies + " for " + cause + " affected replicas");
    }

    /** The durable replicas that move when one replica does: itself, those co-located with it, and lighter ones that make up its load. */
    private Map<Integer, Long> displacedBySlot(List<PartitionState> durable) {
        MetadataImage image = cluster.invariants().image();
        Map<Integer, Long> loads = new HashMap<>();
        Map<Integer, Long> displaced = new HashMap<>();
        ToIntFunction<PartitionState> anchor =
                state -> Objects.requireNonNullElse(Colocation.anchor(image, state), state)
                        .slot();
        for (PartitionState state : survivors.partitions()) {
            long load = (long) state.resource().policy().weight()
                    * image.sets().loads().of(state.slot());
            loads.merge(anchor.applyAsInt(state), load, Long::sum);
        }
        long lightest = durable.stream()
                .mapToLong(state -> loads.getOrDefault(anchor.applyAsInt(state), 1L))
                .min()
                .orElse(Long.MAX_VALUE);
        loads.forEach((slot, load) -> displaced.put(slot, (load - 1) / lightest));
        for (PartitionState state : durable) {
            IntStream.of(state.slot(), anchor.applyAsInt(state))
                    .distinct()
                    .forEach(slot -> displaced.merge(slot, 1L, Long::sum));
        }
        return displaced;
    }

    private static boolean isDurable(PartitionState state) {
        return state.resource().stateKind() == StateKind.STATE_DURABLE;
    }

    private static int missingAtFirst(Resource resource, PartitionState state) {
        return Math.max(resource.replicationFactor(), state.replicaCount()) - state.readyCount();
    }
}
