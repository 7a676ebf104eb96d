package io.muster.controller.decide.resource;

import io.muster.controller.placement.rules.Handlers;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Admits new replicas only while the brokers keep enough room for the failure of one of them. This is an estimate by fair shares; the
 * placement rules enforce the limit itself.
 */
final class MemoryRoom {
    private MemoryRoom() {}

    /** What is wrong with more partitions or replicas, a clause that says what to do; empty if the brokers have room for them. */
    static Optional<String> problem(Resource resource, int morePartitions, long moreReplicas, MetadataImage image) {
        List<Broker> brokers = new ArrayList<>();
        Handlers handlers = new Handlers(image);
        long capacity = 0;
        int largest = 0;
        long replicas = moreReplicas;
        for (Broker broker : image.brokers()) {
            if (broker.isUnfenced() && broker.carries(resource.requiredTags()) && handlers.handles(broker, resource)) {
                brokers.add(broker);
                capacity += broker.capacity();
                largest = Math.max(largest, broker.capacity());
                replicas += image.replicasTakingRoom(broker.id());
            }
        }
        // A broker holds one replica of a partition at most, whatever its capacity is.
        long most = image.partitionCount() + morePartitions;
        long left = brokers.size() > 1 ? capacity - largest : capacity;
        for (Broker broker : brokers) {
            long share = Math.min(most, replicas * broker.capacity() / left);
            if (broker.replicaLimit() > 0 && share > broker.replicaLimit()) {
                return Optional.of("broker " + broker.id() + " would hold about " + share
                        + " replicas if another one failed, and has memory for " + broker.replicaLimit()
                        + "; request fewer, start more brokers, or give them more heap");
            }
        }
        return Optional.empty();
    }
}
