package io.muster.controller.explain;

import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.Colocation;
import io.muster.controller.placement.Question;
import io.muster.controller.placement.Separation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What another resource has to do with the place of a partition: the one that it goes with, or that it is kept apart from. */
final class AffinityReasons {
    private final PartitionState state;
    private final BrokerIndex brokers;
    private final @Nullable PartitionState anchor;
    private final @Nullable PartitionState other;

    AffinityReasons(MetadataImage image, PartitionState state, BrokerIndex brokers) {
        this.state = state;
        this.brokers = brokers;
        this.anchor = Colocation.anchor(image, state);
        this.other = Separation.other(image, state);
    }

    boolean isColocated() {
        return anchor != null;
    }

    /** Why the leader leads; empty if other resources have nothing to do with it. */
    String leader() {
        return anchor != null && anchor.leader() == state.leader()
                ? "Broker " + state.leader() + " leads it, because it leads " + anchor.name()
                        + ", which this one is co-located with."
                : "";
    }

    /** The name of the anchor, or of the partition that it is kept apart from. */
    String other() {
        return Objects.requireNonNull(anchor != null ? anchor : other).name();
    }

    private List<Integer> shared(PartitionState with) {
        return Arrays.stream(state.replicas()).filter(with::hasReplica).boxed().toList();
    }

    /** For a co-located partition that needs no move. */
    String movement() {
        PartitionState with = Objects.requireNonNull(anchor);
        for (int id : with.replicas()) {
            int index = brokers.indexOf(id);
            String objection = state.hasReplica(id) || index < 0
                    ? ""
                    : brokers.objection(
                            Question.RECEIVE, index, state.resource().requiredTags());
            if (!objection.isEmpty() && shared(with).size() < state.replicaCount()) {
                return "It cannot be placed with " + with.name() + ", its co-located partition: " + objection + ".";
            }
        }
        return shared(with).size() == state.replicaCount()
                ? "It moves together with " + with.name() + ", its co-located partition."
                : "It follows " + with.name() + ", its co-located partition, when the brokers of that one can take it.";
    }

    /** Why a broker holds a co-located partition, or does not. */
    String answer(int broker) {
        if (anchor == null) {
            return "";
        }
        boolean isBeside = anchor.hasReplica(broker);
        boolean isOneTooMany = isBeside && !state.hasReplica(broker) && state.replicaCount() < anchor.replicaCount();
        return (isBeside ? "It holds " : "It does not hold ") + anchor.name() + ", which this one is co-located with"
                + (isOneTooMany ? "; but this one has fewer replicas." : ".");
    }
}
