package io.muster.controller.decide.balance;

import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.placement.election.Dormancy;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Takes the replicas of {@linkplain Dormancy dormant} partitions from brokers that are lost or leaving, which could otherwise never be removed.
 * A partition needs a replica, so a broker that cannot run it holds one. That is no move: nothing is prepared. Not thread-safe; lives for one
 * decision.
 */
final class DormantReplicas {
    private final MetadataImage image;
    private final PartitionTransitions transitions;
    private final BrokerIndex brokers;
    private int relocated;

    DormantReplicas(MetadataImage image, PartitionTransitions transitions) {
        this.image = image;
        this.transitions = transitions;
        this.brokers = transitions.brokers();
    }

    void relocateAll() {
        for (PartitionState dormant : Dormancy.partitions(image)) {
            for (int id : dormant.replicas()) {
                PartitionState state = transitions.now(dormant.slot());
                boolean mustGo = brokers.isLost(state, id) || brokers.use(brokers.indexOf(id)) == BrokerUse.LEAVING;
                if (mustGo && state.leader() == PartitionState.NONE && !state.isMoving() && !transitions.isFull()) {
                    holder(state).ifPresent(holder -> {
                        transitions.moves().relocate(state, id, brokers.id(holder));
                        relocated++;
                    });
                }
            }
        }
    }

    private Optional<Integer> holder(PartitionState state) {
        return IntStream.range(0, brokers.size())
                .filter(b -> brokers.isLive(b) && brokers.use(b) == BrokerUse.OPEN)
                .filter(b -> !state.hasReplica(brokers.id(b)) && !brokers.handles(b, state.resource()))
                .boxed()
                .min(Comparator.comparingInt(brokers::replicas));
    }

    int relocated() {
        return relocated;
    }
}
