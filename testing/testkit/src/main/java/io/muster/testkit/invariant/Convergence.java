package io.muster.testkit.invariant;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.operation.OperationProgress;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.controller.placement.rules.Colocation;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Set;

/** Invariants 8, 12 and 17: finds what is missing until an image has converged, given the live brokers. Stateless. */
final class Convergence {
    private Convergence() {}

    /** Empty if every live broker is unfenced, all partitions are led, and there is no hand-over. */
    static Optional<String> missing(MetadataImage image, Set<Integer> live, Tally tally) {
        Set<Integer> unfenced = new HashSet<>();
        for (int id : live) {
            Broker broker = image.broker(id).orElse(null);
            if (broker == null || !broker.isUnfenced()) {
                return Optional.of("broker " + id + " lives and is "
                        + (broker == null ? "not registered" : broker.state() + ": " + broker.reason()));
            }
            if (image.leases().withdrawal(broker).isPresent()) {
                return Optional.of("broker " + id + " lives and its lease is withdrawn");
            }
            unfenced.add(id);
        }
        Optional<String> unled = notLed(image, unfenced);
        if (unled.isPresent()) {
            return unled;
        }
        for (OperationRecord operation : image.operations().open()) {
            return Optional.of("operation " + operation.getOperationId() + " is in progress: "
                    + OperationProgress.of(image, operation, DecisionContext.at(image.clockMs()))
                            .getWaitsFor());
        }
        for (Broker broker : image.brokers()) {
            if (broker.isCordoned()) {
                return Optional.of("broker " + broker.id() + " is cordoned");
            }
        }
        for (Resource resource : image.incompleteResources()) {
            return Optional.of("resource " + resource.name() + " has " + resource.partitions() + " of "
                    + resource.planned() + " planned partitions");
        }
        for (PrimitiveIterator.OfInt slots = image.sets().wrongSize(); slots.hasNext(); ) {
            PartitionState state = image.partitionAt(slots.nextInt());
            boolean lacksHandlers = state.replicaCount() < state.resource().replicationFactor()
                    && live.stream().anyMatch(id -> !HandledWork.handles(image, id, state))
                    && live.stream().noneMatch(id -> !state.hasReplica(id) && mayHost(image, id, state));
            if (!tally.excuses(Exemption.UNHANDLED_RESOURCE, lacksHandlers)) {
                return Optional.of(state + " needs " + state.resource().replicationFactor() + " replicas");
            }
        }
        PrimitiveIterator.OfInt unsettled = image.sets().unsettled();
        while (unsettled.hasNext()) {
            PartitionState state = image.partitionAt(unsettled.nextInt());
            if (state.isHandingOver()) {
                return Optional.of("a hand-over is in progress: " + state);
            }
        }
        return Optional.empty();
    }

    /**
     * A partition without a leader that one of {@code live} could lead; empty if there is none. Parked partitions do
     * not count, because they have no leader on purpose.
     */
    static Optional<String> notLed(MetadataImage image, Set<Integer> live) {
        for (Resource resource : image.resources()) {
            for (int p = 0; p < resource.partitions(); p++) {
                PartitionState state = image.partitionAt(resource.slotOf(p));
                boolean led = state.leader() != NONE && live.contains(state.leader());
                boolean handedOver = state.isHandingOver() && live.contains(state.releasing());
                if (!led && !handedOver && image.mayBeLed(state) && hasCandidate(image, state, live)) {
                    return Optional.of("no live broker leads " + state);
                }
            }
        }
        return Optional.empty();
    }

    /**
     * A durable partition that has a live leader to copy from, and fewer ready replicas than the live brokers could hold. A co-located
     * one counts only if its anchor has a leader, because it moves only with that.
     */
    static Optional<String> notRepaired(MetadataImage image, Set<Integer> live) {
        for (Resource resource : image.resources()) {
            for (int p = 0; resource.stateKind() == StateKind.STATE_DURABLE && p < resource.partitions(); p++) {
                PartitionState state = image.partitionAt(resource.slotOf(p));
                PartitionState anchor = Colocation.anchor(image, state);
                if (!live.contains(state.leader()) || (anchor != null && !live.contains(anchor.leader()))) {
                    continue;
                }
                long ready = Arrays.stream(state.readyBrokers())
                        .filter(live::contains)
                        .count();
                long hosts =
                        live.stream().filter(id -> mayHost(image, id, state)).count();
                if (ready < Math.min(hosts, resource.replicationFactor())) {
                    return Optional.of(state + " has " + ready + " of " + resource.replicationFactor()
                            + " ready replicas, and " + hosts + " live brokers could hold one");
                }
            }
        }
        return Optional.empty();
    }

    /** True if the broker may lead work without state, whether or not it had a replica. */
    static boolean mayHost(MetadataImage image, int id, PartitionState state) {
        return image.broker(id)
                .filter(broker -> BrokerUse.of(image, broker) == BrokerUse.OPEN)
                .filter(broker -> HandledWork.handles(image, broker.id(), state))
                .map(broker -> HandledWork.hasTags(broker, state))
                .orElse(false);
    }

    private static boolean hasCandidate(MetadataImage image, PartitionState state, Set<Integer> live) {
        if (state.resource().stateKind() == StateKind.STATE_NONE) {
            return live.stream().anyMatch(id -> mayHost(image, id, state));
        }
        return Arrays.stream(state.readyBrokers()).anyMatch(live::contains);
    }
}
