package io.muster.testkit.sim.node;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.checkpoint.SaveCheckpoints;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.loop.DecisionMaker;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.memory.InMemoryMetadataLog;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.sim.work.Circumstances;
import io.muster.testkit.sim.work.SimCheckpoints;
import io.muster.testkit.sim.work.SimFeature;
import io.muster.testkit.sim.work.SimFeatures;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes the decisions of all controllers, and keeps the circumstances of each until it is committed. Not thread-safe. */
final class SimDecisions {
    private record Position(long term, long offset) {
        static Position of(Applied applied) {
            return new Position(applied.batch().getControllerEpoch(), applied.offset());
        }
    }

    private final DecisionMaker maker;
    private final SimFeatures features;
    private final SimNodes nodes;
    private final DecisionFaults faults;
    private final SimCheckpoints checkpoints;
    private final Map<Position, Circumstances> uncommitted = new HashMap<>();
    /** For decisions during a fencing hold, the brokers whose heartbeats or renewals were not arriving promptly. */
    private final Map<Position, Set<Integer>> unsteady = new HashMap<>();

    private final Map<Position, @Nullable AllocationChecks> allocations = new HashMap<>();

    SimDecisions(
            DecisionMaker maker,
            SimFeatures features,
            SimNodes nodes,
            DecisionFaults faults,
            SimCheckpoints checkpoints) {
        this.maker = maker;
        this.features = features;
        this.nodes = nodes;
        this.faults = faults;
        this.checkpoints = checkpoints;
    }

    DecisionFaults faults() {
        return faults;
    }

    DecisionMaker of(SimVoter voter, InMemoryMetadataLog log) {
        return new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                if (command instanceof SaveCheckpoints saves) {
                    checkpoints.deciding(saves, image, context.quota());
                }
                Decision<R> decision = maker.decide(command, image, context);
                faults.follow(command, decision);
                if (!decision.isEmpty()) {
                    faults.decided(command, decision, log);
                    features.useIf(decision.rest() != null, SimFeature.DECISIONS_IN_PIECES);
                    Position position = new Position(voter.unit().epoch(), image.nextOffset());
                    if (context.hold().isActive()) {
                        unsteady.put(position, unsteadyBrokers(voter));
                    }
                    allocations.put(position, AllocationChecks.of(command, context));
                    uncommitted.put(
                            position,
                            new Circumstances(
                                    command instanceof AdminChange<?> admin
                                            ? admin.change().request()
                                            : null,
                                    voter.silentBrokers()));
                }
                return decision;
            }

            @Override
            public boolean delaysRests() {
                return faults.isDelaying();
            }
        };
    }

    /** A broker may reach the controller, but no majority of the voters. */
    private Set<Integer> unsteadyBrokers(SimVoter controller) {
        Set<Integer> brokers = new HashSet<>(controller.unsteadyBrokers());
        MetadataImage image = controller.image();
        for (SimNode node : nodes.all()) {
            boolean isRegistered = image.broker(node.brokerId)
                    .filter(broker -> broker.incarnation().equals(node.machine().incarnation()))
                    .isPresent();
            if (isRegistered && node.broker != null && !node.broker.core().hasLease()) {
                brokers.add(node.brokerId);
            }
        }
        return brokers;
    }

    boolean wasDuringHold(Applied applied) {
        return unsteady.containsKey(Position.of(applied));
    }

    boolean wasSilent(Applied applied, int broker) {
        return unsteady.getOrDefault(Position.of(applied), Set.of()).contains(broker);
    }

    void checkAllocation(Applied applied, Invariants invariants) {
        AllocationChecks checks = allocations.remove(Position.of(applied));
        if (checks != null) {
            checks.check(applied, invariants);
        }
    }

    Circumstances committed(Applied applied) {
        unsteady.remove(Position.of(applied));
        return Objects.requireNonNullElse(uncommitted.remove(Position.of(applied)), Circumstances.NONE);
    }
}
