package io.muster.testkit.sim.run;

import static io.muster.metadata.image.PartitionState.NONE;
import static io.muster.testkit.sim.run.GroundTruth.SECOND;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.Singleton;
import io.muster.metadata.image.resource.Resource;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.sim.nemesis.DeployGates;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.node.SimSettings;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.work.SimData;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Invariant 28, as docs/elections.md states it: a healthy owner keeps its name, a name with a candidate is served, and one without is dormant.
 * It reads the applications' entries and calls, and none of the controller's rules. Not thread-safe.
 */
final class ElectionOracle {
    /** An entry or a hand-over may have begun just before the cluster converged. */
    private static final long SETTLE_NS = 15 * SECOND;

    private final SimCluster cluster;
    private final List<String> names;
    /** The replicas that began to move at an operator's request. */
    private final Set<ReplicaId> ordered = new HashSet<>();

    ElectionOracle(SimCluster cluster) {
        this.cluster = cluster;
        this.names = SimSettings.elections(cluster.features());
        cluster.invariants().observe(applied -> applied.delta().partitions().forEach(change -> check(applied, change)));
        cluster.invariants().observe(new QueueOracle(cluster, names)::follow);
    }

    // ---- a healthy owner keeps the name

    private void check(Applied applied, PartitionChange change) {
        PartitionState before = change.before();
        PartitionState after = change.after();
        if (before == null || after == null || !names.contains(after.resource().name())) {
            return;
        }
        for (int id : after.brokersIn(after.removingMask())) {
            ReplicaId replica = new ReplicaId(after.slot(), id);
            if (isRequested(applied, id)) {
                ordered.add(replica);
            } else if (!before.isRemoving(id)) {
                ordered.remove(replica);
            }
        }
        int owner = before.leader();
        if (owner != NONE && after.leader() != owner) {
            boolean isOrdered = isRequested(applied, owner)
                    || after.resource().isPaused()
                    || (before.isRemoving(owner) && ordered.contains(new ReplicaId(after.slot(), owner)));
            boolean isPoison =
                    applied.after().isParked(after.slot()) && cluster.calls().hasKilled(SimData.name(after));
            cluster.invariants()
                    .judge(
                            28,
                            !isHealthyOwner(applied, before)
                                    || cluster.invariants().excuses(Exemption.ORDERED_OWNER, isOrdered)
                                    || cluster.invariants().excuses(Exemption.PARKED_ELECTION, isPoison),
                            () -> "an election is taken from a healthy owner: " + before + ", by "
                                    + cluster.invariants().lastCause());
        }
    }

    private static boolean isRequested(Applied applied, int broker) {
        return applied.batch().getCause().getKind() == CauseKind.OPERATOR
                || applied.before().operations().openOn(broker).isPresent();
    }

    /** True if the leader owns it by an entry, and has neither left, stopped, been fenced nor failed. */
    private boolean isHealthyOwner(Applied applied, PartitionState led) {
        String name = led.resource().name();
        Broker owner = applied.before().broker(led.leader()).orElseThrow();
        SimBroker process = cluster.nodes().stream()
                .filter(node -> node.machine().incarnation().equals(owner.incarnation()))
                .findFirst()
                .map(SimNode::broker)
                .orElse(null);
        return process != null
                && process.candidate()
                        .entry(name)
                        .filter(entry -> entry.ref().getId() == owner.entries().getOrDefault(name, 0L))
                        .isPresent()
                && !process.isLeaving()
                && applied.after().broker(owner.id()).filter(Broker::isUnfenced).isPresent()
                && !isFailure(applied, process, SimData.name(led));
    }

    /** The broker has reported a failure, and its application has given a cause. */
    private static boolean isFailure(Applied applied, SimBroker process, Partition partition) {
        CauseKind cause = applied.batch().getCause().getKind();
        return (cause == CauseKind.LEAD_FAILED || cause == CauseKind.READY_CHANGE) && process.mayHaveFailed(partition);
    }

    // ---- served or dormant

    /**
     * Lets time pass in a converged cluster, until every name is as its candidates want it.
     *
     * @param retriedNs when the backoff after the last failed call has ended
     */
    void awaitSettled(long retriedNs) {
        long deadlineNs = Math.max(cluster.queue().nowNs() + SETTLE_NS, retriedNs);
        for (String name : names) {
            while (problem(name).isPresent() && cluster.queue().nowNs() < deadlineNs) {
                cluster.runFor(SECOND / 2);
            }
            Optional<String> left = problem(name);
            cluster.invariants().judge(28, left.isEmpty(), () -> left.orElseThrow() + ": " + name);
        }
    }

    private Optional<String> problem(String name) {
        MetadataImage image = cluster.invariants().image();
        Resource resource = image.resource(name).orElse(null);
        List<ElectionEntry> entries = processes()
                .flatMap(each -> each.candidate().entry(name).stream())
                .toList();
        if (resource != null && !Singleton.is(resource)) {
            return unless(entries.stream().noneMatch(entry -> entry.refusal().isEmpty()), "a refusal is not reported");
        }
        if (resource != null && resource.isPaused()) {
            return Optional.empty();
        }
        if (entries.isEmpty()) {
            // The singleton of that name may run; TruthOracle checks whether it is dormant.
            return resource == null || SimSettings.JOBS.contains(name)
                    ? Optional.empty()
                    : unless(isShownDormant(name), "a name without a candidate is not dormant")
                            .or(() -> stopProblem(name));
        }
        return resource != null && isServed(image.partitionAt(resource.slotOf(0)))
                ? unless(entries.stream().allMatch(entry -> entry.recordedOffset() >= 0), "an entry is not recorded")
                        .or(() -> stopProblem(name))
                : Optional.of("a name with a healthy candidate is not served");
    }

    private boolean isServed(PartitionState state) {
        return processes().anyMatch(process -> {
            Ownership led = process.journal().of(SimData.name(state)).led();
            return led != null && led.isValid();
        });
    }

    private boolean isShownDormant(String name) {
        SimVoter controller = cluster.controller();
        return controller != null
                && cluster.bugs()
                        .status(controller.status())
                        .getDormantResourcesList()
                        .contains(name);
    }

    /** Another candidate takes over, or there is none, so no broker is needed for the name. */
    private Optional<String> stopProblem(String name) {
        return unless(
                cluster.liveBrokers().stream()
                        .flatMap(id -> DeployGates.stopCheck(cluster, id).stream())
                        .noneMatch(check -> check.needsLeaderFor(name)),
                "can-stop objects because of an election");
    }

    private static Optional<String> unless(boolean holds, String otherwise) {
        return holds ? Optional.empty() : Optional.of(otherwise);
    }

    private Stream<SimBroker> processes() {
        return cluster.nodes().stream().map(SimNode::broker).filter(Objects::nonNull);
    }
}
