package io.muster.agent.core.rollout;

import io.muster.agent.Partition;
import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.base.ApplicationText;
import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.port.ElectionEntries;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.replica.DeclarationCheck;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicaPhase;
import io.muster.agent.core.rollout.FailedPartitions.Failure;
import io.muster.agent.core.rollout.FailedPartitions.Kind;
import io.muster.client.status.RolloutGates;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.rpc.v1.FailedPartition;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.NeverServed.Stage;
import io.muster.rpc.v1.RolloutEvidence;
import io.muster.rpc.v1.RolloutStatus;
import io.muster.rpc.v1.RolloutStatus.State;
import io.muster.rpc.v1.RolloutVerdict;
import io.muster.rpc.v1.RolloutVerdict.Start;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a rollout may continue past this process; docs/deploys.md has the rules. The process collects the evidence, and the
 * controller says how the failed partitions fare elsewhere. A closed gate may cost the node its clients, so once it has been open, only a failure
 * closes it, and after five minutes without one, nothing does. Not thread-safe.
 */
public final class RolloutGate {
    static final String WINDOW_TEXT = RolloutGates.WINDOW.toSeconds() + " s";

    private static final SafeLogger LOG = SafeLogger.of(RolloutGate.class);
    private static final long WINDOW_NS = RolloutGates.WINDOW.toNanos();
    private static final long FINAL_AFTER_NS = Duration.ofMinutes(5).toNanos();
    /** The gate has no timer of its own, because heartbeats wake the agent often enough. */
    private static final long CHECK_INTERVAL_NS = 100_000_000L;

    private static final String WAITS_FOR_WORK = "it has not waited " + WINDOW_TEXT + " for work yet";
    private static final RolloutStatus PASSED =
            RolloutStatus.newBuilder().setState(State.PASSED).build();
    private static final RolloutStatus PROVISIONAL =
            RolloutStatus.newBuilder().setState(State.PROVISIONAL).build();

    private final int me;
    private final HandledResources workload;
    private final Map<Partition, LocalReplica> replicas;
    private final ElectionEntries entries;
    private final FailingJobs jobs;
    private final FailureRecords records;
    private final DeclarationCheck declarations;
    private final FailedPartitions failures = new FailedPartitions();
    private final PendingPartitions pending = new PendingPartitions();
    /** By resource id. */
    private final Map<Long, ResourceTrial> trials = new LinkedHashMap<>();

    private final Set<Long> proven = new HashSet<>();

    private RolloutStatus status;
    private RolloutEvidence evidence = RolloutEvidence.getDefaultInstance();
    private Start start = Start.UNDECIDED;
    private boolean isInMaintenance;
    private boolean wasOpen;
    /** It has joined without work, and has entered no election. */
    private boolean isIdle;

    private long offset;
    private long checkAtNs = Long.MIN_VALUE;
    /** Since when it has been ready and outside maintenance. */
    private long availableSinceNs = Nanos.NEVER;

    /** Since when it has been open without a failure, and not because of a cordon. */
    private long calmSinceNs = Nanos.NEVER;

    private long joinedNs = Nanos.NEVER;
    private long newestTrialNs = Long.MIN_VALUE;
    private long lastLeadNs = Nanos.NEVER;

    /** @param replicas the live table */
    public RolloutGate(
            AgentSettings settings,
            Map<Partition, LocalReplica> replicas,
            ElectionEntries entries,
            FailingJobs jobs,
            FailureRecords records,
            DeclarationCheck declarations) {
        this.records = records;
        this.declarations = declarations;
        this.me = settings.nodeId();
        this.workload = settings.workload();
        this.replicas = replicas;
        this.entries = entries;
        this.jobs = jobs;
        this.isIdle = workload.equals(HandledResources.NONE);
        this.status = isIdle ? PASSED : waiting("it has not joined yet");
    }

    /** @param sinceNs {@link Nanos#NEVER} if the condition does not hold */
    static boolean hasLasted(long sinceNs, long nowNs) {
        return sinceNs <= nowNs - WINDOW_NS;
    }

    // ---- evidence

    /** The replica has taken a step. */
    public void update(LocalReplica replica, long nowNs) {
        boolean isPending = (replica.target().leads() || !hasPassed()) && isPending(replica);
        pending.update(replica, isPending, offset, nowNs);
        if (hasPassed()) {
            return;
        }
        if (replica.phase() == ReplicaPhase.STARTING) {
            lastLeadNs = nowNs;
        }
        boolean isWorking = isWorking(replica);
        ResourceTrial trial = isPending || isWorking
                ? openTrial(replica.partition(), nowNs)
                : trials.get(replica.partition().resourceId());
        if (trial != null) {
            trial.update(replica, isPending, isWorking, nowNs);
        }
    }

    /** Null if the resource needs none. */
    private @Nullable ResourceTrial openTrial(Partition partition, long nowNs) {
        if (hasPassed() || proven.contains(partition.resourceId()) || isForeign(partition)) {
            return null;
        }
        return trials.computeIfAbsent(partition.resourceId(), unused -> {
            newestTrialNs = nowNs;
            return new ResourceTrial();
        });
    }

    private boolean isForeign(Partition partition) {
        return workload.excludes(partition.resource()) && entries.of(partition) == null;
    }

    /** The first entry of a member without other work shows that it runs an application, whose failures count from now on. */
    public void entered(long nowNs) {
        if (isIdle && joinedNs > nowNs - FINAL_AFTER_NS) {
            wasOpen = true;
            calmSinceNs = joinedNs;
            status = PROVISIONAL;
        }
        isIdle = false;
    }

    private boolean isPending(LocalReplica replica) {
        boolean isStarting = replica.target().leads() && replica.phase() != ReplicaPhase.LEADING;
        return replica.isAssigned()
                && (isStarting
                        || replica.preparation() != null
                        || replica.attempts().isWaiting())
                && replica.attempts().failures() == 0
                && !failures.contains(replica.partition());
    }

    private boolean isWorking(LocalReplica replica) {
        OwnershipHandle ownership = replica.ownership();
        return replica.phase() == ReplicaPhase.LEADING
                && ownership != null
                && !ownership.refusesActions()
                && !jobs.hasLastRunFailed(ownership);
    }

    public void failed(LocalReplica replica, Kind kind, String reason, long nowNs) {
        Partition partition = replica.partition();
        if (isForeign(partition) || !replica.isAssigned()) {
            return;
        }
        calmSinceNs = Nanos.NEVER;
        checkAtNs = Long.MIN_VALUE; // the heartbeat with the failure must not ask for another retry
        Failure failure = failures.add(partition, kind, ApplicationText.line(reason), offset);
        ResourceTrial trial = openTrial(partition, nowNs);
        if (trial != null) {
            trial.failed(replica);
            boolean failsEverywhere = failure != null && failure.failedBefore && !failure.worksElsewhere;
            if (!failsEverywhere) {
                records.of(partition).trialFailed(replica, kind, nowNs);
            }
        }
    }

    /** A leadership cannot begin because the previous one does not end. That alone is no sign of a broken version, but it fails a retry. */
    public void blockedByRelease(LocalReplica replica, long nowNs) {
        ResourceTrial trial = trials.get(replica.partition().resourceId());
        if (trial != null) {
            trial.failed(replica);
            records.of(replica.partition()).trialFailed(replica, Kind.TIMEOUT, nowNs);
        }
    }

    // ---- the controller

    public void renewed(RolloutVerdict verdict, long nowNs) {
        isInMaintenance = verdict.getInMaintenance();
        if (start == Start.UNDECIDED) {
            start = verdict.getStart();
        }
        failures.judged(verdict.getFailuresList(), nowNs);
        pending.judged(verdict.getPendingList());
        checkAtNs = Long.MIN_VALUE;
    }

    // ---- the decision

    /** @param self null until the image shows this process */
    public void tick(MetadataImage image, @Nullable Broker self, boolean isReady, long nowNs) {
        offset = image.nextOffset();
        joinedNs = isReady ? Math.min(joinedNs, nowNs) : joinedNs;
        availableSinceNs = isReady && !isInMaintenance ? Math.min(availableSinceNs, nowNs) : Nanos.NEVER;
        boolean hasNoEvidence =
                failures.all().isEmpty() && pending.isEmpty() && evidence.equals(RolloutEvidence.getDefaultInstance());
        boolean isAtRest = hasPassed() && hasNoEvidence && !jobs.hasChanges();
        if (nowNs >= checkAtNs && self != null && !isAtRest) {
            check(image, self, nowNs);
        }
        records.retain(trials::containsKey);
    }

    private void check(MetadataImage image, Broker self, long nowNs) {
        checkAtNs = nowNs + CHECK_INTERVAL_NS;
        followJobs(nowNs);
        failures.removeRecovered(replicas, this::isWorking, nowNs);
        trials.forEach((id, trial) -> {
            if (trial.hasSucceeded(nowNs)) {
                proven.add(id);
            }
        });
        trials.keySet().removeAll(proven);
        failures.removeIf(failure -> failure.worksElsewhere && !trials.containsKey(failure.partition.resourceId()));
        Map<Long, List<Failure>> onTrial = failuresOnTrial(nowNs);
        trials.entrySet()
                .removeIf(trial -> trial.getValue().isIdle()
                        && !onTrial.containsKey(trial.getKey())
                        && (!trial.getValue().wasOffered()
                                || image.resource(trial.getKey()).isEmpty()));
        if (!hasPassed()) {
            RolloutStatus next = decide(image, onTrial, nowNs);
            wasOpen |= RolloutGates.isOpen(next);
            calmSinceNs = RolloutGates.isOpen(next) ? Math.min(calmSinceNs, nowNs) : Nanos.NEVER;
            if (calmSinceNs <= nowNs - FINAL_AFTER_NS) {
                enter(PASSED);
            } else {
                enter(self.isCordoned() && !RolloutGates.isOpen(next) ? PROVISIONAL : next);
            }
        }
        evidence = evidence(self.isCordoned() || hasPassed() ? Map.of() : onTrial, nowNs);
    }

    /** Jobs run on the application's threads, and take no step when a run ends. */
    private void followJobs(long nowNs) {
        jobs.takeChanges((ownership, reason) -> {
            LocalReplica replica = replicas.get(ownership.partition());
            if (replica != null && replica.ownership() == ownership) {
                if (!reason.isEmpty()) {
                    failed(replica, Kind.WORK, reason, nowNs);
                }
                update(replica, nowNs);
            }
        });
    }

    private Map<Long, List<Failure>> failuresOnTrial(long nowNs) {
        Map<Long, List<Failure>> byResource = new LinkedHashMap<>();
        for (Failure failure : failures.all()) {
            long id = failure.partition.resourceId();
            if (trials.containsKey(id)) {
                byResource.computeIfAbsent(id, unused -> new ArrayList<>()).add(failure);
                if (failure.worksElsewhere) {
                    records.of(failure.partition).workedElsewhere(offset, failure.kind == Kind.TIMEOUT, nowNs);
                }
            }
        }
        return byResource;
    }

    private RolloutStatus decide(MetadataImage image, Map<Long, List<Failure>> onTrial, long nowNs) {
        Optional<DeclarationCheck.Conflict> refused = declarations.firstConflict(false);
        if (refused.isPresent()) {
            return RolloutStatus.newBuilder()
                    .setState(State.FAILED_AGAIN)
                    .addFailedResources(refused.get().resourceId())
                    .setProblem(refused.get().problem())
                    .build();
        }
        List<Failure> holding = onTrial.values().stream()
                .flatMap(ofResource -> ofResource.stream().filter(this::holds).limit(1))
                .toList();
        if (!holding.isEmpty()) {
            return failedBy(holding);
        }
        Optional<String> awaited = awaited(image, onTrial, nowNs);
        if (awaited.isEmpty() && trials.isEmpty() && !proven.isEmpty()) {
            return PASSED;
        }
        if (wasOpen || start == Start.COLD) {
            return PROVISIONAL;
        }
        return awaited.map(RolloutGate::waiting)
                .orElse(hasLasted(newestTrialNs, nowNs) ? PROVISIONAL : waiting(WAITS_FOR_WORK));
    }

    private boolean holds(Failure failure) {
        boolean mayYetPass = wasOpen
                && status.getState() == State.PROVISIONAL
                && trialOf(failure).isWorking();
        if (!isJudged(failure) || mayYetPass) {
            return false;
        }
        // An outage may have ended since the failure, so an open gate waits for the retry.
        return workedBefore(failure) || (failure.worksElsewhere && (!wasOpen || hasFailedAgain(failure)));
    }

    private boolean hasFailedAgain(Failure failure) {
        return records.of(failure.partition).hasFailedTrialAgain();
    }

    private boolean isJudged(Failure failure) {
        return failure.isJudged && start != Start.UNDECIDED;
    }

    private boolean workedBefore(Failure failure) {
        return start != Start.COLD && !failure.failedBefore;
    }

    private ResourceTrial trialOf(Failure failure) {
        return Objects.requireNonNull(trials.get(failure.partition.resourceId()));
    }

    /** The evidence that is still to come, a clause. */
    private Optional<String> awaited(MetadataImage image, Map<Long, List<Failure>> onTrial, long nowNs) {
        return trials.values().stream()
                .flatMap(trial -> trial.progress(pending::isExcused).stream())
                .findFirst()
                .or(() -> onTrial.values().stream()
                        .flatMap(List::stream)
                        .filter(failure -> !isJudged(failure) || failure.isServedElsewhere())
                        .findFirst()
                        .map(failure -> describe(failure) + "; waiting to see whether it works on another broker"))
                .or(() -> awaitedWork(image, nowNs));
    }

    private Optional<String> awaitedWork(MetadataImage image, long nowNs) {
        if (isInMaintenance) {
            return Optional.of("it gets no work during its maintenance; 'muster operations cancel' ends that");
        }
        if (!hasLasted(availableSinceNs, nowNs)) {
            return Optional.of(WAITS_FOR_WORK);
        }
        if (wasOpen || lastLeadNs == Nanos.NEVER || hasLasted(lastLeadNs, nowNs)) {
            return Optional.empty();
        }
        // Many leaderships take a while to return, and those of another resource may be the last.
        return image.partitionsOn(me)
                .filter(state -> state.replica(0) == me && !state.resource().isPaused())
                .map(PartitionState::resource)
                .filter(resource -> !proven.contains(resource.id())
                        && !trials.containsKey(resource.id())
                        && !workload.excludes(resource.name()))
                .findFirst()
                .map(resource -> "the leaderships of " + resource.name() + " have not returned yet");
    }

    private static RolloutStatus waiting(String problem) {
        return RolloutStatus.newBuilder().setProblem(problem).build();
    }

    private RolloutStatus failedBy(List<Failure> holding) {
        Optional<Failure> again = holding.stream().filter(this::hasFailedAgain).findFirst();
        Failure shown = again.orElse(holding.get(0));
        return RolloutStatus.newBuilder()
                .setState(again.isPresent() ? State.FAILED_AGAIN : State.FAILED)
                .addAllFailedResources(holding.stream()
                        .map(failure -> failure.partition.resourceId())
                        .toList())
                .setProblem(describe(shown) + ", although it "
                        + (shown.worksElsewhere ? "works on another broker" : "worked before this restart")
                        + ". Correct the cause or roll this version back; 'muster brokers cordon " + me
                        + "' continues without this broker"
                        + (shown.kind == Kind.LEAD
                                ? ". If lead only has to wait, as for a lock, throw RetryLater"
                                : ""))
                .build();
    }

    private static String describe(Failure failure) {
        return failure.partition + " has failed (" + failure.reason + ")";
    }

    private void enter(RolloutStatus next) {
        if (RolloutGates.hasFailed(next) && !RolloutGates.hasFailed(status)) {
            LOG.warn("Broker {}: the rollout gate is closed: {}", me, next.getProblem());
        } else if (RolloutGates.isOpen(next) && !RolloutGates.isOpen(status)) {
            LOG.info("Broker {}: the rollout gate is open", me);
        }
        status = next;
        if (hasPassed()) {
            proven.clear();
            trials.clear();
        }
    }

    private RolloutEvidence evidence(Map<Long, List<Failure>> retried, long nowNs) {
        List<FailedPartition> lasting = pending.report(id -> !wasOpen && trials.containsKey(id), nowNs);
        if (failures.all().isEmpty() && lasting.isEmpty()) {
            return RolloutEvidence.getDefaultInstance();
        }
        RolloutEvidence.Builder report =
                RolloutEvidence.newBuilder().setWasOpen(wasOpen).addAllPending(lasting);
        for (Failure failure : failures.all()) {
            report.addFailures(FailedPartition.newBuilder()
                    .setResourceId(failure.partition.resourceId())
                    .setPartition(failure.partition.number())
                    .setSinceOffset(failure.sinceOffset)
                    .setSuspect(trials.containsKey(failure.partition.resourceId())
                            && (workedBefore(failure) || failure.worksElsewhere)));
        }
        retried.values().forEach(ofResource -> retry(ofResource, nowNs).ifPresent(report::addRetries));
        return report.build();
    }

    /** Asks for a leadership after these failures of one resource, and then keeps balance from taking it away before the window is over. */
    private Optional<NeverServed> retry(List<Failure> ofResource, long nowNs) {
        Failure first = ofResource.get(0);
        if (!trialOf(first).isWorking() && !records.of(first.partition).gateWantsRetry(nowNs)) {
            return Optional.empty();
        }
        NeverServed.Builder retry = NeverServed.newBuilder()
                .setResourceId(first.partition.resourceId())
                .setStage(hasFailedAgain(first) ? Stage.FAILED_AGAIN : Stage.SERVED_ELSEWHERE)
                .setWantsRetry(true);
        ofResource.forEach(failure -> retry.putFailedEpochs(failure.partition.number(), failure.sinceOffset));
        return Optional.of(retry.build());
    }

    private boolean hasPassed() {
        return status.getState() == State.PASSED;
    }

    public RolloutStatus status() {
        return status;
    }

    public RolloutEvidence evidence() {
        return evidence;
    }
}
