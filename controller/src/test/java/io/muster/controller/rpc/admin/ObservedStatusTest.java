package io.muster.controller.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.status.Findings;
import io.muster.controller.Rig;
import io.muster.controller.decide.MetadataQuota;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.lease.Promises;
import io.muster.controller.observed.Observation;
import io.muster.controller.observed.ObservedStatus;
import io.muster.controller.observed.UnservedTime;
import io.muster.controller.rpc.View;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.Finding.Severity;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.JobReport;
import io.muster.rpc.v1.JobState;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.PartitionStatus;
import io.muster.rpc.v1.PartitionStatus.Service;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.ReplicaStatus;
import io.muster.rpc.v1.ReplicaStatus.State;
import io.muster.rpc.v1.ReplicaUpdate;
import io.muster.rpc.v1.ServiceCounts;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.StatusReport;
import io.muster.rpc.v1.StatusUpdate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From heartbeats to the health verdict. Three brokers each have a replica of six durable partitions, and lead two. */
class ObservedStatusTest {
    @AutoClose
    private final Rig rig = new Rig().lead();

    private final StatusSummary summary = new StatusSummary(rig.controller, () -> rig.nowNs);
    private final Map<Integer, Rig.Client> brokers = new TreeMap<>();
    private final Map<Integer, Consumer<Heartbeat.Builder>> edits = new HashMap<>();
    private long resourceId;

    @BeforeEach
    void start() {
        connectAll();
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(6)
                .setReplicas(3)
                .setStateKind(StateKind.STATE_DURABLE)
                .build()));
        resourceId = rig.log.image().resource("orders").orElseThrow().id();
        PartitionRefs all = PartitionRefs.newBuilder()
                .setResourceId(resourceId)
                .addAllPartitions(List.of(0, 1, 2, 3, 4, 5))
                .build();
        brokers.values().forEach(broker -> broker.beat(Heartbeat.newBuilder().addBecameReady(all)));
        pass(5_000);
        assertThat(health().getFindingsList()).isEmpty();
        assertThat(counts()).isEqualTo(ServiceCounts.newBuilder().setServed(6).build());
    }

    private void connectAll() {
        List.of(1, 2, 3).forEach(id -> connect(id));
        pass(500);
    }

    private void connect(int id) {
        Rig.Client client = rig.new Client(id).register();
        client.addsStatus = false;
        brokers.put(id, client);
    }

    private void pass(long ms) {
        for (long left = ms; left > 0; left -= 250) {
            brokers.forEach((id, client) -> {
                Heartbeat.Builder heartbeat = Heartbeat.newBuilder().setWantsUnfenced(true);
                heartbeat.getStatusBuilder().setOffset(rig.log.image().nextOffset());
                edits.getOrDefault(id, unchanged -> {}).accept(heartbeat);
                client.beat(heartbeat);
            });
            rig.pass(250);
        }
    }

    private void send(int broker, StatusUpdate.Builder update) {
        Objects.requireNonNull(brokers.get(broker)).beat(Heartbeat.newBuilder().setStatus(update));
    }

    private void report(int broker, ReplicaUpdate.Builder update) {
        send(
                broker,
                StatusUpdate.newBuilder()
                        .addReplicas(update.setResourceId(resourceId).addPartitions(0)));
    }

    private PartitionState first() {
        return rig.log.image().partition(resourceId, 0).orElseThrow();
    }

    private Observation observe() {
        return rig.controller.observe(rig.log.image());
    }

    /** Also checks that the counts agree with the definitions for single partitions, which the filters use. */
    private ServiceCounts counts() {
        Observation observation = observe();
        ServiceCounts counts = observation.sets().counts();
        List<PartitionStatus> all = IntStream.range(0, (int) observation.image().partitionCount())
                .mapToObj(slot -> observation.status(observation.image().partitionAt(slot)))
                .toList();
        assertThat(all).filteredOn(each -> each.getService() == Service.SERVED).hasSize(counts.getServed());
        assertThat(all)
                .filteredOn(each -> each.getService() == Service.UNSERVED)
                .hasSize(counts.getUnserved());
        assertThat(all).filteredOn(PartitionStatus::getUnderReplicated).hasSize(counts.getUnderReplicated());
        return counts;
    }

    private StatusReport health() {
        return Findings.judge(StatusReport.newBuilder().setCluster(summary.describe(rig.log.image())), null, 0);
    }

    @Test
    void theLogKnowsOfJobsUntilTheirPartitionsAreServedWithoutOne(@TempDir Path dir) throws IOException {
        for (int number = 0; number < 6; number++) {
            PartitionState state = rig.log.image().partition(resourceId, number).orElseThrow();
            send(
                    state.leader(),
                    StatusUpdate.newBuilder()
                            .addJobs(JobReport.newBuilder()
                                    .setResourceId(resourceId)
                                    .setPartition(number)
                                    .setLeaderEpoch(state.leaderEpoch())
                                    .setState(JobState.newBuilder().setSchedule("every 1 min"))));
        }
        pass(15_000);
        SnapshotFile.write(rig.log.image(), dir.resolve("snapshot"));
        assertThat(SnapshotFile.read(dir.resolve("snapshot"))
                        .resource(resourceId)
                        .orElseThrow()
                        .hasJobs())
                .isTrue();

        failOver();
        assertThat(observe().jobs().isJob(first())).isTrue();

        connectAll();
        pass(12_000);
        assertThat(rig.log.image().resource(resourceId).orElseThrow().hasJobs()).isFalse();
        failOver();
        assertThat(observe().jobs().isJob(first())).isFalse();
    }

    @Test
    void aRetryThatCannotBePreparedIsNotRepeatedAtOnce() {
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("mail")
                .setPartitions(1)
                .setReplicas(1)
                .build()));
        pass(2_000);
        long mail = rig.log.image().resource("mail").orElseThrow().id();
        int broken = rig.log.image().partition(mail, 0).orElseThrow().leader() % 3 + 1;
        NeverServed failed = NeverServed.newBuilder()
                .setResourceId(mail)
                .setResource("mail")
                .putFailedEpochs(0, 1)
                .setStage(NeverServed.Stage.SERVED_ELSEWHERE)
                .setWantsRetry(true)
                .build();
        edits.put(
                broken,
                heartbeat -> heartbeat
                        .addBecameUnready(
                                PartitionRefs.newBuilder().setResourceId(mail).addPartitions(0))
                        .getStatusBuilder()
                        .setVitals(BrokerVitals.newBuilder().addNeverServed(failed)));

        pass(30_000);

        assertThat(rig.batches(CauseKind.BALANCE))
                .extracting(batch -> batch.getCause().getSentence())
                .containsExactly(
                        "Balance: 1 replica started to move", "Balance: 1 move to broker " + broken + " cancelled");
    }

    @Test
    void aStalledCommitIsReportedButAnIdleLogIsNot() {
        var unused = rig.controller.confirm();
        rig.loop();
        rig.controller.tick();
        assertThat(rig.quorum.tailLength()).isPositive();
        assertThat(runbooks()).isEmpty();

        rig.nowNs += 3_100_000_000L;
        assertThat(runbooks()).contains("MusterCommitsSlow");

        rig.quorum.settle();
        assertThat(runbooks()).doesNotContain("MusterCommitsSlow");
    }

    @Test
    void aLeaderThatRenewsItsLeaseWithoutASessionMayBeServing() {
        long epoch = Objects.requireNonNull(brokers.remove(3)).epoch;
        Promises.Stream renewals = rig.controller.promises().open(promise -> {});
        for (int i = 0; i < 12; i++) {
            renewals.onRequest(Rig.leaseRequest(3, epoch).setLeaseAgeMs(500).build());
            pass(500);
        }
        assertThat(counts().getUnserved()).isZero();
        assertThat(counts().getUnknown()).isEqualTo(2);
        assertThat(health().getHealth()).isEqualTo(Finding.Severity.WARNING);

        pass(1_500);
        assertThat(counts().getUnserved()).isEqualTo(2);
    }

    private List<String> runbooks() {
        return health().getFindingsList().stream().map(Finding::getRunbook).toList();
    }

    private void failOver() {
        rig.quorum.depose(1, "test");
        rig.settle();
        rig.lead();
    }

    @Test
    void aFailingLeaderIsUnservedAndTheVerdictNamesItsException() {
        double before = rig.controller.unservedTime().partitionSeconds();
        report(
                first().leader(),
                ReplicaUpdate.newBuilder().setState(State.FAILING).setError("SQLException: down"));
        pass(5_000);
        assertThat(counts().getUnserved()).isEqualTo(1);
        assertThat(health().getHealth()).isEqualTo(Severity.CRITICAL);
        assertThat(health().getFindings(0).getSentence()).contains("orders/0 is failing", "SQLException: down");
        assertThat(new ClusterSampler(0).take(rig.controller, true).getUnserved())
                .isPositive();

        report(first().leader(), ReplicaUpdate.newBuilder());
        assertThat(runbooks()).isEmpty();
        pass(2_000);
        assertThat(rig.controller.unservedTime().partitionSeconds() - before).isEqualTo(5);
    }

    @Test
    void aShortStartIsCountedButRaisesNoAlarm() {
        report(first().leader(), ReplicaUpdate.newBuilder().setState(State.STARTING));
        pass(2_500);
        assertThat(counts().getUnserved()).isEqualTo(1);
        assertThat(runbooks()).isEmpty();
    }

    @Test
    void aGrantIsNotServedUntilItsLeaderHasReportedOnIt() {
        edits.put(1, heartbeat -> heartbeat.getStatusBuilder().clearOffset());
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("jobs")
                .setPartitions(3)
                .setReplicas(1)
                .build()));
        pass(5_000);
        assertThat(counts().getUnserved()).isEqualTo(1);
        edits.clear();
        pass(250);
        assertThat(counts().getServed()).isEqualTo(9);
    }

    @Test
    void silentBrokersAreNeitherUpNorCopiesWhileFencingIsHeld() {
        brokers.clear();
        pass(7_000);
        assertThat(rig.brokerState(1).isUnfenced()).isTrue();
        assertThat(observe().brokersUp()).isZero();
        assertThat(observe().confirmsCopy(first(), 1)).isFalse();
        assertThat(counts())
                .isEqualTo(ServiceCounts.newBuilder()
                        .setUnserved(6)
                        .setUnderReplicated(6)
                        .build());
        assertThat(observe().status(first()).getReplicasList())
                .extracting(ReplicaStatus::getState)
                .containsExactlyInAnyOrder(State.SUSPENDED, State.UNKNOWN, State.UNKNOWN);
    }

    private void stopGracefully(int id) {
        brokers.remove(id);
        long epoch = rig.log.image().broker(id).orElseThrow().epoch();
        rig.ask(new FenceBroker(id, epoch, CauseKind.GRACEFUL_STOP, "It shut down gracefully."));
        pass(500);
    }

    private void leave(int id) {
        rig.ask(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DECOMMISSION)
                .addBrokers(id)
                .setAsFarAsPossible(true)
                .setOptions(ChangeOptions.newBuilder().setByBroker(true))
                .build()));
    }

    @Test
    void aStoppedBrokerIsDownUnlessItWillBeForgottenAndHasNoLastCopy() {
        stopGracefully(3);
        assertThat(runbooks()).contains("MusterBrokersFenced");

        leave(3);
        assertThat(observe().brokersDeparted()).isOne();
        assertThat(runbooks()).contains("MusterUnderReplicated").doesNotContain("MusterBrokersFenced");

        stopGracefully(2);
        leave(1);
        stopGracefully(1);
        assertThat(observe().hasDeparted(rig.log.image().broker(1).orElseThrow()))
                .isFalse();
    }

    @Test
    void aBrokerThatFailsWhileLeavingIsDown() {
        leave(3);
        brokers.remove(3);
        pass(5_000);

        assertThat(observe().brokersDeparted()).isZero();
        assertThat(runbooks()).contains("MusterBrokersFenced");
    }

    @Test
    void aFencedDurableCopyIsUnderReplicatedInEveryReply() {
        brokers.remove(3);
        pass(5_000);
        assertThat(counts())
                .isEqualTo(ServiceCounts.newBuilder()
                        .setServed(6)
                        .setUnderReplicated(6)
                        .build());
        assertThat(View.resource(observe(), first().resource()).getUnderReplicated())
                .isEqualTo(6);
        assertThat(runbooks()).containsExactlyInAnyOrder("MusterBrokersFenced", "MusterUnderReplicated");
    }

    @Test
    void aReadyReplicaThatItsBrokerDoesNotConfirmIsNoCopy() {
        int standby = first().leader() % 3 + 1;
        report(standby, ReplicaUpdate.newBuilder().setState(State.STUCK).setLacksCopy(true));
        assertThat(observe().confirmsCopy(first(), standby)).isFalse();
        assertThat(counts())
                .isEqualTo(ServiceCounts.newBuilder()
                        .setServed(6)
                        .setUnderReplicated(1)
                        .setStuck(1)
                        .build());
        assertThat(runbooks()).containsExactlyInAnyOrder("MusterCallbacksHung", "MusterUnderReplicated");
    }

    @Test
    void aNewControllerKnowsNothingAndRaisesNoAlarmUntilTheBrokersReport() {
        failOver();
        assertThat(counts()).isEqualTo(ServiceCounts.newBuilder().setUnknown(6).build());
        assertThat(observe().confirmsCopy(first(), 1)).isFalse();
        assertThat(runbooks()).isEmpty();
        connectAll();
        assertThat(counts().getServed()).isEqualTo(6);
    }

    @Test
    void anOutageWithoutAControllerIsCountedOnceAfterwards() {
        double before = rig.controller.unservedTime().partitionSeconds();
        failOver();
        brokers.keySet()
                .forEach(id ->
                        edits.put(id, heartbeat -> heartbeat.getStatusBuilder().setWithoutLeaseMs(60_000)));
        connectAll();
        assertThat(counts().getUnserved()).isEqualTo(6);
        edits.clear();
        pass(3_000);
        assertThat(rig.controller.unservedTime().partitionSeconds() - before).isEqualTo(6 * 60);
    }

    @Test
    void aMissingReportIsUnknownAndAlarms() {
        int leader = first().leader();
        connect(leader);
        edits.put(leader, Heartbeat.Builder::clearStatus);
        pass(5_000);
        assertThat(counts().getUnknown()).isEqualTo(rig.log.image().work(leader).leaders());
        assertThat(observe().confirmsCopy(first(), leader)).isFalse();
        assertThat(health().getHealth()).isEqualTo(Severity.WARNING);
    }

    @Test
    void repeatedLapsesOverlapsAndAFullDataDiskAreFindings() {
        BrokerVitals.Builder vitals = BrokerVitals.newBuilder()
                .setRecentLapses(2)
                .setDataFreeBytes(50)
                .setDataTotalBytes(100);
        send(2, StatusUpdate.newBuilder().setVitals(vitals));
        assertThat(runbooks()).isEmpty();
        send(
                2,
                StatusUpdate.newBuilder()
                        .setVitals(
                                vitals.setRecentLapses(3).setRecentOverlaps(1).setDataFreeBytes(5)));
        pass(1_000);
        assertThat(runbooks()).containsExactly("MusterLeasesLapse", "MusterOwnershipOverlap", "MusterDiskFull");
    }

    @Test
    void theLongestRenewalGapIsANoticeWithTheTimingsThatCoverIt() {
        send(1, StatusUpdate.newBuilder().setVitals(BrokerVitals.newBuilder().setLongestRenewalGapMs(2_100)));
        send(
                2,
                StatusUpdate.newBuilder()
                        .setVitals(BrokerVitals.newBuilder()
                                .setLongestRenewalGapMs(2_730)
                                .setRecurringRenewalGapMs(2_600)));
        pass(1_000);
        assertThat(health().getHealth()).isEqualTo(Severity.HEALTHY);
        assertThat(runbooks()).containsExactly("MusterLeasesLapse");
        assertThat(health().getFindings(0).getSentence())
                .contains(
                        "Broker 2 had no lease renewal for 2730 ms",
                        "'muster settings set broker.session.timeout.ms=6000'",
                        "broker.lease.ms to 4000");

        send(
                2,
                StatusUpdate.newBuilder()
                        .setVitals(BrokerVitals.newBuilder()
                                .setLongestRenewalGapMs(600_000)
                                .setRecurringRenewalGapMs(600_000)));
        pass(1_000);
        assertThat(health().getFindings(0).getSentence())
                .as("an outage")
                .contains("600 s")
                .doesNotContain("settings set");
    }

    @Test
    void aRejectedBrokerIsAFindingUntilItRegisters() {
        rig.new Client(9).send(Register.newBuilder().setLogId(42));
        assertThat(health().getFindings(0).getSentence()).contains("broker 9", "formatted again");
        rig.controller.observed().refusals().refused(9, "retry", true, rig.nowNs);
        assertThat(runbooks()).contains("MusterBrokersRefused");
        connect(9);
        assertThat(runbooks()).doesNotContain("MusterBrokersRefused");
    }

    @Test
    void reportsOfPartitionsThatDoNotExistAreIgnored() {
        ReplicaUpdate.Builder update =
                ReplicaUpdate.newBuilder().setState(State.FAILING).addAllPartitions(List.of(-1, 6, Integer.MAX_VALUE));
        send(
                1,
                StatusUpdate.newBuilder()
                        .addReplicas(update.setResourceId(resourceId))
                        .addReplicas(update.setResourceId(999).addPartitions(0)));
        assertThat(counts()).isEqualTo(ServiceCounts.newBuilder().setServed(6).build());
    }

    @Test
    void aBrokerThatHasLostItsDataConfirmsNoCopy() {
        send(2, StatusUpdate.newBuilder().setVitals(BrokerVitals.newBuilder().setDataProblem("gone")));
        assertThat(observe().confirmsCopy(first(), 2)).isFalse();
        assertThat(counts().getUnderReplicated()).isEqualTo(6);
    }

    @Test
    void aPartitionThatEachOwnerGivesUpIsAFinding() {
        for (int id : brokers.keySet()) {
            assertThat(runbooks()).isEmpty();
            send(
                    id,
                    StatusUpdate.newBuilder()
                            .setVitals(BrokerVitals.newBuilder()
                                    .setRecentGiveUps(1)
                                    .setLastGiveUp("orders/0: died")));
        }
        assertThat(health().getFindings(0).getSentence()).contains("3 times", "orders/0: died");
    }

    @Test
    void aSlowSampleDelaysTheNext() {
        ObservedStatus status = rig.controller.observed();
        long dueNs = status.nextSampleNs();
        status.sample(
                rig.log::image,
                new UnservedTime(),
                List.of(dueNs, dueNs + 500_000_000L).iterator()::next,
                0);
        assertThat(status.nextSampleNs() - dueNs).isEqualTo(5_000_000_000L);
    }

    @Test
    void anExhaustedMetadataQuotaIsReported() {
        assertThat(runbooks()).doesNotContain("MusterMetadataQuota");
        rig.controller.setQuota(new MetadataQuota(rig.controller.image().sizeBytes(), 1));
        assertThat(runbooks()).contains("MusterMetadataQuota");
    }
}
