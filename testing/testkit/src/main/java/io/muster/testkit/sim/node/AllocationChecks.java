package io.muster.testkit.sim.node;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.placement.AllocationLimits;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.invariant.RackSpread;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parts of invariant 13 that concern racks and move limits, for one batch of {@code Balance} or {@code AdvanceOperations}. It uses
 * none of the controller's rules.
 *
 * @param stalled the replicas that the controller saw stalled
 * @param awaitingOwner the slots whose move waited for a guarded action
 * @param isTroubled a broker was avoided or silent
 */
record AllocationChecks(
        int movesInFlightMax,
        int movesPerBrokerMax,
        Set<ReplicaId> stalled,
        Set<Integer> awaitingOwner,
        boolean isTroubled) {
    /** A move counts against the limits of its own kind and of the later ones. */
    private enum Kind {
        /** Repairs, and moves whose urgency the log does not show. */
        OTHER,
        EVACUATION,
        OPTIONAL
    }

    /** Null for a command that starts no moves, or has no limits. */
    static @Nullable AllocationChecks of(Command<?> command, DecisionContext context) {
        if (!(command instanceof Balance || command instanceof AdvanceOperations)) {
            return null;
        }
        RecentFailures failures = context.evidence().recentFailures();
        AllocationLimits limits = command instanceof Balance balance ? balance.limits() : context.limits();
        return new AllocationChecks(
                limits.movesInFlightMax(),
                limits.movesPerBrokerMax(),
                Set.copyOf(failures.stalls().keySet()),
                Set.copyOf(failures.awaitingOwner()),
                !failures.trust().isEmpty() || context.hold().isActive());
    }

    void check(Applied applied, Invariants invariants) {
        List<PartitionState> started = new ArrayList<>();
        for (PartitionChange change : applied.delta().partitions()) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (before != null
                    && after != null
                    && !before.isMoving()
                    && after.addingMask() != 0
                    && !isWarmUp(applied, after)) {
                started.add(after);
                invariants.judge(
                        13,
                        !RackSpread.isWorsened(applied, before, after, invariants)
                                || invariants.excuses(Exemption.AVOIDED_BROKER, isTroubled || !stalled.isEmpty()),
                        () -> "a move crowds a rack: " + before + " became " + after + " at offset "
                                + applied.offset());
            }
        }
        for (Kind kind : Kind.values()) {
            checkLimits(
                    applied,
                    kind,
                    started.stream()
                            .filter(state -> kind(applied, state) == kind)
                            .toList(),
                    invariants);
        }
    }

    /** A broker that gives up only its leaderships has its own pace. */
    private static boolean isWarmUp(Applied applied, PartitionState state) {
        return applied.batch().getCause().getKind() == CauseKind.OPERATION
                && Arrays.stream(state.brokersIn(state.removingMask()))
                        .flatMap(id -> applied.before().operations().openOn(id).stream()
                                .mapToInt(OperationRecord::getKindValue))
                        .noneMatch(kind -> kind == OperationKind.REPLACE_VALUE);
    }

    private Kind kind(Applied applied, PartitionState state) {
        MetadataImage image = applied.before();
        boolean isHealthy = state.replicaCount() - Integer.bitCount(state.addingMask())
                        >= state.resource().replicationFactor()
                && Arrays.stream(state.replicas())
                        .allMatch(id ->
                                image.broker(id).filter(Broker::isUnfenced).isPresent()
                                        && !stalled.contains(new ReplicaId(state.slot(), id)));
        if (!isHealthy) {
            return Kind.OTHER;
        }
        if (Arrays.stream(state.replicas())
                .allMatch(id -> BrokerUse.of(image, image.broker(id).orElseThrow()) == BrokerUse.OPEN)) {
            return Kind.OPTIONAL;
        }
        boolean leavesOperation = Arrays.stream(state.brokersIn(state.removingMask()))
                .anyMatch(id -> image.operations().openOn(id).isPresent());
        return leavesOperation ? Kind.EVACUATION : Kind.OTHER;
    }

    private void checkLimits(Applied applied, Kind kind, List<PartitionState> started, Invariants invariants) {
        if (started.isEmpty()) {
            return;
        }
        List<PartitionState> counted = new ArrayList<>(started);
        applied.after().sets().unsettled().forEachRemaining((int slot) -> {
            PartitionState state = applied.after().partitionAt(slot);
            boolean isCopying = state.equals(applied.before().partitionAt(slot))
                    && state.leader() != PartitionState.NONE
                    && (state.addingMask() & ~state.readyMask()) != 0
                    && !awaitingOwner.contains(slot);
            if (kind != Kind.OTHER
                    && isCopying
                    && kind(applied, state) != Kind.OTHER
                    && kind(applied, state).compareTo(kind) <= 0) {
                counted.add(state);
            }
        });
        int kinds = kind == Kind.OTHER ? Kind.values().length : 1;
        invariants.judge(
                13,
                counted.size() <= (long) kinds * movesInFlightMax,
                () -> "moves.in.flight.max is " + movesInFlightMax + ", and these run at offset " + applied.offset()
                        + ": " + counted);
        started.stream()
                .flatMapToInt(state -> Arrays.stream(state.brokersIn(state.addingMask())))
                .distinct()
                .forEach(id -> {
                    long copies =
                            counted.stream().filter(state -> state.isAdding(id)).count();
                    invariants.judge(
                            13,
                            copies <= (long) kinds * movesPerBrokerMax,
                            () -> "moves.per.broker.max is " + movesPerBrokerMax + ", and broker " + id + " receives "
                                    + copies + " copies at offset " + applied.offset());
                });
    }
}
