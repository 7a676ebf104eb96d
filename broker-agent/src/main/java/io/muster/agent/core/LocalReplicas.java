package io.muster.agent.core;

import io.muster.agent.Partition;
import io.muster.agent.RetryLater;
import io.muster.log.v1.StateKind;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CopyUpdate;
import io.muster.rpc.v1.Registered;
import io.muster.rpc.v1.StatusUpdate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All replicas of this broker. Whatever changes (the image, the broker's standing, a callback that returns, time) is given to the
 * replicas that it concerns, and each then takes its next step: one call into the application at a time. Not thread-safe.
 *
 * <p>When very many replicas are concerned at once, their guards are closed at once and the next steps are taken a slice at a time, by
 * {@link #tick}: meanwhile the broker can send heartbeats.
 *
 * <p>A lease may lapse while the image still names this broker the leader, after a pause longer than the lease and shorter than the
 * session. When the grace period is over too, the ownership ends and {@code release} runs. When that has returned and a new lease has begun, a <em>new</em>
 * ownership begins at the <em>same</em> leader epoch. That is safe: this broker never acknowledged a release of that epoch, so
 * nobody else was granted the partition, and a new lease is used only with an image that is at least as new as the lease.
 */
final class LocalReplicas {
    private static final SafeLogger LOG = SafeLogger.of(LocalReplicas.class);

    /** Most steps that are taken without a pause for heartbeats. */
    static final int STEPS_AT_ONCE = 1000;
    /** With more steps waiting, the next batch waits as well, or a fast feed would fill the memory. */
    private static final int MAX_DUE_STEPS = 10_000;

    private final int me;
    private final OwnershipHandle.Host host;
    private Duration releaseTime;
    /** The next offset of the image that the replicas have followed. */
    private long followedOffset;
    /** A controller has fewer batches than an earlier one had committed, and no whole image has arrived since. */
    private boolean logWentBack;

    private final AgentOutputs outputs;
    private final AgentListener listener;
    private final AssignmentReader assignments;
    private final OverlapWatch overlaps;
    private final Map<Partition, LocalReplica> replicas = new LinkedHashMap<>();
    private final Map<Long, LocalReplica> byCallback = new HashMap<>();
    /** Replicas with an ownership, open or closed. */
    private final Set<LocalReplica> owning = new LinkedHashSet<>();

    /** Replicas whose next step is to be taken by {@link #tick}. */
    private final DueSteps due = new DueSteps();

    /** Replicas that would lead if there were a lease. */
    private final Set<LocalReplica> awaitingLease = new LinkedHashSet<>();

    /** Replicas whose open ownership stays valid without a lease. */
    private final Set<LocalReplica> outliving = new HashSet<>();

    private final ReleaseTimeouts releaseTimeouts;
    private final Retries retries = new Retries();
    private final Reports reports = new Reports();
    private final LeadAdmission leadAdmission = new LeadAdmission();
    private final PrepareAdmission prepareAdmission = new PrepareAdmission();
    private final ReplicatedReplicas replicated;

    private final CopyInventory inventory;
    private Standing standing;
    private long nextCallbackId = 1;
    /** The broker leaves, and its calls of {@code prepare} were cancelled. */
    private boolean cancelledAll;
    /** Open ownerships. */
    private int open;

    /**
     * @param host what ownerships need from the agent
     * @param releaseTime how long the cluster waits for {@code release} while the lease holds
     */
    LocalReplicas(
            OwnershipHandle.Host host,
            ReplicatedReplicas replicated,
            LocalData data,
            Duration releaseTime,
            Standing standing,
            AgentOutputs outputs,
            AgentListener listener) {
        this.me = host.nodeId();
        this.host = host;
        this.replicated = replicated;
        this.inventory = new CopyInventory(me, data);
        this.releaseTime = releaseTime;
        this.standing = standing;
        this.outputs = outputs;
        this.listener = listener;
        this.releaseTimeouts = new ReleaseTimeouts(me);
        this.assignments = new AssignmentReader(me);
        this.overlaps = new OverlapWatch(me, listener);
    }

    /** How long the cluster waits from now on. */
    void releaseTime(Duration newReleaseTime) {
        releaseTime = newReleaseTime;
    }

    Duration releaseTime() {
        return releaseTime;
    }

    // ---- the image and the standing

    /** Takes over the broker's standing. If it has changed, every replica that it concerns takes its next step. */
    void stand(Standing now, long nowNs) {
        if (now.equals(standing)) {
            return;
        }
        if (now.equalsApartFromTenure(standing)) {
            standing = now;
            convergeAll(
                    replicas.values().stream()
                            .filter(replica -> replica.ownership() != null || replica.waitsToLead())
                            .toList(),
                    nowNs);
        } else {
            standAll(now, nowNs);
        }
    }

    private void standAll(Standing now, long nowNs) {
        if (now.unfenced() && !standing.unfenced()) {
            brokerWasAway();
        }
        if (now.registered()) {
            inventory.adoptStored(replicas, host.image().nextOffset());
        }
        standing = now;
        convergeAll(List.copyOf(replicas.values()), nowNs);
    }

    /** A session begins. */
    void registered(Registered answer, long nowNs) {
        convergeAll(inventory.registered(answer), nowNs);
    }

    /**
     * Replicas must follow the image before the standing that comes with it is used: an old assignment under a new standing
     * could start what the image has already taken back.
     */
    private void stand(Standing now, List<LocalReplica> touched, long nowNs) {
        if (now.equals(standing)) {
            convergeAll(touched, nowNs);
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
        while (due.size() > MAX_DUE_STEPS) {
            takeSteps(nowNs);
        }
        followedOffset = applied.after().nextOffset();
        List<Assignment> changes = assignments.changes(applied);
        replicated
                .withChangedBrokers(applied)
                .forEach(state -> changes.add(AssignmentReader.read(state, applied.after())));
        stand(now, followAll(changes, nowNs), nowNs);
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
            if (state != null && overlaps.check(replica.ownership(), state)) {
                reports.vitals().overlapped(nowNs);
            }
            if (state != null && state.resource().stateKind() == StateKind.STATE_DURABLE) {
                inventory.attach(replica);
            }
            replica.follow(assignment, me);
            replicated.follow(replica, state);
            touched.add(replica);
        }
        return touched;
    }

    // ---- the application

    /** A call into the application has returned, or thrown {@code failure}. */
    void callbackReturned(long callbackId, @Nullable Throwable failure, long nowNs) {
        LocalReplica replica = byCallback.remove(callbackId);
        if (replica == null) {
            return;
        }
        boolean cancelled = replica.isCancelled();
        CallbackKind kind = replica.returned(failure == null);
        reports.status().callReturned(replica);
        boolean othersWaited = false;
        switch (kind) {
            case PREPARE -> repeatIfFailed(replica, kind, cancelled ? null : failure, nowNs);
            case LEAD -> {
                repeatIfFailed(replica, kind, failure, nowNs);
                if (failure != null) {
                    reportIfGivenUp(replica, nowNs);
                }
                othersWaited = leadAdmission.ended(replica);
            }
            case REPLICAS_CHANGED -> {
                Objects.requireNonNull(replica.replication()).viewFailure(failure == null ? "" : failure.toString());
                ignore(replica, kind, failure);
            }
            case RELEASE, DROP -> ignore(replica, kind, failure);
        }
        converge(replica, nowNs);
        if (othersWaited) {
            leadAdmission.takeWaiting().forEach(other -> converge(other, nowNs));
        }
    }

    private void repeatIfFailed(LocalReplica replica, CallbackKind kind, @Nullable Throwable failure, long nowNs) {
        if (failure == null) {
            retries.succeeded(replica);
            return;
        }
        if (failure instanceof RetryLater request && waits(replica, kind, request, nowNs)) {
            return;
        }
        retries.failed(replica, failure, nowNs);
        listener.callbackFailed(replica.partition(), kind, failure);
        LOG.warn(
                "Broker {}: {} of {} failed (attempt {}); next attempt in {} s: {}",
                me,
                kind,
                replica.partition(),
                replica.attempts().failures(),
                (replica.attempts().retryAtNs() - nowNs) / 1_000_000_000L,
                failure.toString(),
                failure);
    }

    /** Returns false if the application has been asking for time for too long. */
    private boolean waits(LocalReplica replica, CallbackKind kind, RetryLater request, long nowNs) {
        boolean waitedBefore = retries.isWaiting(replica);
        if (!retries.waits(replica, request, nowNs)) {
            return false;
        }
        if (!waitedBefore) {
            LOG.info(
                    "Broker {}: {} of {} threw RetryLater; next attempt in {} ms, not counted as a failure: {}",
                    me,
                    kind,
                    replica.partition(),
                    request.pause().toMillis(),
                    request.getMessage());
        }
        return true;
    }

    /** An ownership that the application gave up counts like several failures in a row, so that another broker is tried at once. */
    private void reportIfGivenUp(LocalReplica replica, long nowNs) {
        OwnershipHandle ownership = replica.ownership();
        if (ownership == null || ownership.epoch() != replica.leadEpoch()) {
            return;
        }
        String reason = ownership.givenUpFor();
        if (reason != null) {
            retries.gaveUp(replica, reason, nowNs);
            reports.vitals().gaveUp(replica.partition(), reason, nowNs);
            LOG.warn("Broker {}: the application has given up {}: {}", me, replica.partition(), reason);
        }
    }

    private void ignore(LocalReplica replica, CallbackKind kind, @Nullable Throwable failure) {
        if (failure != null) {
            listener.callbackFailed(replica.partition(), kind, failure);
            LOG.warn(
                    "Broker {}: {} of {} failed; it is not retried and counts as done",
                    me,
                    kind,
                    replica.partition(),
                    failure);
        }
    }

    /** The application has given an ownership up, or the last guarded action of a closed one has ended. */
    void ownershipChanged(OwnershipHandle ownership, long nowNs) {
        LocalReplica replica = replicas.get(ownership.partition());
        if (replica != null && replica.ownership() == ownership) {
            converge(replica, nowNs);
        }
    }

    // ---- time

    /** Takes a slice of the steps that wait, and repeats the calls that are due. */
    void tick(long nowNs) {
        takeSteps(nowNs);
        if (nowNs >= replicated.nextNs()) {
            replicated.tick(nowNs).forEach(replica -> converge(replica, nowNs));
        }
        if (nowNs >= releaseTimeouts.nextNs()) {
            convergeAll(releaseTimeouts.expire(nowNs), nowNs);
        }
        if (standing.leaving() && owning.isEmpty() && !cancelledAll) {
            // Only now: an interrupt may close a file that a release still needs.
            cancelledAll = true;
            List.copyOf(byCallback.values())
                    .forEach(replica -> replica.cancelUnwanted(true).ifPresent(outputs::cancel));
        }
        if (nowNs >= leadAdmission.nextNs()) {
            leadAdmission.takeWaiting().forEach(replica -> converge(replica, nowNs));
        }
        retries.takeDue(replica -> replicas.get(replica.partition()) == replica, nowNs)
                .forEach(replica -> converge(replica, nowNs));
    }

    /** There is a lease again: starts what was granted meanwhile. */
    void leaseResumed(long nowNs) {
        List<LocalReplica> waited = List.copyOf(awaitingLease);
        awaitingLease.clear();
        convergeAll(waited, nowNs);
    }

    /**
     * The tenure is over: closes and releases every ownership that needs a lease.
     *
     * @return how many were open
     */
    int lapse(long nowNs) {
        int before = open;
        convergeAll(List.copyOf(owning), nowNs);
        return before - open;
    }

    /** When {@link #tick} has something to do; {@link Nanos#NEVER} for never. */
    long nextRetryNs() {
        long next = Math.min(
                Math.min(due.sinceNs(), releaseTimeouts.nextNs()), Math.min(retries.nextNs(), leadAdmission.nextNs()));
        return Math.min(next, replicated.nextNs());
    }

    // ---- the next step

    private void convergeAll(List<LocalReplica> some, long nowNs) {
        // All guards first: none stays open while calls into the application are handed out.
        for (LocalReplica replica : some) {
            closeIfLost(replica, nowNs);
            prepareAdmission.update(replica); // before a successor of the same name asks
        }
        if (some.size() > STEPS_AT_ONCE) {
            due.add(some, nowNs);
            return;
        }
        some.stream().sorted(LeadAdmission.LEAST_SUSPECTED_FIRST).forEach(replica -> converge(replica, nowNs));
    }

    /** Takes the replica's next step, if there is one now. Idempotent. */
    private void converge(LocalReplica replica, long nowNs) {
        closeIfLost(replica, nowNs);
        replica.takeEnded().ifPresent(ownership -> {
            owning.remove(replica);
            releaseTimeouts.stop(replica);
            listener.released(ownership, outcomeOf(ownership), nowNs - replica.closedAtNs());
        });
        OwnershipHandle owned = replica.ownership();
        if (owned != null && replica.owesRelease()) {
            releaseTimeouts.start(
                    replica, owned, nowNs + replica.releaseTimeout(releaseTime).toNanos());
        }
        replica.cancelUnwanted(false).ifPresent(outputs::cancel);
        if (replica.forgetInsteadOfDrop()) {
            LOG.warn(
                    "Broker {}: {} is not assigned to this broker since the quorum was restored or recovered. Its"
                            + " data may be the only copy, so drop is not called; see docs/backup.md",
                    me,
                    replica.partition());
        }
        replica.nextCall(standing, nowNs)
                .filter(kind -> admits(replica, kind, nowNs))
                .ifPresent(kind -> call(replica, kind, nowNs));
        if (replica.waitsToLead() && !standing.tenure().holds()) {
            awaitingLease.add(replica);
        } else {
            awaitingLease.remove(replica);
        }
        replicated.schedule(replica);
        reports.update(replica, standing, nowNs);
        inventory.update(replica);
        retries.update(replica);
        prepareAdmission.update(replica);
        if (replica.isGone()) {
            replicas.remove(replica.partition(), replica);
            due.forget(replica);
            retries.forget(replica);
            leadAdmission.forget(replica);
            prepareAdmission.takeWaiting(replica).forEach(other -> converge(other, nowNs));
        }
    }

    private void takeSteps(long nowNs) {
        due.take(STEPS_AT_ONCE).forEach(replica -> converge(replica, nowNs));
    }

    private void closeIfLost(LocalReplica replica, long nowNs) {
        if (replica.closeIfLost(standing, nowNs)) {
            open--;
        }
        noteOutliving(replica);
    }

    private void noteOutliving(LocalReplica replica) {
        OwnershipHandle ownership = replica.ownership();
        if (ownership != null && ownership.outlivesLease() && !ownership.isClosed()) {
            outliving.add(replica);
        } else if (!outliving.isEmpty()) {
            outliving.remove(replica);
        }
    }

    private ReleaseOutcome outcomeOf(OwnershipHandle ended) {
        if (!ended.lease().holds()) {
            return ReleaseOutcome.LAPSED;
        }
        return standing.leaving() ? ReleaseOutcome.LEFT : ReleaseOutcome.HANDED_OVER;
    }

    private boolean admits(LocalReplica replica, CallbackKind kind, long nowNs) {
        return switch (kind) {
            case PREPARE -> prepareAdmission.admits(replica);
            case LEAD -> leadAdmission.admits(replica, nowNs);
            case REPLICAS_CHANGED -> replicated.hasView(replica);
            case RELEASE, DROP -> true;
        };
    }

    private void call(LocalReplica replica, CallbackKind kind, long nowNs) {
        if (kind == CallbackKind.LEAD) {
            leadAdmission.started(replica, nowNs);
            if (replica.ownership() == null) {
                own(replica);
            }
        }
        OwnershipHandle ownership = replica.ownership();
        boolean clusterWaits = kind == CallbackKind.RELEASE
                && ownership != null
                && ownership.lease().holds();
        if (kind == CallbackKind.RELEASE) {
            reportIfGivenUp(replica, nowNs);
        }
        Callback call = new Callback(
                nextCallbackId++,
                kind,
                replica.partition(),
                ownership,
                clusterWaits
                        ? releaseTimeouts.left(replica, nowNs).orElse(replica.releaseTimeout(releaseTime))
                        : Duration.ZERO,
                kind == CallbackKind.PREPARE ? new PreparationHandle(replica.partition(), reports::addProgress) : null,
                kind == CallbackKind.REPLICAS_CHANGED ? replicated.viewOf(replica) : null);
        replica.begin(call);
        byCallback.put(call.id(), replica);
        outputs.run(call);
    }

    private void own(LocalReplica replica) {
        OwnershipHandle ownership =
                new OwnershipHandle(replica.partition(), replica.leadEpoch(), standing.tenure(), host);
        replica.own(ownership);
        replicated.own(replica, ownership);
        owning.add(replica);
        open++;
        noteOutliving(replica);
        listener.granted(ownership);
    }

    // ---- questions

    /** The changes to the observed status since the last heartbeat. */
    StatusUpdate.Builder statusUpdate(long nowNs) {
        StatusUpdate.Builder update = StatusUpdate.newBuilder();
        reports.vitals().fill(update, nowNs);
        if (reports.status().fill(update, standing, nowNs) && due.isEmpty() && standing.registered()) {
            update.setOffset(host.image().nextOffset());
        }
        return update;
    }

    /** The changes to the copy reports since the last heartbeat. */
    CopyUpdate copyUpdate() {
        return inventory.takeUpdate(due.isEmpty() && standing.registered() ? followedOffset : 0);
    }

    CopyInventory inventory() {
        return inventory;
    }

    Reports reports() {
        return reports;
    }

    /** True when no call into the application is running and nothing runs under any ownership. */
    boolean isIdle() {
        return byCallback.isEmpty() && owning.isEmpty() && due.isEmpty();
    }

    /** Closes every guard, and does nothing else. */
    void closeAll() {
        for (LocalReplica replica : owning) {
            OwnershipHandle ownership = replica.ownership();
            if (ownership != null) {
                ownership.close();
            }
        }
    }

    /** True when every guard is closed and no guarded action is running. */
    boolean isDrained() {
        return owning.stream().allMatch(replica -> {
            OwnershipHandle ownership = replica.ownership();
            return ownership == null || ownership.isDrained();
        });
    }

    boolean isOwning() {
        return !owning.isEmpty();
    }

    /** Open ownerships; a fresh list. */
    List<OwnershipHandle> open() {
        List<OwnershipHandle> all = new ArrayList<>(open);
        for (LocalReplica replica : owning) {
            OwnershipHandle ownership = replica.ownership();
            if (ownership != null && !ownership.isClosed()) {
                all.add(ownership);
            }
        }
        return all;
    }

    int openCount() {
        return open;
    }

    /** Open ownerships that stay valid without a lease. */
    int outlivingCount() {
        return outliving.size();
    }

    ReplicaCounts counts() {
        return new ReplicaCounts(replicas.size(), open, byCallback.size(), retries.failing(), retries.waiting());
    }
}
