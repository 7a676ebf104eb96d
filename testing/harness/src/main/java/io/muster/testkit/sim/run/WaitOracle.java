package io.muster.testkit.sim.run;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.need.Need;
import io.muster.controller.decide.need.Need.Purpose;
import io.muster.controller.decide.need.Reasons;
import io.muster.controller.decide.need.Reasons.Reason;
import io.muster.controller.placement.AllocationLimits;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.Rollout;
import io.muster.controller.placement.rules.Separation;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.invariant.RackSpread;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.run.GroundTruth.PartitionFacts;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The part of invariant 21 that concerns explanations. A partition that keeps a replica on a fenced, drained or untagged broker, or has the
 * wrong number of replicas, must name a reason that is true. A repair or a drain is not merely queued for long. Not thread-safe.
 */
final class WaitOracle {
    /** In samples, which are a second apart. */
    private static final int CHECK_EVERY = 4;

    private static final int WRONG_FOR_MAX = 16;
    /** The time that a broker which has registered again gets to become ready. */
    private static final long JOIN_MS = 30_000;

    private record Waiting(PartitionState state, int samples, int wrongFor) {}

    private final SimCluster cluster;
    private Map<Integer, Waiting> waiting = Map.of();

    WaitOracle(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** @param canCommit false while the controller's earlier decisions wait for the log */
    void check(GroundTruth world, MetadataImage image, DecisionContext context, boolean canCommit) {
        if (cluster.decisionFaults().isDelaying() || cluster.decisionFaults().hasBalanceBacklog()) {
            cluster.invariants().excuses(Exemption.EARLIER_PIECES, !waiting.isEmpty());
            return;
        }
        Map<Integer, Waiting> next = new HashMap<>();
        for (PartitionFacts facts : world.partitions()) {
            PartitionState state = facts.state;
            if (!canCommit || !cluster.bugs().checksWaits() || !isOutOfPlace(image, state)) {
                continue;
            }
            Waiting last = waiting.get(state.slot());
            Waiting now = last != null && last.state().equals(state) ? last : new Waiting(state, 0, 0);
            int wrongFor = now.wrongFor();
            if (now.samples() % CHECK_EVERY == CHECK_EVERY - 1) {
                Reasons reasons = new Reasons(image, context, state);
                Need need = reasons.needs().first(state);
                Reason reason = need == null ? null : reasons.of(need);
                boolean isTrue = need != null && reason != null && holds(image, context, facts, need, reason);
                wrongFor = isTrue ? 0 : wrongFor + CHECK_EVERY;
                cluster.invariants()
                        .judge(
                                21,
                                wrongFor <= WRONG_FOR_MAX,
                                () -> "a lasting wait has no true reason: " + state + ", " + need + ", " + reason);
            }
            next.put(state.slot(), new Waiting(state, now.samples() + 1, wrongFor));
        }
        waiting = next;
    }

    private static boolean isOutOfPlace(MetadataImage image, PartitionState state) {
        return !state.isMoving()
                && !state.isHandingOver()
                && (state.replicaCount() != state.resource().replicationFactor()
                        || Arrays.stream(state.replicas())
                                .mapToObj(id -> image.broker(id).orElseThrow())
                                .anyMatch(broker -> isUnfit(image, state, broker)));
    }

    private static boolean isUnfit(MetadataImage image, PartitionState state, Broker broker) {
        BrokerUse use = BrokerUse.of(image, broker);
        boolean lacksTags = !broker.carries(state.resource().requiredTags())
                && !state.resource().affinity().isColocated();
        return broker.isFenced()
                || (broker.isUnfenced() && (use == BrokerUse.LEAVING || (use == BrokerUse.OPEN && lacksTags)));
    }

    private boolean holds(
            MetadataImage image, DecisionContext context, PartitionFacts facts, Need need, Reason reason) {
        PartitionState state = facts.state;
        RecentFailures failures = cluster.recentFailures();
        AllocationLimits limits = context.limits();
        boolean isDurable = state.resource().stateKind() == StateKind.STATE_DURABLE;
        PartitionState anchor = Colocation.anchor(image, state);
        return switch (reason.waitsFor()) {
            // Optional moves also yield to repairs and to an overload. Convergence checks that they happen.
            case NOTHING -> need.purpose() != Purpose.REPAIR && need.purpose() != Purpose.EVACUATE;
            case NO_SOURCE -> isDurable && !facts.isServed;
            case FENCING_HOLD ->
                !Objects.requireNonNull(cluster.controller())
                        .status()
                        .getFencingHold()
                        .isEmpty();
            case REPLACEMENT_DELAY -> {
                Broker broker = image.broker(need.source()).orElseThrow();
                long delayMs = limits.replacementDelay().of(state.resource()).ms();
                long endMs = Math.max(
                        broker.absence().awaySinceMs() + delayMs,
                        broker.absence().seenMs() + JOIN_MS);
                yield !broker.isUnfenced() && context.clockMs() < endMs;
            }
            case OPERATION -> image.operations().openOn(need.source()).isPresent();
            case DESTINATION ->
                freeHosts(image, state).noneMatch(id -> id == need.destination() && !failures.avoids(id))
                        && (need.purpose() != Purpose.EVACUATE
                                || image.broker(need.destination())
                                        .filter(Broker::isUnfenced)
                                        .isEmpty());
            case RESIZE -> !image.resource(state.resource().id()).orElseThrow().isComplete();
            case CONFIRMATION ->
                isDurable
                        && state.replicaCount() > state.resource().replicationFactor()
                        && facts.has(replica -> !replica.isGood);
            case FAILURES ->
                image.suspect(state.slot()).isPresent()
                        || failures.leads().containsKey(state.slot())
                        || failures.stalls().keySet().stream().anyMatch(id -> id.slot() == state.slot());
            case GUARDED_ACTION -> !failures.busy().isEmpty();
            case ELECTION ->
                image.brokerStream().anyMatch(broker -> broker.isLive() && broker.isCandidate(state.resource()));
            case PINNED -> image.sets().isPinned(state.slot());
            case ROLLOUT -> Rollout.of(image).isActive();
            case BALANCE_PAUSE -> context.clockMs() < image.balancePausedUntilMs();
            case ANCHOR ->
                anchor != null && (anchor.isMoving() || anchor.isHandingOver() || isOutOfPlace(image, anchor));
            case NO_DESTINATION ->
                freeHosts(image, state).noneMatch(id -> !failures.avoids(id) && fits(image, state, need, id));
            case MOVE_LIMIT ->
                image.sets().unsettledCount()
                        >= Math.max(1, Math.min(limits.movesInFlightMax() - 1, limits.movesPerBrokerMax()));
        };
    }

    private static IntStream freeHosts(MetadataImage image, PartitionState state) {
        return RackSpread.hosts(image, state).filter(id -> {
            int limit = image.broker(id).orElseThrow().replicaLimit();
            return !state.hasReplica(id) && (limit == 0 || image.replicasTakingRoom(id) < limit);
        });
    }

    /** True if the broker is in a rack of its own, and separation does not speak against it. */
    private static boolean fits(MetadataImage image, PartitionState state, Need need, int id) {
        PartitionState apart = Separation.other(image, state);
        return (apart == null || !apart.hasReplica(id))
                && Arrays.stream(state.replicas())
                        .noneMatch(other -> other != need.source()
                                && RackSpread.rack(image, other).equals(RackSpread.rack(image, id)));
    }
}
