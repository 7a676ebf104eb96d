package io.muster.controller.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.cluster.SetSettings;
import io.muster.controller.decide.handover.ExpiredLease;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.Flapping;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.membership.WithdrawLeases;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.lease.BrokenLink;
import io.muster.controller.lease.Promises;
import io.muster.controller.runtime.ControllerEvents;
import io.muster.controller.runtime.ControllerSettings;
import io.muster.log.v1.Batch;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.log.memory.InMemoryQuorum;
import io.muster.metadata.log.memory.QuorumDriver;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three voters with real promises and reports, and five brokers. */
class MajorityLeasesTest {
    private static final long MS = 1_000_000;

    private final List<Integer> transfers = new ArrayList<>();
    private final InMemoryQuorum quorum = new InMemoryQuorum(new TreeSet<>(Set.of(1, 2, 3)), new QuorumDriver() {
        @Override
        public void onTransferring(int voter, int successor) {
            transfers.add(successor);
        }

        @Override
        public void onResigning(int voter) {
            resignations++;
        }
    });
    private final Map<Integer, Rig> voters = new TreeMap<>();
    private final Map<Integer, Rig.Client> brokers = new TreeMap<>();
    private final Set<BrokenLink> cut = new HashSet<>();
    private final Set<Integer> withoutHeartbeats = new HashSet<>();
    private final Set<Integer> withoutReports = new HashSet<>();
    private final Map<Integer, Long> renewedMs = new HashMap<>();
    private final Set<Integer> withoutAnswers = new HashSet<>();
    private int resignations;
    private long elapsedMs;

    @BeforeEach
    void start() {
        List.of(1, 2, 3).forEach(this::startVoter);
        lead(1, 11, 12, 13, 14, 15);
        pass(4000);
        leader().ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(10)
                .setReplicas(2)
                .build()));
        pass(1000);
    }

    private void startVoter(int id) {
        Rig rig = new Rig(ControllerSettings.DEFAULTS, ControllerEvents.NONE, quorum, id);
        rig.controller.collectReportsFrom(onReport -> voters.forEach((other, voter) -> {
            if (other != id && !withoutReports.contains(other)) {
                onReport.accept(voter.controller.promises().report());
            }
        }));
        voters.put(id, rig);
    }

    private void lead(int voter, int... registering) {
        quorum.lead(voter);
        leader().settle();
        Arrays.stream(registering).forEach(id -> brokers.put(id, leader().new Client(id).register()));
    }

    private Rig leader() {
        return Objects.requireNonNull(voters.get(quorum.leader()));
    }

    private Rig.Client broker(int id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    private void pass(long ms) {
        for (long untilMs = elapsedMs + ms; elapsedMs < untilMs; ) {
            elapsedMs += 20;
            voters.values().forEach(voter -> voter.nowNs += 20 * MS);
            if (elapsedMs % 500 == 0) {
                brokers.values().forEach(this::renew);
            }
            voters.values().forEach(Rig::settle);
        }
    }

    /** Returns the number of promises. */
    private long renew(Rig.Client broker) {
        LeaseRequest.Builder request = Rig.leaseRequest(broker.id, broker.epoch);
        Optional.ofNullable(renewedMs.get(broker.id))
                .map(atMs -> elapsedMs - atMs)
                .filter(ageMs -> ageMs < 2000)
                .ifPresent(request::setLeaseAgeMs);
        List<LeasePromise> answers = new ArrayList<>();
        voters.forEach((id, voter) -> {
            if (!cut.contains(new BrokenLink(id, broker.id))) {
                Promises.Stream stream = voter.controller.promises().open(answers::add);
                stream.onRequest(request.build());
                stream.close();
            }
        });
        if (!withoutHeartbeats.contains(broker.id)) {
            broker.beatWithoutLeaseRequest(Heartbeat.newBuilder().setWantsUnfenced(true));
        }
        long promises =
                answers.stream().filter(answer -> answer.getLeaseMs() > 0).count();
        if (promises >= 2 && !withoutAnswers.contains(broker.id)) {
            renewedMs.put(broker.id, elapsedMs);
        }
        return promises;
    }

    private boolean isFenced(int broker) {
        return leader().brokerState(broker).isFenced();
    }

    private int releasing(int broker) {
        return leader().log.image().work(broker).releasingCount();
    }

    private void fenceByOperator(int broker) {
        leader().ask(new SetFence(
                SetBrokerFenceRequest.newBuilder().setId(broker).setFenced(true).build()));
    }

    private List<BrokenLink> brokenLinks() {
        return leader().controller.liveness().brokenLinks(leader().nowNs);
    }

    @Test
    void renewalsAndHeartbeatsWriteNothing() {
        int entries = quorum.committed().size();

        pass(10_000);

        assertThat(renew(broker(11))).isEqualTo(3);
        assertThat(broker(11).last().getRenewal().getSequence()).isEqualTo(broker(11).sequence);
        assertThat(quorum.committed()).hasSize(entries);
    }

    @Test
    void reportsConfirmANewSessionWhileNothingCommits() {
        Rig.Client reconnected = leader().new Client(11).register();
        leader().nowNs += MS;
        reconnected.beatWithoutLeaseRequest(Heartbeat.newBuilder());
        withoutReports.addAll(List.of(2, 3));
        passWithoutCommits(1000);
        assertThat(reconnected.last().hasRenewal()).isFalse();

        withoutReports.remove(2);
        passWithoutCommits(1000);

        assertThat(reconnected.last().getRenewal().getSequence()).isEqualTo(reconnected.sequence);
    }

    @Test
    void theOnlyVoterConfirmsANewSessionWhileNothingCommits() {
        Rig single = new Rig().lead();
        single.pass(1000);
        Rig.Client client = single.new Client(11).register();
        single.nowNs += MS;
        client.beatWithoutLeaseRequest(Heartbeat.newBuilder());

        for (int ticks = 0; ticks < 50; ticks++) {
            single.nowNs += 20 * MS;
            single.controller.tick();
        }

        assertThat(client.last().getRenewal().getSequence()).isEqualTo(client.sequence);
    }

    private void passWithoutCommits(long ms) {
        for (long passedMs = 0; passedMs < ms; passedMs += 20) {
            voters.values().forEach(voter -> voter.nowNs += 20 * MS);
            leader().controller.tick();
        }
    }

    @Test
    void aSilentBrokerIsFencedAtTheSessionTimeout() {
        brokers.remove(11);

        pass(2980);
        assertThat(isFenced(11)).isFalse();
        assertThat(brokenLinks()).isEmpty();
        pass(20);
        assertThat(isFenced(11)).isTrue();
        assertThat(releasing(11)).isZero();
    }

    @Test
    void aBrokerThatReturnsAfterTheWithdrawalKeepsItsWork() {
        Rig.Client paused = broker(11);
        brokers.remove(11);
        pass(2800);

        assertThat(renew(paused)).isZero();
        brokers.put(11, paused);
        pass(100);

        assertThat(renew(paused)).isEqualTo(3);
        pass(1000);
        assertThat(leader().batches(CauseKind.SESSION_TIMEOUT)).isEmpty();
    }

    private void removeVoter3() {
        quorum.changeVoters(List.of(new VoterSeat("1", 1, "n1:1"), new VoterSeat("2", 2, "n2:1")));
        cut.add(new BrokenLink(3, 11));
    }

    @Test
    void theSilenceBeforeAVoterChangeIsNoTimeWithoutALease() {
        cut.addAll(List.of(new BrokenLink(2, 11), new BrokenLink(3, 11)));
        withoutAnswers.add(11);
        pass(1980);
        cut.remove(new BrokenLink(3, 11));
        pass(120);
        removeVoter3();
        pass(880);

        cut.remove(new BrokenLink(2, 11));
        withoutAnswers.clear();
        pass(5000);

        assertThat(leader().batches(CauseKind.GRAY_FAILURE)).isEmpty();
    }

    @Test
    void aRemovedVoterStillCountsForWhatItHasHeard() {
        cut.addAll(List.of(new BrokenLink(2, 11), new BrokenLink(3, 11)));
        pass(1900);
        cut.remove(new BrokenLink(3, 11));
        pass(580);

        removeVoter3();
        renewedMs.remove(11); // or the broker would tell voter 1 of its renewal
        pass(1900);

        assertThat(leader().batches(CauseKind.LEASE_WITHDRAWAL)).isEmpty();
        pass(200);
        assertThat(leader().batches(CauseKind.LEASE_WITHDRAWAL)).hasSize(1);
    }

    @Test
    void aNewControllerRestartsNoTimer() {
        brokers.remove(11);
        voters.remove(1);
        quorum.crash(1);
        pass(1500);

        lead(2, 12, 13, 14, 15);
        pass(1500);

        assertThat(isFenced(11)).isTrue();
        assertThat(leader().batches(CauseKind.SESSION_TIMEOUT)).hasSize(1);
    }

    @Test
    void gapsThatBeganBeforeTheElectionAreNoOverload() {
        brokers.remove(11);
        voters.remove(1);
        quorum.crash(1);
        List<BrokenLink> interrupted = List.of(new BrokenLink(3, 12), new BrokenLink(3, 13));
        cut.addAll(interrupted);
        withoutAnswers.addAll(List.of(12, 13));
        renewedMs.keySet().removeAll(withoutAnswers);
        pass(1300);

        lead(2, 12, 13, 14, 15);
        pass(100);
        cut.clear();
        pass(1700);

        assertThat(isFenced(11)).isTrue();
    }

    @Test
    void theTimersRestartAfterALongTimeWithoutAController() {
        brokers.remove(11);
        voters.remove(1);
        quorum.crash(1);
        pass(10_000);
        assertThat(renew(broker(12))).isEqualTo(2);

        lead(2, 12, 13, 14, 15);
        pass(2900);
        assertThat(isFenced(11)).isFalse();
        pass(100);
        assertThat(isFenced(11)).isTrue();
    }

    @Test
    void oneBrokenLinkIsNamedAndFencesNobody() {
        cut.addAll(List.of(new BrokenLink(1, 11), new BrokenLink(3, 12)));

        pass(15_000);

        assertThat(brokenLinks()).containsExactlyInAnyOrderElementsOf(cut);
        assertThat(leader().batches(CauseKind.LEASE_WITHDRAWAL)).isEmpty();
        assertThat(transfers).isEmpty();
    }

    @Test
    void aBrokerThatReachesOnlyTheControllerStaysFencedUntilItReachesAMajority() {
        cut.addAll(List.of(new BrokenLink(2, 11), new BrokenLink(3, 11)));
        pass(15_000);
        assertThat(leader().brokerState(11).reason()).contains("No majority");
        assertThat(leader().batches(CauseKind.SESSION_TIMEOUT)).hasSize(1);

        cut.clear();
        pass(1500);
        assertThat(isFenced(11)).isFalse();
    }

    @Test
    void aHoldDoesNotPassOverABrokerThatSendsHeartbeatsAndCanStillGetALease() {
        List.of(11, 12, 13).forEach(brokers::remove);
        pass(500);
        cut.addAll(List.of(new BrokenLink(2, 14), new BrokenLink(3, 14)));
        pass(3000);

        assertThat(leader().batches(CauseKind.SESSION_TIMEOUT).get(0).getRecordsList())
                .flatMap(record -> record.getPassedOver().getBrokersList())
                .containsExactly(12, 13);
    }

    @Test
    void aHoldPassesOverABrokerThatDiedAfterItsLastHeartbeat() {
        List.of(11, 12, 13).forEach(id -> broker(id).die());
        List.of(11, 12, 13).forEach(brokers::remove);
        pass(200);

        assertThat(leader().batches(CauseKind.PROOF_OF_DEATH).get(0).getRecordsList())
                .flatMap(record -> record.getPassedOver().getBrokersList())
                .containsExactly(12, 13);
    }

    @Test
    void aBrokerThatIsAboutToLoseItsLeaseIsNoSurvivor() {
        for (List<Integer> together : List.of(List.of(11, 12, 13), List.of(14, 15))) {
            together.forEach(id -> cut.addAll(List.of(new BrokenLink(2, id), new BrokenLink(3, id))));
            pass(500);
        }
        pass(4000);

        assertThat(leader().batches(CauseKind.SESSION_TIMEOUT)).isEmpty();
    }

    @Test
    void aBrokerThatRenewsWithoutASessionIsAGrayFailure() {
        withoutHeartbeats.add(11);

        pass(8500);
        assertThat(isFenced(11)).isFalse();
        pass(4000);
        assertThat(leader().batches(CauseKind.GRAY_FAILURE)).hasSize(1);
    }

    @Test
    void aControllerThatHearsFewBrokersHandsOverToAVoterThatHearsThem() {
        brokers.keySet().forEach(id -> cut.addAll(List.of(new BrokenLink(1, id), new BrokenLink(2, id))));

        pass(2600);
        assertThat(transfers).isEmpty();
        pass(2000);

        assertThat(transfers).containsExactly(3);
    }

    @Test
    void withoutReportsNothingIsWithdrawnOrGranted() {
        withoutReports.addAll(List.of(2, 3));
        fenceByOperator(11);

        pass(10_000);
        assertThat(releasing(11)).isPositive();
        assertThat(leader().controller.liveness().votersWithoutReport(leader().nowNs))
                .hasSize(2);

        withoutReports.remove(2);
        pass(600);
        assertThat(releasing(11)).isZero();
        assertThat(leader().batches(CauseKind.LEASE_WITHDRAWAL)).isEmpty();
    }

    @Test
    void workWaitsForPromisesThatOnlyTheFollowersGave() {
        cut.add(new BrokenLink(1, 11));
        pass(5000);
        fenceByOperator(11);

        pass(2000);
        assertThat(releasing(11)).isPositive();
        pass(600);
        assertThat(releasing(11)).isZero();
    }

    @Test
    void aShorterTimeoutAppliesOnlyWhenTheLongerLeasesAreOver() {
        setSessionTimeout(9000);
        renew(broker(11));
        brokers.remove(11);
        setSessionTimeout(2500);
        assertThat(leader().log.image().leases().terms().getLeaseMs()).isLessThan(2000);

        pass(3500);
        assertThat(leader().log.image().longestSessionTimeoutMs()).isEqualTo(9000);
        pass(2500);
        assertThat(isFenced(11)).isFalse();
        pass(200);
        assertThat(isFenced(11)).isTrue();
        assertThat(leader().log.image().longestSessionTimeoutMs()).isEqualTo(2500);
    }

    private void setSessionTimeout(long ms) {
        SettingChange.Builder change =
                SettingChange.newBuilder().setKey("broker.session.timeout.ms").setValue("" + ms);
        leader().ask(new SetSettings(
                SetSettingsRequest.newBuilder().addChanges(change).build(),
                leader().controller.settings().node()));
    }

    @Test
    void aBrokerThatIsHeardButGetsNoLeaseIsAGrayFailure() {
        withoutAnswers.add(11);

        pass(4500);
        assertThat(leader().batches(CauseKind.GRAY_FAILURE)).isEmpty();
        pass(1500);
        assertThat(leader().batches(CauseKind.GRAY_FAILURE)).hasSize(1);
    }

    @Test
    void aControllerWithoutReportsResigns() {
        withoutReports.add(2);
        pass(15_000);
        assertThat(resignations).isZero();

        withoutReports.add(3);
        pass(15_000);
        assertThat(resignations).isOne();
    }

    @Test
    void anElectionDoesNotUnfenceABrokerThatNoMajorityHasEverHeard() {
        cut.addAll(List.of(new BrokenLink(1, 16), new BrokenLink(3, 16)));
        brokers.put(16, leader().new Client(16).register());
        pass(6000);

        lead(2, 11, 12, 13, 14, 15, 16);
        pass(1000);

        assertThat(isFenced(16)).isTrue();
    }

    @Test
    void aRestartedVoterAssumesAPromise() {
        cut.add(new BrokenLink(1, 11));
        pass(5000);
        withoutReports.add(3);
        quorum.crash(2);
        startVoter(2);
        fenceByOperator(11);

        pass(2900);
        assertThat(releasing(11)).isPositive();
        pass(300);
        assertThat(releasing(11)).isZero();
    }

    @Test
    void evidenceFromAnEarlierWithdrawalFencesNobody() {
        long epoch = broker(11).epoch;
        MetadataImage first = change(leader().log.image(), epoch, WithdrawLeases.Reason.SILENT);
        MetadataImage restored = change(first, epoch, WithdrawLeases.Reason.RESTORED);
        MetadataImage second = change(restored, epoch, WithdrawLeases.Reason.SILENT);
        ExpiredLease lease = ExpiredLease.of(leader().brokerState(11), first);

        assertThat(List.of(first, restored, second))
                .map(image -> fences(lease, image))
                .containsExactly(true, false, false);
    }

    private static boolean fences(ExpiredLease lease, MetadataImage image) {
        return !new FenceBroker(11, lease.epoch(), CauseKind.SESSION_TIMEOUT, "silent", Flapping.DEFAULTS, lease)
                .decide(image, context(image))
                .isEmpty();
    }

    private static MetadataImage change(MetadataImage image, long epoch, WithdrawLeases.Reason reason) {
        Decision<Boolean> decision =
                new WithdrawLeases(List.of(new WithdrawLeases.Change(11, epoch, reason))).decide(image, context(image));
        return image.apply(Batch.newBuilder()
                        .setBaseOffset(image.nextOffset())
                        .setControllerEpoch(image.controllerEpoch())
                        .addAllRecords(decision.records())
                        .build())
                .after();
    }

    private static DecisionContext context(MetadataImage image) {
        return new DecisionContext(image.clockMs(), 100_000);
    }
}
