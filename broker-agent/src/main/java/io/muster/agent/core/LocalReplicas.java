package io.muster.agent.core;

import io.muster.agent.Partition;
import io.muster.agent.core.copies.CopyInventory;
import io.muster.agent.core.handover.HandOverConsent;
import io.muster.agent.core.handover.OverlapWatch;
import io.muster.agent.core.lease.Standing;
import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.replica.Assignment;
import io.muster.agent.core.replica.AssignmentReader;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicaValidity;
import io.muster.agent.core.replica.ReplicatedReplicas;
import io.muster.agent.core.report.Reports;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.rpc.v1.CopyUpdate;
import io.muster.rpc.v1.LossesRecorded;
import io.muster.rpc.v1.StatusUpdate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Keeps the replicas of this broker in line with the image, and passes those that a change concerns to {@link ReplicaSteps}. Not thread-safe. */
final class LocalReplicas {
    private final int me;
    private final Map<String, String> tags;
    private final OwnershipHandle.Host host;
    private final ReplicaSteps steps;
    private final Map<Partition, LocalReplica> replicas;
    private final Reports reports;
    private final ReplicatedReplicas replicated;
    private final CopyInventory inventory;
    private final AssignmentReader assignments;
    private final OverlapWatch overlaps;

    /** The next offset of the image that the replicas have followed. */
    private long followedOffset;
    /** A controller has fewer batches than an earlier one had committed, and no whole image has arrived since. */
    private boolean logWentBack;

    LocalReplicas(
            OwnershipHandle.Host host,
            Map<String, String> tags,
            ReplicaSteps steps,
            ReplicatedReplicas replicated,
            CopyInventory inventory,
            AgentListener listener) {
        this.me = host.nodeId();
        this.tags = tags;
        this.host = host;
        this.steps = steps;
        this.replicas = steps.replicas();
        this.reports = steps.reports();
        this.replicated = replicated;
        this.inventory = inventory;
        this.assignments = new AssignmentReader(me);
        this.overlaps = new OverlapWatch(me, listener);
    }

    /** Takes over the broker's standing. If it has changed, every replica that it concerns takes its next step. */
    void stand(Standing now, long nowNs) {
        if (now.equals(steps.standing())) {
            return;
        }
        if (now.equalsApartFromTenure(steps.standing())) {
            steps.stand(
                    now,
                    replicas.values().stream()
                            .filter(replica -> replica.ownership() != null || replica.needsLease())
                            .toList(),
                    nowNs);
        } else {
            standAll(now, nowNs);
        }
    }

    private void standAll(Standing now, long nowNs) {
        if (now.unfenced() && !steps.standing().unfenced()) {
            brokerWasAway();
        }
        if (now.registered()) {
            inventory.adoptStored(replicas, host.image().nextOffset());
        }
        steps.stand(now, List.copyOf(replicas.values()), nowNs);
    }

    /**
     * Replicas must follow the image before the standing that comes with it is used: an old assignment under a new standing
     * could start what the image has already taken back.
     */
    private void stand(Standing now, List<LocalReplica> touched, long nowNs) {
        if (now.equals(steps.standing())) {
            steps.convergeAll(touched, nowNs);
        } else {
            standAll(now, nowNs);
        }
    }

    /** This broker was fenced since the last image, or has missed batches; called before the replicas follow the new one. */
    void brokerWasAway() {
        replicas.values().forEach(LocalReplica::brokerWasAway);
    }

    /** The voters run on older copies of their disks. Like a restored quorum, they may not know which data has moved here. */
    void logWentBack() {
        logWentBack = true;
    }

    /** Compares every replica with {@code image}. */
    void reconcile(MetadataImage image, Standing now, long nowNs) {
        boolean isNewGeneration = Generation.of(image.nextOffset()) != Generation.of(followedOffset);
        if (isNewGeneration) {
            inventory.logLost(replicas.values(), followedOffset);
        }
        if (logWentBack || isNewGeneration) {
            replicas.values().forEach(LocalReplica::distrustImage);
        }
        logWentBack = false;
        inventory.follow(image);
        brokerWasAway(); // the batches in between may have removed a replica and added it again
        followedOffset = image.nextOffset();
        Set<LocalReplica> missing = new LinkedHashSet<>(replicas.values());
        List<LocalReplica> touched = followAll(assignments.all(image), nowNs);
        touched.forEach(missing::remove);
        for (LocalReplica replica : missing) {
            replica.unassign();
            replicated.follow(replica, null);
            touched.add(replica);
        }
        stand(now, touched, nowNs);
    }

    /** Follows one batch. */
    void follow(Applied applied, Standing now, long nowNs) {
        followedOffset = applied.after().nextOffset();
        List<Assignment> changes = assignments.changes(applied);
        if (inventory.follow(applied.after())) {
            changes.addAll(assignments.all(applied.after()));
        }
        replicated
                .indirectlyChanged(applied)
                .forEach(state -> changes.add(AssignmentReader.read(state, applied.after())));
        stand(now, followAll(changes, nowNs), nowNs);
    }

    /** Follows the changes of this process's entries, in the image or by the application. */
    void followEntries(long nowNs) {
        MetadataImage image = host.image();
        do {
            List<String> names = reports.entries().follow(image);
            if (names.isEmpty()) { // as after almost every input
                continue;
            }
            List<Assignment> changes = names.stream()
                    .flatMap(name ->
                            image.resource(name).flatMap(resource -> image.partition(resource.id(), 0)).stream())
                    .filter(state -> state.concerns(me))
                    .map(state -> AssignmentReader.read(state, image))
                    .toList();
            if (!changes.isEmpty()) {
                steps.convergeAll(followAll(changes, nowNs), nowNs);
            }
        } while (reports.entries().retire(replicas::containsKey));
    }

    private List<LocalReplica> followAll(List<Assignment> some, long nowNs) {
        List<LocalReplica> touched = new ArrayList<>(some.size());
        for (Assignment assignment : some) {
            PartitionState state = assignment.state();
            LocalReplica replica = replicas.get(assignment.partition());
            if (replica == null) {
                if (state == null) {
                    continue;
                }
                replica = new LocalReplica(assignment.partition());
                replicas.put(assignment.partition(), replica);
            }
            if (state != null) {
                steps.assigned(state.resource());
            }
            if (state != null && overlaps.check(replica.ownership(), state)) {
                reports.vitals().overlapped(nowNs);
            }
            if (state != null && state.resource().isDurable()) {
                inventory.attach(replica);
            }
            boolean hasCode = state == null
                    || !CodeTags.lacksAny(tags, state.resource().requiredTags())
                    || reports.entries().claims(replica.partition(), host.image());
            replica.follow(assignment, me, hasCode);
            replicated.follow(replica, state);
            touched.add(replica);
        }
        return touched;
    }

    /** Lets the replicas recover whose loss of data the metadata now reflects. */
    void lossesRecorded(LossesRecorded acknowledged, long nowNs) {
        List<LocalReplica> recorded = reports.losses().recorded(acknowledged, followedOffset);
        recorded.forEach(replica -> replica.invalidate(ReplicaValidity.LOSS_RECORDED));
        steps.convergeAll(recorded, nowNs);
    }

    /** The changes to the observed status since the last heartbeat. */
    StatusUpdate.Builder statusUpdate(boolean pacesStop, long nowNs) {
        StatusUpdate.Builder update = StatusUpdate.newBuilder();
        reports.vitals().fill(update, nowNs);
        if (reports.status().fill(update, steps.standing(), nowNs) && steps.isCaughtUp()) {
            update.setOffset(host.image().nextOffset());
        }
        if (steps.isCaughtUp()) {
            reports.starting().count(host.image().work(me).leaders(), nowNs);
        }
        reports.starting().fill(update, pacesStop, nowNs);
        return update;
    }

    /** Checks the controller's hand-over requests, if that is due. */
    void answerRequests(long nowNs) {
        HandOverConsent consent = reports.consent();
        if (nowNs >= consent.nextNs()) {
            consent.takeDue(host.image(), nowNs).stream()
                    .map(replicas::get)
                    .filter(Objects::nonNull)
                    .forEach(consent::update);
        }
    }

    /** The changes to the copy reports since the last heartbeat. */
    CopyUpdate copyUpdate() {
        return inventory.takeUpdate(steps.isCaughtUp() ? followedOffset : 0);
    }
}
