package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.run.GroundTruth.SECOND;

import io.muster.client.status.RolloutGates;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimSettings;
import io.muster.testkit.sim.run.GroundTruth.BrokerFacts;
import io.muster.testkit.sim.run.GroundTruth.PartitionFacts;
import io.muster.testkit.sim.work.SimData;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The part of invariant 28 that concerns rollout gates and readiness: leaving is no failure, and a failure stops counting once another member
 * serves the name. Not thread-safe.
 */
final class ElectionGates {
    /** The new owner may have failed before, and then has recovered only after the gate's window. */
    private static final long FORGOTTEN_NS = RolloutGates.WINDOW.toNanos() + 3 * SECOND;

    private final SimCluster cluster;
    /** Since when a broker's failure has been shown while another one serves. */
    private Map<ReplicaId, Long> outdatedSinceNs = Map.of();

    ElectionGates(SimCluster cluster) {
        this.cluster = cluster;
    }

    void check(GroundTruth world, List<BrokerInfo> shown) {
        Map<ReplicaId, Long> outdated = new HashMap<>();
        long nowNs = cluster.queue().nowNs();
        for (PartitionFacts facts : world.partitions()) {
            PartitionState state = facts.state;
            if (!SimSettings.ELECTIONS.contains(state.resource().name())
                    || !state.resource().isOptional()) {
                continue;
            }
            for (BrokerInfo info : shown) {
                BrokerFacts broker = world.broker(info.getId());
                SimBroker process = broker.process();
                if (process == null || !broker.isSteady() || !showsFailure(info, state)) {
                    continue;
                }
                require(
                        process.mayHaveFailed(SimData.name(state)),
                        () -> "an election counts as failed without a failure: " + state + " on broker "
                                + info.getId());
                if (state.leader() != info.getId() && worksOnOwner(world, facts)) {
                    ReplicaId id = new ReplicaId(state.slot(), info.getId());
                    long sinceNs = outdatedSinceNs.getOrDefault(id, nowNs);
                    outdated.put(id, sinceNs);
                    require(
                            nowNs - sinceNs <= FORGOTTEN_NS,
                            () -> "a failure counts although another member serves the name: " + state + " on broker "
                                    + info.getId());
                }
            }
        }
        outdatedSinceNs = outdated;
    }

    private static boolean showsFailure(BrokerInfo broker, PartitionState state) {
        long id = state.resource().id();
        return RolloutGates.of(broker)
                        .filter(gate -> gate.getFailedResourcesList().contains(id))
                        .isPresent()
                || broker.getObserved().getVitals().getNeverServedList().stream()
                        .anyMatch(resource -> resource.getResourceId() == id);
    }

    private static boolean worksOnOwner(GroundTruth world, PartitionFacts facts) {
        SimBroker owner = facts.isServed ? world.broker(facts.state.leader()).process() : null;
        return owner != null && !owner.hasFailedJobs();
    }

    private void require(boolean holds, Supplier<String> otherwise) {
        cluster.invariants().judge(28, holds, otherwise);
    }
}
