package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.run.GroundTruth.SECOND;

import io.muster.agent.core.port.CallbackKind;
import io.muster.controller.decide.membership.SetFence;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.rounds.Incident;
import io.muster.testkit.sim.rounds.NeedsOperator;
import io.muster.testkit.sim.rounds.Survivors;
import io.muster.testkit.sim.work.JobRuns;
import io.muster.testkit.sim.work.SimData;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Invariant 23: after incidents that nobody repairs, every partition is served and regains its replicas in time, unless it is in a state of
 * {@link NeedsOperator}. {@link HealingCost} limits the work that this takes. Not thread-safe.
 */
final class HealingOracle {
    /** The cluster has healed when nothing has been missing for this long. */
    private static final int STABLE_SECONDS = 15;

    /** See {@link Survivors#lacksStaleReplica}. */
    private static final int GRACE_SECONDS = 300;

    private static final int PLANNED_RELEASE_SECONDS = 300;
    /** Health reports a wait after 30 s. */
    private static final int REPORTED_SECONDS = 45;

    /** How long a partition may lack replicas, after its replacement delay and the timeout of a hung {@code prepare}. */
    static final int REPAIR_SECONDS = 180;

    private final SimCluster cluster;
    private final List<Incident> incidents;
    private final long replacementDelayMs;
    private final Survivors survivors;
    private final HealingCost cost;

    // By slot. These are totals, so that a partition that fails again and again is found too.
    private final Map<Integer, Integer> unservedSeconds = new HashMap<>();
    private final Map<Integer, Integer> graceSeconds = new HashMap<>();
    private final Map<Integer, Integer> releaseSeconds = new HashMap<>();
    private final Map<Integer, Integer> actionSeconds = new HashMap<>();
    private final Map<Integer, Integer> underReplicatedSeconds = new HashMap<>();

    private final Set<Integer> fenced = new HashSet<>();

    /** Must be created before the incidents. */
    HealingOracle(SimCluster cluster, List<Incident> incidents, long replacementDelayMs) {
        this.cluster = cluster;
        this.incidents = incidents;
        this.replacementDelayMs = replacementDelayMs;
        this.survivors = new Survivors(cluster);
        this.cost = new HealingCost(cluster, survivors, this::replacementDelaySeconds, this::require);
    }

    /** Lets time pass until the cluster has healed, or a bound is exceeded. */
    void awaitHealing() {
        int stableSeconds = 0;
        while (stableSeconds < STABLE_SECONDS) {
            cluster.runFor(SECOND);
            stableSeconds++;
            for (PartitionState state : survivors.partitions()) {
                if (!check(state)) {
                    stableSeconds = 0;
                }
            }
        }
        cost.checkCopies();
    }

    /** Returns true if the partition lacks nothing that Muster could give it. */
    private boolean check(PartitionState state) {
        boolean isServed = survivors.isServed(state);
        long replicas = survivors.replicas(state);
        if ((isServed && replicas >= state.resource().replicationFactor())
                || excuses(Exemption.NEEDS_OPERATOR, survivors.obstacle(state).isPresent())) {
            return true;
        }
        if (!isServed) {
            if (excuses(
                    Exemption.AWAITED_POSITION,
                    survivors.lacksStaleReplica(state)
                            && graceSeconds.merge(state.slot(), 1, Integer::sum) <= GRACE_SECONDS)) {
                return false;
            }
            if (excuses(Exemption.HUNG_OWNER, awaitsHungAction(state))) {
                fenceWhenReported(state);
                return false;
            }
            if (excuses(
                    Exemption.HUNG_OWNER,
                    awaitsHungRelease(state)
                            && releaseSeconds.merge(state.slot(), 1, Integer::sum) <= PLANNED_RELEASE_SECONDS)) {
                return false;
            }
            long bound = unservedBound(state.resource());
            require(
                    unservedSeconds.merge(state.slot(), 1, Integer::sum) <= bound,
                    () -> "not served for " + bound + " s, although a healthy broker could serve it: " + state);
            return false;
        }
        long possible = survivors.possibleReplicas(state);
        if (replicas < possible) {
            long bound = replacementDelaySeconds(state.resource())
                    + incidents.stream()
                            .map(Incident::hungCall)
                            .mapToLong(call -> REPAIR_SECONDS
                                    + (call == CallbackKind.PREPARE ? timeoutSeconds(state.resource(), call) : 0))
                            .sum();
            require(
                    underReplicatedSeconds.merge(state.slot(), 1, Integer::sum) <= bound,
                    () -> "not repaired in " + bound + " s: " + state + " has " + replicas
                            + " working replicas, and healthy brokers could hold " + possible);
        }
        return replicas >= possible;
    }

    /** The next ownership of a leased partition waits five minutes for the callbacks of a running owner (docs/ownership.md). */
    private boolean awaitsHungRelease(PartitionState state) {
        return incidents.contains(Incident.HUNG_RELEASE)
                && ownerOfLeased(state) != null
                && !survivors.isHealthy(state, state.owner());
    }

    /** It waits for a guarded action until an operator fences the broker, so the bounds count from then. */
    private boolean awaitsHungAction(PartitionState state) {
        boolean keepsRun = cluster.liveBrokers().contains(state.leader()) && JobRuns.runsActions(SimData.name(state));
        SimBroker owner = keepsRun ? cluster.node(state.leader()).broker() : ownerOfLeased(state);
        return incidents.contains(Incident.HUNG_GUARDED_ACTION)
                && owner != null
                && !fenced.contains(state.owner())
                && owner.journal().of(SimData.name(state)).isActing();
    }

    private @Nullable SimBroker ownerOfLeased(PartitionState state) {
        return state.resource().ownership() != OwnershipMode.TOKEN_FENCED
                        && cluster.liveBrokers().contains(state.owner())
                ? cluster.node(state.owner()).broker()
                : null;
    }

    private void fenceWhenReported(PartitionState state) {
        SimVoter controller = cluster.controller();
        if (controller != null
                && controller.status().getWaitingHandOvers().contains("muster brokers fence " + state.owner())) {
            fenced.add(state.owner());
            var unused = controller
                    .unit()
                    .submit(new SetFence(SetBrokerFenceRequest.newBuilder()
                            .setId(state.owner())
                            .setFenced(true)
                            .build()));
        }
        require(
                actionSeconds.merge(state.slot(), 1, Integer::sum) <= REPORTED_SECONDS * incidents.size(),
                () -> "health does not name the broker to fence for the hung action of " + state);
    }

    /** A missed timeout doubles the partition's next one (docs/self-healing.md), and the longer call may be the second to hang. */
    private long unservedBound(Resource resource) {
        LongSummaryStatistics timeouts = incidents.stream()
                .map(Incident::hungCall)
                .filter(Objects::nonNull)
                .mapToLong(call -> timeoutSeconds(resource, call))
                .summaryStatistics();
        long doubling = timeouts.getCount() > 1 ? timeouts.getMax() : 0;
        long handling = incidents.stream()
                .mapToLong(incident -> incident.unservedSeconds)
                .sum();
        return handling + timeouts.getSum() + doubling;
    }

    /** A process in which such a call has succeeded late allows up to twice as long as that one took. */
    private long timeoutSeconds(Resource resource, @Nullable CallbackKind call) {
        if (call == null) {
            return 0;
        }
        long declaredNs = cluster.slowCalls().timeoutNs(resource, call);
        long longestNs = cluster.nodes().stream()
                .map(SimNode::broker)
                .filter(Objects::nonNull)
                .mapToLong(broker -> broker.longestCallNs(call))
                .max()
                .orElse(0);
        return (longestNs > declaredNs ? 2 * longestNs : declaredNs) / SECOND;
    }

    private long replacementDelaySeconds(Resource resource) {
        FailurePolicy policy = resource.policy().failures();
        return (policy.hasReplacementDelayMs() ? policy.getReplacementDelayMs() : replacementDelayMs) / 1000;
    }

    private void require(boolean holds, Supplier<String> otherwise) {
        cluster.invariants().judge(23, holds, () -> otherwise.get() + "; after " + incidents);
    }

    private boolean excuses(Exemption exemption, boolean applies) {
        return cluster.invariants().excuses(exemption, applies);
    }
}
