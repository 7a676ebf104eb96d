package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.client.status.Findings;
import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.placement.MoveBudget;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.BrokerWork;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.SessionUp;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.StatusReport;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.work.CallFaults;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker joins while the only other one runs long guarded actions. */
@Tag("gate")
class LongJobSimulationTest {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1000 * MS;
    /** The default shutdown timeout. */
    private static final long ACTION_LIMIT = 10 * SECOND;

    private static final int OLD = 4;
    private static final int NEW = 5;
    private static final int JOBS = 8;

    private static SimCluster withOneBroker(OwnershipMode mode, PlantedBugs bugs) {
        return withOneBroker(new SimSetup.Work("jobs", JOBS, 1, StateKind.STATE_NONE, mode), bugs);
    }

    private static SimCluster withOneBroker(SimSetup.Work work, PlantedBugs bugs) {
        SimCluster cluster = new SimCluster(new ClusterShape(1, 3, 2, false, 500, 300_000), bugs);
        cluster.runFor(8 * SECOND);
        cluster.kill(NEW);
        cluster.runFor(8 * SECOND);
        new Operator(cluster, new SplittableRandom(1)).resources().create(work);
        cluster.runFor(10 * SECOND);
        assertThat(old(cluster).leaders()).isEqualTo(work.partitions());
        return cluster;
    }

    private static BrokerWork old(SimCluster cluster) {
        return cluster.invariants().image().work(OLD);
    }

    private static SimBroker process(SimCluster cluster) {
        return Objects.requireNonNull(cluster.node(OLD).broker());
    }

    private static List<Ownership.Hold> beginJobs(SimCluster cluster, int count) {
        return process(cluster).core().ownerships().stream()
                .limit(count)
                .map(Ownership::hold)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"STATE_NONE,LEASED", "STATE_NONE,TOKEN_FENCED", "STATE_DURABLE,LEASED"})
    void anOwnerServesUntilItsJobEndsAndThenHandsOver(StateKind state, OwnershipMode mode) {
        SimCluster cluster = withOneBroker(new SimSetup.Work("jobs", JOBS, 1, state, mode), PlantedBugs.NONE);
        List<Ownership.Hold> jobs = beginJobs(cluster, JOBS);
        List<Ownership> owned = process(cluster).core().ownerships();
        cluster.runFor(5 * SECOND);
        cluster.start(NEW);
        assertAllServedByOld(cluster, 100);
        killController(cluster);
        assertAllServedByOld(cluster, 20);
        assertThat(process(cluster).core().ownerships()).isEqualTo(owned);
        SimVoter controller = Objects.requireNonNull(cluster.controller());
        assertThat(controller.status().getWaitingMoves()).contains("muster brokers fence " + OLD);
        DecisionContext context = controller.unit().context(controller.unit().observe(controller.image()));
        // The old broker has the only copy of a durable partition that stays.
        for (int id : state == StateKind.STATE_NONE ? List.of(OLD, NEW) : List.of(NEW)) {
            assertThat(new StopCheck(controller.image(), Voters.NONE, List.of(id), context).reasons())
                    .isEmpty();
        }
        assertThat(controller
                        .image()
                        .partitionsOn(OLD)
                        .map(controller.unit().observe(controller.image())::oldestActionMs))
                .hasSize(JOBS)
                .allMatch(ms -> ms > 120_000);
        int moving = controller.status().getMovesAwaitingOwner();
        assertThat(MoveBudget.used(controller.image(), cluster.recentFailures()))
                .isZero();

        jobs.forEach(Ownership.Hold::close);
        cluster.runFor(SECOND);

        assertThat(cluster.invariants().image().work(NEW).leaders())
                .isPositive()
                .isEqualTo(moving);
        assertThat(controller.status().getWaitingMoves()).isEmpty();
    }

    @Test
    void aReassignmentRevokesAJobButTheReturnToItsPinDoesNot() {
        SimCluster cluster = withOneBroker(OwnershipMode.LEASED, PlantedBugs.NONE);
        List<Ownership.Hold> jobs = beginJobs(cluster, JOBS);
        cluster.start(NEW);
        cluster.runFor(SECOND);
        MetadataImage image = cluster.invariants().image();
        int partition = IntStream.range(0, JOBS)
                .filter(p -> !image.partitionAt(
                                image.resource("jobs").orElseThrow().slotOf(p))
                        .isMoving())
                .findFirst()
                .orElseThrow();
        var unused = Objects.requireNonNull(cluster.controller())
                .unit()
                .submit(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                        .setResource("jobs")
                        .setPartition(partition)
                        .addReplicas(NEW)
                        .build()));
        cluster.runFor(10 * SECOND);
        assertThat(old(cluster).releasingCount()).isOne();

        jobs.forEach(Ownership.Hold::close);
        cluster.runFor(SECOND);
        Objects.requireNonNull(cluster.node(NEW).broker()).stop(10 * SECOND, 10 * SECOND);
        cluster.runFor(20 * SECOND);
        beginJobs(cluster, JOBS);
        cluster.start(NEW);

        assertAllServedByOld(cluster, 20);
    }

    @ParameterizedTest
    @CsvSource({"5,true", "4,false"})
    void onlyAFenceOfTheOwnerEndsTheWaitOfADrain(int fenced, boolean waits) {
        SimCluster cluster = new SimCluster(new ClusterShape(1, 3, 3, false, 500, 300_000), PlantedBugs.NONE);
        cluster.runFor(8 * SECOND);
        new Operator(cluster, new SplittableRandom(1)).resources().create("jobs", 12, 2, false);
        cluster.runFor(10 * SECOND);
        int jobs = beginJobs(cluster, 12).size();
        var controller = Objects.requireNonNull(cluster.controller()).unit();
        var unusedDrain = controller.submit(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(OLD)
                .build()));
        cluster.runFor(2 * SECOND);
        assertThat(old(cluster).releasingCount()).isPositive().isEqualTo(jobs);

        var unusedFence = controller.submit(new SetFence(
                SetBrokerFenceRequest.newBuilder().setId(fenced).setFenced(true).build()));
        cluster.runFor(6 * SECOND);

        assertThat(old(cluster).releasingCount()).isEqualTo(waits ? jobs : 0);
    }

    @ParameterizedTest
    @CsvSource({"GUARDED_ACTION,a guarded action has been running for", "RELEASE,the release has been running for"})
    void aWaitingDrainTakesNoBudgetAndIsAWarningAfterThirtySeconds(CallFaults.Blocked work, String finding) {
        SimCluster cluster = new SimCluster(new ClusterShape(1, 3, 3, false, 500, 300_000), PlantedBugs.NONE);
        cluster.runFor(8 * SECOND);
        new Operator(cluster, new SplittableRandom(1)).resources().create("jobs", JOBS, 2, false);
        cluster.runFor(10 * SECOND);
        int led = old(cluster).leaders();
        if (work == CallFaults.Blocked.GUARDED_ACTION) {
            beginJobs(cluster, JOBS);
        } else {
            cluster.calls().block(OLD, work, () -> {});
        }
        SimVoter controller = Objects.requireNonNull(cluster.controller());
        Supplier<StatusReport> health = () -> Findings.judge(
                StatusReport.newBuilder().setCluster(controller.status()),
                null,
                controller.status().getNowMs());
        var unused = controller
                .unit()
                .submit(new StartOperation(StartOperationRequest.newBuilder()
                        .setKind(OperationKind.DRAIN)
                        .addBrokers(OLD)
                        .build()));

        cluster.runFor(25 * SECOND);
        assertThat(controller.status().getObserved().getWaiting()).isPositive().isEqualTo(led);
        assertThat(MoveBudget.used(controller.image(), cluster.recentFailures()))
                .isZero();
        assertThat(health.get().getHealth()).isEqualTo(Finding.Severity.HEALTHY);

        cluster.runFor(10 * SECOND);
        assertThat(health.get().getHealth()).isEqualTo(Finding.Severity.WARNING);
        assertThat(health.get().getFindings(0).getSentence()).contains(finding, "muster brokers fence " + OLD);
    }

    /** Keeps two or three actions running, until the ownership is revoked. */
    private static void overlapActions(SimCluster cluster, Ownership ownership, long actionNs) {
        if (ownership.isValid()) {
            cluster.queue().after(actionNs, ownership.hold()::close);
            cluster.queue().after(actionNs * 2 / 5, () -> overlapActions(cluster, ownership, actionNs));
        }
    }

    @ParameterizedTest
    @CsvSource({"8,200,10000", "8,4000,10000", "8,100000,120000", "48,4000,10000"})
    void overlappingActionsWithinTheLimitMoveOnePartitionAtATime(
            int partitions, long actionMs, long shutdownTimeoutMs) {
        SimSetup.Work work = new SimSetup.Work("jobs", partitions, 1, StateKind.STATE_NONE, OwnershipMode.LEASED);
        SimCluster cluster = withOneBroker(work, new PlantedBugs() {
            @Override
            public Settings agentSettings(Settings declared) {
                return declared.with(BrokerKeys.SHUTDOWN_TIMEOUT_MS, shutdownTimeoutMs);
            }
        });
        List<Ownership> owned = process(cluster).core().ownerships();
        owned.forEach(ownership -> overlapActions(cluster, ownership, actionMs * MS));
        cluster.invariants()
                .observe(applied ->
                        assertThat(revokedWithActions(applied.after(), owned)).isLessThan(2));

        cluster.start(NEW);
        cluster.runFor(30 * SECOND + partitions * actionMs * MS);

        assertThat(cluster.invariants().image().work(NEW).leaders()).isGreaterThan(1);
        assertThat(cluster.invariants().notConverged(cluster.liveBrokers())).isEmpty();
        assertThat(process(cluster).core().ownerships())
                .as("no partition came back")
                .isSubsetOf(owned);
    }

    private static long revokedWithActions(MetadataImage image, List<Ownership> owned) {
        return owned.stream()
                .filter(ownership -> ((OwnershipHandle) ownership).hasActions())
                .map(Ownership::partition)
                .flatMap(partition -> image.partition(partition.resourceId(), partition.number()).stream())
                .filter(PartitionState::isHandingOver)
                .count();
    }

    /** Without the reports of when the actions have ended, only one release runs at a time. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTurnEndsWithItsActionsIfTheBrokerReportsThat(boolean reports) {
        FailurePolicy patient =
                FailurePolicy.newBuilder().setReleaseTimeoutMs(30_000).build();
        SimSetup.Work work = new SimSetup.Work("jobs", 24, 1, StateKind.STATE_NONE, OwnershipMode.LEASED, patient);
        SimCluster cluster = withOneBroker(work, new PlantedBugs() {
            @Override
            public SessionUp up(SessionUp message) {
                return reports || !message.hasHeartbeat()
                        ? message
                        : SessionUp.newBuilder()
                                .setHeartbeat(message.getHeartbeat().toBuilder().clearReleaseProgress())
                                .build();
            }
        });
        cluster.calls().slowRelease(true); // six seconds
        List<Ownership> owned = process(cluster).core().ownerships();
        owned.forEach(ownership -> overlapActions(cluster, ownership, 200 * MS));
        IntSummaryStatistics releasing = new IntSummaryStatistics();
        cluster.invariants().observe(applied -> {
            releasing.accept(applied.after().work(OLD).releasingCount());
            assertThat(revokedWithActions(applied.after(), owned)).isLessThan(2);
        });

        cluster.start(NEW);
        cluster.runFor(90 * SECOND);

        assertThat(cluster.invariants().image().work(NEW).leaders()).isGreaterThan(3);
        assertThat(releasing.getMax() > 1).isEqualTo(reports);
    }

    @Test
    void aFollowerStaysWithItsBusyAnchor() {
        SimCluster cluster = withOneBroker(OwnershipMode.LEASED, PlantedBugs.NONE);
        List<Ownership.Hold> jobs = beginJobs(cluster, JOBS);
        var unused = Objects.requireNonNull(cluster.controller())
                .unit()
                .submit(new CreateResource(CreateResourceRequest.newBuilder()
                        .setName("index")
                        .setPartitions(JOBS)
                        .setReplicas(1)
                        .setColocateWith("jobs")
                        .build()));
        cluster.runFor(5 * SECOND);

        cluster.start(NEW);
        cluster.runFor(30 * SECOND);

        assertThat(old(cluster).leaders()).isEqualTo(2 * JOBS);
        jobs.forEach(Ownership.Hold::close);
        cluster.runFor(SECOND);
        assertThat(old(cluster).leaders()).isLessThan(2 * JOBS);
        assertThat(cluster.invariants().notConverged(cluster.liveBrokers())).isEmpty();
    }

    @Test
    void jobsDoNotDelayTheOtherPartitionsOfAStoppingBroker() {
        SimCluster cluster = new SimCluster(new ClusterShape(1, 3, 2, false, 500, 300_000), PlantedBugs.NONE);
        cluster.runFor(8 * SECOND);
        new Operator(cluster, new SplittableRandom(1)).resources().create("jobs", 200, 2, false);
        cluster.runFor(10 * SECOND);
        beginJobs(cluster, 60);

        process(cluster).stop(60 * SECOND, 60 * SECOND);
        cluster.runFor(5 * SECOND);

        assertThat(old(cluster).leaders()).isZero();
        assertThat(old(cluster).releasingCount()).isEqualTo(60);
        cluster.runFor(50 * SECOND);
        assertThat(old(cluster).releasingCount()).isEqualTo(60);
    }

    /** With {@link HastyOwners}, the jobs begin too late for balancing to avoid them. */
    private static List<Ownership.Hold> moveOntoJobs(SimCluster cluster) {
        cluster.start(NEW);
        for (int ms = 0; ms < 30_000 && cluster.invariants().image().work(NEW).replicas() == 0; ms++) {
            cluster.runFor(MS);
        }
        List<Ownership.Hold> jobs = beginJobs(cluster, JOBS);
        cluster.runFor(50 * SECOND);
        assertThat(old(cluster).releasingCount()).isPositive();
        assertThat(cluster.invariants().image().work(NEW).leaders()).isZero();
        return jobs;
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASED", "TOKEN_FENCED"})
    void aMoveWaitsForTheJob(OwnershipMode mode) {
        SimCluster cluster = withOneBroker(mode, new HastyOwners(true));

        moveOntoJobs(cluster).forEach(Ownership.Hold::close);
        cluster.runFor(SECOND);

        assertThat(old(cluster).releasingCount()).isZero();
        assertThat(cluster.invariants().image().work(NEW).leaders()).isPositive();
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASED", "TOKEN_FENCED"})
    void aStopDoesNotWaitForAJobThatHangs(OwnershipMode mode) {
        SimCluster cluster = withOneBroker(mode, new HastyOwners(true));
        moveOntoJobs(cluster);

        process(cluster).stop(10 * SECOND, 10 * SECOND);
        cluster.runFor(20 * SECOND);

        assertThat(cluster.invariants().image().work(NEW).leaders()).isEqualTo(JOBS);
    }

    private static void assertAllServedByOld(SimCluster cluster, int seconds) {
        for (int second = 0; second < seconds; second++) {
            assertThat(process(cluster).core().ownerships())
                    .as("after %d s", second)
                    .hasSize(JOBS)
                    .allMatch(owned -> owned.isValid()
                            && process(cluster).journal().of(owned.partition()).led() == owned);
            cluster.runFor(SECOND);
        }
    }

    private static void killController(SimCluster cluster) {
        int id = Objects.requireNonNull(cluster.controller()).id();
        cluster.kill(id);
        cluster.runFor(5 * SECOND);
        cluster.start(id);
    }

    @ParameterizedTest
    @CsvSource({
        "STATE_NONE,LEASED,false",
        "STATE_NONE,TOKEN_FENCED,false",
        "STATE_DURABLE,LEASED,false",
        "STATE_DURABLE,LEASED,true"
    })
    void aMoveThatMeetsAHungJobWaitsUntilTheJobEnds(StateKind state, OwnershipMode mode, boolean isReplicated) {
        FailurePolicy failures = isReplicated
                ? FailurePolicy.newBuilder().setReplicated(true).setMinReady(1).build()
                : FailurePolicy.getDefaultInstance();
        SimCluster cluster =
                withOneBroker(new SimSetup.Work("jobs", JOBS, 1, state, mode, failures), new HastyOwners(true));
        List<Ownership.Hold> jobs = moveOntoJobs(cluster);

        killController(cluster);
        cluster.runFor(ACTION_LIMIT + 90 * SECOND);
        assertThat(old(cluster).releasingCount()).isPositive();
        assertThat(cluster.invariants().image().work(NEW).leaders()).isZero();

        jobs.forEach(Ownership.Hold::close);
        cluster.runFor(30 * SECOND);
        assertThat(cluster.invariants().image().work(NEW).leaders()).isPositive();
    }

    @Test
    void balancingLeavesBusyPartitionsServedUntilTheirJobsEnd() {
        SimCluster cluster = withOneBroker(OwnershipMode.LEASED, PlantedBugs.NONE);
        List<Ownership.Hold> jobs = beginJobs(cluster, JOBS - 1);
        cluster.runFor(5 * SECOND);

        cluster.start(NEW);
        cluster.runFor(30 * SECOND);
        assertThat(old(cluster).leaders()).isEqualTo(JOBS - 1);
        assertThat(cluster.invariants().image().work(NEW).leaders()).isEqualTo(1);

        jobs.forEach(Ownership.Hold::close);
        cluster.runFor(30 * SECOND);
        assertThat(cluster.invariants().image().work(NEW).leaders()).isGreaterThan(1);
    }

    @Test
    void theSimulatorCatchesAMoveThatOverridesAGuard() {
        SimCluster cluster = withOneBroker(OwnershipMode.LEASED, new HastyOwners(true) {
            @Override
            public SessionUp up(SessionUp message) {
                SessionUp.Builder planted = super.up(message).toBuilder();
                message.getHeartbeat()
                        .getReleaseProgressList()
                        .forEach(waiting -> planted.getHeartbeatBuilder()
                                .addReleasedBuilder()
                                .setResourceId(waiting.getResourceId())
                                .setPartition(waiting.getPartition())
                                .setLeaderEpoch(waiting.getLeaderEpoch()));
                return planted.build();
            }
        });

        assertThatThrownBy(() -> moveOntoJobs(cluster))
                .isInstanceOf(InvariantBroken.class)
                .hasMessageContaining("overrode a guarded action");
    }
}
