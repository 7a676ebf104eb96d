package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.run.GroundTruth.REPORTED_NS;
import static io.muster.testkit.sim.run.GroundTruth.SECOND;

import com.google.protobuf.TextFormat;
import io.muster.client.status.Findings;
import io.muster.client.status.RolloutGates;
import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.controller.observed.Observation;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.log.ReplicationStatus;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.JobState;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.PartitionStatus.Service;
import io.muster.rpc.v1.RolloutStatus;
import io.muster.rpc.v1.ServiceCounts;
import io.muster.rpc.v1.StatusReport;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.invariant.HandledWork;
import io.muster.testkit.sim.node.Heartbeats;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.run.GroundTruth.BrokerFacts;
import io.muster.testkit.sim.run.GroundTruth.PartitionFacts;
import io.muster.testkit.sim.work.DataEvent;
import io.muster.testkit.sim.work.SimData;
import io.muster.testkit.sim.work.SimFeature;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Invariant 21: once a second, compares the real status, findings and stop check with the {@link GroundTruth}. They may neither miss a condition
 * that has lasted, nor report one that has been over as long. Not thread-safe.
 */
final class TruthOracle {
    /** A finding about unserved partitions waits for four more samples of the controller. */
    private static final long FINDING_NS = REPORTED_NS + 5 * SECOND;

    private static final long WAITING_FINDING_NS = FINDING_NS + 30 * SECOND;
    private static final long REJECTION_NS = 50 * SECOND;
    private static final long LAPSE_WINDOW_NS = 290 * SECOND;
    private static final long GIVE_UP_WINDOW_NS = 60 * SECOND + REPORTED_NS;
    private static final int LAPSES_MIN = 3;

    private final SimCluster cluster;
    private @Nullable Heartbeats term;
    private @Nullable GroundTruth truth;
    private @Nullable LinkOracle links;
    private @Nullable WaitOracle waits;
    private @Nullable ElectionGates gates;
    private int samples;

    TruthOracle(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Checks now, and periodically from now on. A controller that could not answer a request is not asked. */
    void start() {
        cluster.queue().after(SECOND, this::start);
        SimVoter controller = cluster.controller();
        if (controller == null
                || controller.isStalled()
                || controller.process().isPaused()
                || controller.process().cpu().isStarved()) {
            truth = null;
            return;
        }
        if (truth == null || term != controller.heartbeats()) {
            term = controller.heartbeats();
            truth = new GroundTruth(cluster, controller);
            waits = new WaitOracle(cluster);
            gates = new ElectionGates(cluster);
            links = new LinkOracle(cluster, controller);
        }
        check(controller, truth);
    }

    private void check(SimVoter controller, GroundTruth world) {
        world.sample();
        ClusterStatus status = cluster.bugs().status(controller.status());
        StatusReport report = judge(status);
        Observation observation = controller.unit().observe(controller.image());
        cluster.features().useIf(!status.getFencingHold().isEmpty(), SimFeature.FENCING_HOLD);
        world.partitions().forEach(partition -> checkPartition(partition, observation, report));
        world.partitions().forEach(partition -> checkJob(partition, world, observation, status));
        world.partitions().forEach(partition -> checkRuns(partition, observation, report));
        checkCounts(world, status.getObserved());
        Objects.requireNonNull(links).check(status);
        ReplicationStatus log = controller.unit().log().replication();
        Objects.requireNonNull(waits)
                .check(
                        world,
                        observation.image(),
                        controller.unit().context(observation),
                        log.logEndIndex() == log.commitIndex());
        world.brokers().forEach(broker -> checkBroker(broker, report));
        Objects.requireNonNull(gates).check(world, status.getBrokersList());
        status.getBrokersList().forEach(broker -> checkRolloutGate(broker, world.broker(broker.getId()), report));
        require(
                !controller.heartbeats().hasRejected(REJECTION_NS) || has(report, "MusterBrokersRefused"),
                () -> "health omits a rejected broker");
        boolean isOverQuota =
                controller.image().sizeBytes() >= controller.unit().quota().bytes();
        require(!isOverQuota || has(report, "MusterMetadataQuota"), () -> "health omits the exhausted metadata quota");
        require(
                !isOverQuota
                        || controller.image().checkpoints().count() == 0
                        || warns(report, "MusterCheckpointsRejected"),
                () -> "health omits that checkpoints have no room");
        // A full broker justifies the shortage, and a restore the forgotten copies; every other finding needs its own
        // cause.
        ClusterStatus.Builder unexplained = status.toBuilder();
        if (!status.getReplicaShortage().isEmpty() && isAnyFull(controller.image())) {
            unexplained.clearReplicaShortage();
        }
        if (Generation.of(controller.image().nextOffset()) != Generation.FIRST) {
            unexplained.clearForgottenCopies();
        }
        if (status.getPausedResourcesList().stream()
                .allMatch(name -> controller
                        .image()
                        .resource(name)
                        .filter(Resource::isPaused)
                        .isPresent())) {
            unexplained.clearPausedResources();
        }
        unexplained.getBrokersBuilderList().forEach(broker -> clearIfTrue(broker, world));
        if (status.hasFailingJob() && cluster.calls().jobs().hasEverFailed(status.getFailingJob())) {
            unexplained.clearFailingJob(); // checkRuns checks that the warning ends
        }
        if (cluster.checkpoints().jobRuns().wasEverDisturbed(status.getCutShortJob())) {
            unexplained.clearCutShortJob();
        }
        StatusReport others = judge(unexplained.build());
        for (Finding finding : others.getFindingsList()) {
            require(
                    hasCause(finding, world, isOverQuota),
                    () -> "health raises a false alarm: " + finding.getSentence());
        }
        if (!world.brokers().isEmpty()) {
            checkCanStop(
                    world,
                    observation,
                    List.copyOf(world.brokers())
                            .get(samples++ % world.brokers().size())
                            .registered()
                            .id());
        }
    }

    /** Removes the failing jobs and the resources that a process has never served, unless its calls contradict them. */
    private void clearIfTrue(BrokerInfo.Builder broker, GroundTruth world) {
        BrokerFacts facts = world.broker(broker.getId());
        SimBroker process = facts.process();
        if (broker.getObserved().hasVitals()) {
            BrokerVitals.Builder vitals = broker.getObservedBuilder().getVitalsBuilder();
            vitals.clearRollout(); // checkRolloutGate checks it
            if (process == null || process.hasFailedJobs()) {
                vitals.clearFailingJobs();
            }
            if (process == null
                    || !facts.isSteady()
                    || vitals.getNeverServedList().stream()
                            .noneMatch(each -> process.hasServed(each.getResourceId()))) {
                vitals.clearNeverServed();
            }
        }
    }

    private static StatusReport judge(ClusterStatus status) {
        return Findings.judge(StatusReport.newBuilder().setCluster(status), null, status.getNowMs());
    }

    private void checkPartition(PartitionFacts facts, Observation observation, StatusReport report) {
        PartitionState state = facts.state;
        Supplier<String> shown = () -> state + " is shown as "
                + TextFormat.printer().emittingSingleLine(true).printToString(observation.status(state))
                + "; health is " + report.getHealth();
        if (facts.isServed) {
            require(observation.service(state) == Service.SERVED, () -> "a served partition: " + shown.get());
        } else if (facts.unservedNs >= REPORTED_NS) {
            Service service = observation.service(state);
            require(
                    service == Service.UNSERVED
                            || excuses(
                                    Exemption.SERVED_WITHOUT_QUORUM, service == Service.UNKNOWN && facts.isUnknowable),
                    () -> "an unserved partition: " + shown.get());
            require(
                    facts.unchangedNs < (facts.awaitsOwner ? WAITING_FINDING_NS : FINDING_NS)
                            || has(
                                    report,
                                    "MusterHandOversWaiting",
                                    "MusterPartitionsUnserved",
                                    "MusterPartitionsLeaderless",
                                    "MusterPartitionsParked"),
                    () -> "health omits an unserved partition: " + shown.get());
            require(
                    facts.unchangedNs < FINDING_NS
                            || report.getHealth() == Finding.Severity.CRITICAL
                            || excuses(Exemption.SERVED_WITHOUT_QUORUM, facts.isUnknowable)
                            || excuses(Exemption.AWAITED_OWNER, facts.awaitsOwner),
                    () -> "health understates an unserved partition: " + shown.get());
        }
        if (facts.isFullyReplicated()) {
            require(!observation.isUnderReplicated(state), () -> "a fully replicated partition: " + shown.get());
        } else if (facts.isUnderReplicated()) {
            require(observation.isUnderReplicated(state), () -> "an under-replicated partition: " + shown.get());
            require(
                    state.resource().stateKind() != StateKind.STATE_DURABLE || has(report, "MusterUnderReplicated"),
                    () -> "health omits an under-replicated partition: " + shown.get());
        }
        if (facts.has(replica -> replica.isFailing || replica.isStuck)) {
            require(
                    observation.sets().hasFault(state.slot())
                            && warns(report, "MusterCallbacksFail", "MusterCallbacksHung"),
                    () -> "health omits a failing or stuck replica: " + shown.get());
        }
    }

    private void checkJob(PartitionFacts facts, GroundTruth world, Observation observation, ClusterStatus status) {
        PartitionState state = facts.state;
        require(
                facts.isDormant
                        == status.getDormantResourcesList()
                                .contains(state.resource().name()),
                () -> "health is wrong about whether a partition is dormant: " + state);
        for (int id : state.replicas()) {
            SimBroker process = world.broker(id).process();
            cluster.invariants()
                    .judge(
                            13,
                            process == null
                                    || HandledWork.hasCode(observation.image(), id, state)
                                    || process.candidate()
                                            .mayEnter(state.resource().name()) // it checks each call
                                    || process.journal().of(SimData.name(state)).changes() == 0,
                            () -> "an application is called for work that it cannot run: " + state + " on broker "
                                    + id);
        }
    }

    private void checkRuns(PartitionFacts facts, Observation observation, StatusReport report) {
        PartitionState state = facts.state;
        long beforeNs = cluster.queue().nowNs() - REPORTED_NS;
        JobState job = cluster.calls().jobs().unchangedSince(SimData.name(state), state.leaderEpoch(), beforeNs);
        if (job == null || !facts.isServed) {
            return;
        }
        boolean isShown = observation.jobs().isFailing(state);
        require(
                !job.getFailing() || (isShown && warns(report, Findings.JOBS_FAIL)),
                () -> "health omits the failing job of " + state);
        require(
                job.getOutcome() != JobState.Outcome.SUCCEEDED || !isShown,
                () -> "health warns of a job that has succeeded: " + state);
    }

    private void checkCounts(GroundTruth world, ServiceCounts counts) {
        checkCount(
                world, "served", counts.getServed(), facts -> facts.isServed, facts -> facts.unservedNs >= REPORTED_NS);
        checkCount(
                world,
                "unserved",
                counts.getUnserved(),
                PartitionFacts::isUnserved,
                facts -> facts.isServed
                        || facts.isDormant
                        || facts.state.resource().isPaused());
        checkCount(
                world,
                "under-replicated",
                counts.getUnderReplicated(),
                PartitionFacts::isUnderReplicated,
                PartitionFacts::isFullyReplicated);
        checkCount(
                world,
                "failing or stuck",
                Math.max(counts.getFailing(), counts.getStuck()),
                facts -> false,
                PartitionFacts::isHealthy);
    }

    private void checkCount(
            GroundTruth world,
            String name,
            int shown,
            Predicate<PartitionFacts> surely,
            Predicate<PartitionFacts> surelyNot) {
        long least = world.partitions().stream().filter(surely).count();
        long most = world.partitions().stream().filter(surelyNot.negate()).count();
        require(
                shown >= least && shown <= most,
                () -> "the count of " + name + " partitions is " + shown + ", and there are " + least + " to " + most);
    }

    private void checkBroker(BrokerFacts broker, StatusReport report) {
        int id = broker.registered().id();
        boolean isShownUp = report.getCluster().getBrokersList().stream()
                .anyMatch(info -> info.getId() == id && info.getObserved().getUp());
        require(
                isShownUp ? !broker.isSilent() : !broker.isUp(),
                () -> "a broker is wrongly shown as " + (isShownUp ? "up: " : "down: ") + id);
        require(
                !broker.isSilent() || !broker.registered().isUnfenced() || has(report, "MusterBrokersFenced"),
                () -> "health omits the silent broker " + id);
        SimBroker process = broker.process();
        boolean isShownDeparted = report.getCluster().getBrokersList().stream()
                .anyMatch(info -> info.getId() == id && info.getObserved().getDeparted());
        require(
                !isShownDeparted || (broker.registered().isFenced() && (process == null || process.isLeaving())),
                () -> "a broker is wrongly shown as departed: " + id);
        if (process != null && broker.isSteady() && process.outagesAged(REPORTED_NS, LAPSE_WINDOW_NS) >= LAPSES_MIN) {
            require(warns(report, "MusterLeasesLapse"), () -> "health omits the repeated lapses of broker " + id);
        }
    }

    private void checkRolloutGate(BrokerInfo shown, BrokerFacts broker, StatusReport report) {
        SimBroker process = broker.process();
        RolloutStatus gate = RolloutGates.of(shown).orElse(null);
        require(
                gate == null || !RolloutGates.hasFailed(gate) || has(report, "MusterCallbacksFail"),
                () -> "health omits the closed rollout gate of broker " + shown.getId());
        if (process == null || gate == null || !broker.isSteady()) {
            return;
        }
        require(
                gate.getState() != RolloutStatus.State.PASSED
                        || !process.hasApplication()
                        || process.workRecord().hasLedFor(RolloutGates.WINDOW.toNanos())
                        || process.workRecord().hasRunFor(300 * SECOND), // a provisional gate has become final
                () -> "broker " + shown.getId() + " has passed its rollout gate without evidence");
        require(
                !RolloutGates.hasFailed(gate) || process.workRecord().mayHaveFailed(),
                () -> "broker " + shown.getId() + " has failed its rollout gate without a failure");
    }

    /** True if a broker is at its replica limit, or an unfinished creation could take it there. */
    private static boolean isAnyFull(MetadataImage image) {
        long pending = Math.max(0, image.resourceIndex().partitions() - image.partitionCount());
        for (Broker broker : image.brokers()) {
            if (broker.replicaLimit() > 0 && image.work(broker.id()).replicas() + pending >= broker.replicaLimit()) {
                return true;
            }
        }
        return false;
    }

    private boolean hasCause(Finding finding, GroundTruth world, boolean isOverQuota) {
        Stream<PartitionFacts> partitions = world.partitions().stream();
        Stream<BrokerFacts> brokers = world.brokers().stream();
        return switch (finding.getRunbook()) {
            case "MusterPartitionsUnserved", "MusterPartitionsLeaderless" ->
                partitions.anyMatch(facts -> !facts.isServed
                        && !facts.isDormant
                        && !facts.state.resource().isPaused());
            case "MusterUnderReplicated", "MusterBelowMinReady" ->
                partitions.anyMatch(facts -> !facts.isFullyReplicated() && !facts.isDormant);
            case "MusterCallbacksFail" -> world.allHealthyNs() <= GIVE_UP_WINDOW_NS;
            case "MusterFencingHeld" -> !world.haveAllBrokersRecovered();
            case "MusterBrokersFenced" -> brokers.anyMatch(broker -> !broker.isUp());
            case "MusterLeasesLapse" ->
                brokers.map(BrokerFacts::process)
                        .anyMatch(process -> process == null
                                || process.lapses() + process.suspensions() >= (isNotice(finding) ? 1 : LAPSES_MIN));
            case "MusterVotersDown", "MusterQuorumAtRisk" ->
                cluster.voterIds().stream().anyMatch(id -> cluster.node(id).voter() == null);
            case "MusterBrokersRefused" -> Objects.requireNonNull(term).hasRefused();
            case "MusterLinksBroken", "MusterVoterReportsMissing", "MusterVoterBehind" ->
                true; // LinkOracle checks each one
            case "MusterCommitsSlow" -> {
                ReplicationStatus log = Objects.requireNonNull(cluster.controller())
                        .unit()
                        .log()
                        .replication();
                yield log.logEndIndex() > log.commitIndex();
            }
            case "MusterUncleanElection" ->
                cluster.data().events().containsKey(DataEvent.UNCLEAN_ELECTIONS)
                        || cluster.data().events().containsKey(DataEvent.RESTORES);
            case "MusterPartitionsUnsettled" ->
                partitions.anyMatch(facts -> !facts.isHealthy()
                        || facts.state.isMoving()
                        || (facts.isActing
                                && cluster.recentFailures().awaitingOwner().contains(facts.state.slot())));
            case "MusterMetadataQuota", "MusterCheckpointsRejected" -> isOverQuota;
            case "MusterOwnershipOverlap", "MusterDiskFull", Findings.JOBS_FAIL -> false;
            default -> partitions.anyMatch(facts -> !facts.isHealthy() || facts.state.isMoving());
        };
    }

    private void checkCanStop(GroundTruth world, Observation observation, int id) {
        DecisionContext context = Objects.requireNonNull(cluster.controller())
                .unit()
                .context(observation)
                .withReports(cluster.bugs().evidence(observation), CopyReports.ASSUMED);
        StopCheck check = new StopCheck(observation.image(), Voters.NONE, List.of(id), context);
        boolean isSafe = true;
        for (PartitionFacts facts : world.partitions()) {
            PartitionState state = facts.state;
            if ((state.hasReplica(id) || state.releasing() == id)
                    && HandledWork.handles(observation.image(), id, state)) {
                int needed = state.resource().minReady();
                boolean isDeleted = state.resource().isShrinking();
                require(
                        check.count() > 0
                                || facts.count(replica -> !replica.isLost, id) >= needed
                                || excuses(Exemption.DELETED_RESOURCE, isDeleted),
                        () -> "can-stop approves broker " + id + ", without which " + state + " has fewer than "
                                + needed + " reachable copies");
                isSafe &= isDeleted
                        || (!state.isMoving()
                                && facts.isServed
                                && facts.count(replica -> replica.isGood, id)
                                        >= Math.max(world.isDormantWithout(id, state) ? 0 : 1, needed));
            }
        }
        isSafe &= world.brokers().stream()
                .map(broker -> broker.registered().id())
                .filter(other -> other != id)
                .allMatch(other -> observation.failedGate(other).isEmpty()
                        && observation.neverServed(other).stream()
                                .allMatch(resource -> resource.getStage() == NeverServed.Stage.FAILED));
        require(
                !isSafe || check.count() == 0,
                () -> "can-stop objects to broker " + id + " without a cause: " + check.reasons());
    }

    private static boolean isNotice(Finding finding) {
        return finding.getSeverity() == Finding.Severity.HEALTHY;
    }

    private static boolean has(StatusReport report, String... runbooks) {
        return report.getFindingsList().stream().map(Finding::getRunbook).anyMatch(List.of(runbooks)::contains);
    }

    private static boolean warns(StatusReport report, String... runbooks) {
        return report.getFindingsList().stream()
                .anyMatch(finding -> !isNotice(finding) && List.of(runbooks).contains(finding.getRunbook()));
    }

    private boolean excuses(Exemption exemption, boolean applies) {
        return cluster.invariants().excuses(exemption, applies);
    }

    private void require(boolean holds, Supplier<String> otherwise) {
        cluster.invariants().judge(21, holds, otherwise);
    }
}
