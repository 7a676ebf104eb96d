package io.muster.controller.placement.load;

import io.muster.controller.placement.count.ReplicaMoves;
import io.muster.controller.placement.count.ReplicaTable;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.FinalReplicas;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.LoadSteps;
import io.muster.metadata.image.resource.Resource;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The weight of each partition with its reported load, and the totals of each broker when all moves are done. A co-located partition adds
 * its weight to its anchor. Not thread-safe; lives for one decision or query.
 */
public final class ClusterLoads implements ReplicaMoves.Loads {
    /** Converts a weight to normal partitions. */
    public static final double UNIT = 1.0 / LoadSteps.NORMAL / LoadSteps.NORMAL;

    /** By slot. */
    private final long[] weights;

    private final LoadTotals led;
    private final LoadTotals held;

    /** Reads every partition. Null if all loads are normal. */
    public static @Nullable ClusterLoads of(
            MetadataImage image, IntFunction<PartitionState> current, BrokerIndex brokers) {
        return image.sets().loads().isEmpty() ? null : new ClusterLoads(image, current, brokers);
    }

    private ClusterLoads(MetadataImage image, IntFunction<PartitionState> current, BrokerIndex brokers) {
        int[] reported = image.sets().loads().bySlot(image.tableSize());
        this.weights = new long[reported.length];
        long allLed = 0;
        long allHeld = 0;
        for (Resource resource : image.resources()) {
            if (Candidacies.isOutsideBalance(image, resource)) {
                continue;
            }
            Resource anchors = Colocation.isFollower(image, resource)
                    ? image.resource(resource.affinity().colocatedWith()).orElseThrow()
                    : resource;
            for (int p = 0; p < Math.min(resource.partitions(), anchors.partitions()); p++) {
                long weight = (long) resource.policy().weight() * reported[resource.slotOf(p)];
                weights[anchors.slotOf(p)] += weight;
                allLed += weight;
                allHeld += weight * anchors.replicationFactor();
            }
        }
        this.led = new LoadTotals(brokers, allLed);
        this.held = new LoadTotals(brokers, allHeld);
        for (int slot = 0; slot < weights.length; slot++) {
            if (weights[slot] > 0) {
                int[] replicas = FinalReplicas.of(current.apply(slot));
                for (int i = 0; i < replicas.length; i++) {
                    add(weights[slot], i == 0, brokers.indexOf(replicas[i]));
                }
            }
        }
    }

    private void add(long weight, boolean isPreferred, int broker) {
        held.move(weight, ReplicaMoves.NOBODY, broker, true);
        if (isPreferred) {
            led.move(weight, ReplicaMoves.NOBODY, broker, true);
        }
    }

    /** By preferred leader. A failover does not change it, so a short absence moves nothing. */
    public LoadTotals led() {
        return led;
    }

    /** Of all replicas. */
    public LoadTotals held() {
        return held;
    }

    public long weight(ReplicaTable table, int partition) {
        return weights[table.group().slot(partition)];
    }

    /** Call this before the table changes. */
    public void move(ReplicaTable table, int partition, int from, int to, boolean hasStarted) {
        held.move(weight(table, partition), from, to, hasStarted);
        if (isPreferred(table, partition, from)) {
            led.move(weight(table, partition), from, to, hasStarted);
        }
    }

    /** For a normal partition, brokers within the tolerance are equal, so that the caller can keep its resource spread. */
    @Override
    public int compareDestinations(ReplicaTable table, int partition, int from, int a, int b) {
        LoadTotals totals = isPreferred(table, partition, from) ? led : held;
        long weight = weight(table, partition);
        double onA = totals.plannedLevelWith(weight, a);
        double onB = totals.plannedLevelWith(weight, b);
        boolean areClose = !LoadTotals.isClearlyBelow(Math.min(onA, onB), Math.max(onA, onB));
        return areClose && weight == table.group().weight() ? 0 : Double.compare(onA, onB);
    }

    private static boolean isPreferred(ReplicaTable table, int partition, int broker) {
        return broker >= 0 && table.first(partition) == broker;
    }
}
