package io.muster.controller.rpc.admin;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.LoadSteps;
import io.muster.rpc.v1.BrokerWeight;
import java.util.HashMap;
import java.util.Map;

/** Caches the weighted load of each broker, because computing it scans every partition. Thread-safe. */
final class BrokerWeights {
    /** The result is reused for this long, per partition of the cluster. */
    private static final long MAX_AGE_NS = 10_000;

    private Map<Integer, BrokerWeight> cached = Map.of();
    private long offset = -1;
    private long computedNs;

    synchronized Map<Integer, BrokerWeight> of(MetadataImage image, long nowNs) {
        if (offset < 0 || (offset != image.changeOffset() && nowNs - computedNs >= MAX_AGE_NS * image.partitionCount())) {
            cached = isWeighted(image) ? compute(image) : Map.of();
            offset = image.changeOffset();
            computedNs = nowNs;
        }
        return cached;
    }

    private static boolean isWeighted(MetadataImage image) {
        return !image.sets().loads().isEmpty() || image.resourceIndex().hasWeightOtherThan(LoadSteps.NORMAL);
    }

    private static Map<Integer, BrokerWeight> compute(MetadataImage image) {
        Map<Integer, BrokerWeight> weights = new HashMap<>();
        for (Broker broker : image.brokers()) {
            double leaders = 0;
            double replicas = 0;
            for (var slots = image.work(broker.id()).iterator(); slots.hasNext(); ) {
                PartitionState state = image.partitionAt(slots.nextInt());
                double weight = (double) state.resource().policy().weight()
                        * image.sets().loads().of(state.slot())
                        / (LoadSteps.NORMAL * LoadSteps.NORMAL);
                replicas += weight;
                leaders += state.leader() == broker.id() ? weight : 0;
            }
            weights.put(
                    broker.id(),
                    BrokerWeight.newBuilder()
                            .setLeaders(leaders)
                            .setReplicas(replicas)
                            .build());
        }
        return weights;
    }
}
