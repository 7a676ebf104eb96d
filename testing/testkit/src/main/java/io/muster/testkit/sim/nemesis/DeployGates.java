package io.muster.testkit.sim.nemesis;

import io.muster.agent.core.port.AgentState;
import io.muster.client.status.BrokerHealth;
import io.muster.client.status.RolloutGates;
import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.controller.observed.Observation;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.node.SimVoter;
import java.util.List;
import java.util.Optional;

/** What a deploy asks the product before it stops the next node. Stateless. */
public final class DeployGates {
    private DeployGates() {}

    /** The checks of {@code /readyz} that need no disk. */
    public static boolean isReady(SimNode node) {
        SimBroker broker = node.broker();
        SimVoter voter = node.voter();
        return broker != null
                && broker.core().state() == AgentState.ACTIVE
                && broker.core().serviceProblem().isEmpty()
                && (voter == null || voter.renewsLeases());
    }

    /** The same for {@code /rolloutz}. */
    public static boolean passesGate(SimNode node) {
        SimBroker broker = node.broker();
        return broker != null
                && isReady(node)
                && RolloutGates.isOpen(broker.core().rollout());
    }

    /** True if the controller knows of a broker that has never served a resource that others serve, or has failed its rollout gate. */
    static boolean isAnyBroken(SimCluster cluster) {
        SimVoter controller = cluster.controller();
        if (controller == null) {
            return false;
        }
        Observation observation = controller.unit().observe(controller.image());
        return cluster.nodeIds().stream()
                .filter(id -> observation.image().broker(id).isPresent())
                .anyMatch(id -> observation.failedGate(id).isPresent()
                        || observation.neverServed(id).stream().anyMatch(BrokerHealth::isServedElsewhere));
    }

    /** The part of {@code can-stop} that concerns the broker. */
    public static boolean canStop(SimCluster cluster, int id) {
        return stopCheck(cluster, id).filter(check -> check.count() == 0).isPresent();
    }

    /** Empty if there is no controller, or it does not know the broker. */
    public static Optional<StopCheck> stopCheck(SimCluster cluster, int id) {
        SimVoter controller = cluster.controller();
        if (controller == null || controller.image().broker(id).isEmpty()) {
            return Optional.empty();
        }
        Observation observation = controller.unit().observe(controller.image());
        DecisionContext context = controller
                .unit()
                .context(observation)
                .withReports(cluster.bugs().evidence(observation), CopyReports.ASSUMED);
        return Optional.of(new StopCheck(observation.image(), Voters.NONE, List.of(id), context));
    }
}
