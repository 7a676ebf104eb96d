package io.muster.controller.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.FakeAddresses;
import io.muster.controller.Rig;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.liveness.Dialled.Answer;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.rpc.v1.AddressState;
import io.muster.rpc.v1.ConfirmDeathReply;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.Farewell;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.SessionUp;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Death is proved by signs that agree; each of them alone, and all without one, waits for the lease. */
class DeathProofTest {
    private final Rig rig = new Rig();
    private final FakeAddresses addresses = rig.addresses;
    private Rig.Client client;

    @BeforeEach
    void aBrokerWithASession() {
        rig.lead();
        client = rig.client(2);
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private boolean isFencedSoon() {
        rig.pass(1000);
        return rig.brokerState(2).isFenced();
    }

    private void ends(SessionEnd how) {
        client.session.onClosed(how, rig.nowNs);
    }

    private void anotherController() {
        rig.quorum.depose(1, "test");
        rig.settle();
        rig.lead();
    }

    @Test
    void allSignsFenceAtOnce() {
        client.die();
        rig.pass(20);

        assertThat(rig.brokerState(2).isFenced()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            value = SessionEnd.class,
            names = {"GOODBYE", "BY_THIS_NODE", "UNKNOWN"})
    void aRefusalProvesNothingUnlessTheHostEndedTheSession(SessionEnd how) {
        addresses.refuse(2);
        ends(how);

        assertThat(isFencedSoon()).isFalse();
        rig.pass(2500);
        assertThat(rig.brokerState(2).isFenced())
                .as("the session timeout decides")
                .isTrue();
    }

    @Test
    void anEndedSessionProvesNothingWhileItAnswers() {
        ends(SessionEnd.BY_PEER);
        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void nobodyAsksWhetherARemovedBrokerLives() {
        ends(SessionEnd.BY_PEER);
        rig.submit(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DECOMMISSION)
                .addBrokers(2)
                .build()));
        rig.pass(1500);
        assertThat(rig.log.image().broker(2)).isEmpty();
        int knocked = addresses.knocked;
        assertThat(knocked).isPositive();
        rig.pass(10_000);
        assertThat(addresses.knocked).isEqualTo(knocked);
    }

    @Test
    void aRefusalProvesNothingWhileTheSessionIsOpen() {
        addresses.refuse(2);
        rig.pass(200, client::beat);
        assertThat(rig.brokerState(2).isFenced()).isFalse();
    }

    @Test
    void anotherNodeThatAnswersProvesNothing() {
        addresses.answers.put("ip2", Answer.by("i3"));
        ends(SessionEnd.BY_PEER);
        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void silenceProvesNothing() {
        addresses.answers.put("ip2", Answer.SILENT);
        ends(SessionEnd.BY_PEER);
        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void aRefusalWhereThisProcessNeverAnsweredProvesNothing() {
        addresses.refuse(5);
        Rig.Client wrong = rig.client(5);
        wrong.session.onClosed(SessionEnd.BY_PEER, rig.nowNs);
        rig.pass(1000);
        assertThat(rig.brokerState(5).isFenced()).isFalse();
    }

    @Test
    void anAddressThatIsAnothersNeverWasItsOwn() {
        addresses.names.put("host5", List.of("ip2"));
        Rig.Client sharing = rig.client(5);
        addresses.refuse(2);
        sharing.session.onClosed(SessionEnd.BY_PEER, rig.nowNs);
        rig.pass(1000);
        assertThat(rig.brokerState(5).isFenced()).isFalse();
    }

    @Test
    void everyAddressThatTheNameMeansNowMustRefuse() {
        addresses.refuse(2);
        addresses.names.put("host2", List.of("ip2", "ip7"));
        ends(SessionEnd.BY_PEER);
        assertThat(isFencedSoon()).isFalse();

        addresses.refuse(7);
        assertThat(isFencedSoon()).isTrue();
    }

    @Test
    void theAddressWhereItAnsweredMustRefuseWhateverTheNameMeansNow() {
        addresses.refuse(7);
        addresses.names.put("host2", List.of("ip7"));
        ends(SessionEnd.BY_PEER);
        assertThat(isFencedSoon()).isFalse();

        addresses.refuse(2);
        assertThat(isFencedSoon()).isTrue();
    }

    @Test
    void aNameThatMeansNothingNowProvesNothing() {
        addresses.refuse(2);
        addresses.names.put("host2", List.of());
        ends(SessionEnd.BY_PEER);
        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void anAddressThatRefusedWhileItLivedProvesNothingAnyMore() {
        addresses.refuse(2);
        rig.pass(12_000, () -> beatNowAndThen(client));
        ends(SessionEnd.BY_PEER);
        assertThat(isFencedSoon()).isFalse();
    }

    private void beatNowAndThen(Rig.Client who) {
        if (rig.nowNs / 10_000_000 % 50 == 0) {
            who.beat();
        }
    }

    @Test
    void aSessionThatIsBackOutweighsAllSigns() {
        client.die();
        Rig.Client back = rig.new Client(2);
        back.register();
        rig.pass(200, back::beat);
        assertThat(rig.batches(CauseKind.PROOF_OF_DEATH)).isEmpty();
    }

    @Test
    void afterAChangeOfControllerARefusalAloneIsSuspicion() {
        addresses.refuse(2);
        anotherController();

        assertThat(isFencedSoon()).isFalse();
        rig.pass(2500);
        assertThat(rig.brokerState(2).isFenced()).isTrue();
    }

    @Test
    void afterAChangeOfControllerTheEndOfItsRaftStreamsStandsInForAVotersSession() {
        addresses.refuse(2);
        addresses.voters.add(2);
        addresses.gone.add("i2");
        rig.watchEnds(2, SessionEnd.BY_PEER);
        anotherController();
        rig.pass(50);

        assertThat(rig.brokerState(2).isFenced()).isTrue();
    }

    @Test
    void aFirewallThatResetsEverythingProvesNothing() {
        addresses.refuse(2);
        ends(SessionEnd.RESET);
        rig.watchEnds(2, SessionEnd.RESET);

        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void aFirewallOnTheLastControllerProvesNothingToTheNext() {
        addresses.refuse(2);
        addresses.voters.add(2);
        addresses.gone.add("i2");
        rig.watchEnds(2, SessionEnd.RESET);
        anotherController();

        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void aProcessThatDiesWithUnreadDataIsProvedDeadByTheFinOfItsIdleConnection() {
        addresses.refuse(2);
        ends(SessionEnd.RESET);
        rig.pass(20);
        rig.watchEnds(2, SessionEnd.BY_PEER);
        rig.pass(20);

        assertThat(rig.brokerState(2).isFenced()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFinThatTheProcessHasSurvivedProvesNothing(boolean reopens) {
        rig.watchEnds(2, SessionEnd.BY_PEER);
        if (reopens) {
            rig.watchEnds(2, SessionEnd.RESET);
        } else {
            rig.pass(3000, client::beat);
        }
        addresses.refuse(2);
        ends(SessionEnd.RESET);

        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void aVoterWhoseRaftPortAnswersIsNotGone() {
        addresses.voters.add(2);
        addresses.raftOpen.add(2);
        addresses.raftHeardNs.put(2, rig.nowNs);
        client.die();
        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void aVoterThatIsStillHeardIsNotGone() {
        addresses.voters.add(2);
        client.die();
        rig.pass(500, () -> addresses.raftHeardNs.put(2, rig.nowNs));
        assertThat(rig.brokerState(2).isFenced()).isFalse();

        rig.pass(150);
        assertThat(rig.brokerState(2).isFenced()).as("it fell silent").isTrue();
    }

    @Test
    void ofAVoterThatWasNeverHeardNothingIsKnown() {
        addresses.voters.add(2);
        client.die();
        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void aVoterThatIsSilentOnEveryPortIsGone() {
        addresses.voters.add(2);
        addresses.raftHeardNs.put(2, rig.nowNs);
        client.die();
        rig.pass(50);
        assertThat(rig.brokerState(2).isFenced()).isTrue();
    }

    @Test
    void aFarewellIsBelievedWithoutAProbe() {
        client.session.onMessage(
                SessionUp.newBuilder()
                        .setFarewell(Farewell.newBuilder().setBrokerEpoch(client.epoch))
                        .build(),
                rig.nowNs);
        rig.pass(20);
        assertThat(rig.brokerState(2).isFenced()).isTrue();
        assertThat(addresses.knocked).isZero();
    }

    @Test
    void whoeverIsNotReachableIsToldAfterAMomentAndWhenItIsOver() {
        addresses.refuse(5);
        Rig.Client wrong = rig.client(5);
        assertThat(rig.controller.liveness().unreachableAddresses()).isZero();
        rig.pass(4000, () -> beatNowAndThen(wrong));

        assertThat(rig.controller.liveness().unreachableAddresses()).isOne();
        assertThat(rig.controller.liveness().view(5, rig.nowNs).address()).isEqualTo(AddressState.ADDRESS_REFUSED);
        assertThat(wrong.last().getRenewal().getAddress()).isEqualTo(AddressState.ADDRESS_REFUSED);
        assertThat(rig.controller.liveness().view(2, rig.nowNs).address()).isEqualTo(AddressState.ADDRESS_VERIFIED);

        addresses.listen(5);
        rig.pass(11_000, () -> beatNowAndThen(wrong));
        assertThat(rig.controller.liveness().unreachableAddresses()).isZero();
    }

    /** The kernel of a frozen process accepts connections, and nobody answers on them. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theAddressOfAFrozenBrokerIsNotBlamed(boolean wasVerified) {
        if (!wasVerified) {
            addresses.answers.put("ip5", Answer.by(""));
        }
        Rig.Client frozen = rig.client(5);
        for (int freeze = 0; freeze < 2; freeze++) {
            addresses.answers.put("ip5", Answer.by(""));
            rig.pass(25_000, () -> beatNowAndThen(client));
            assertThat(rig.controller.liveness().view(5, rig.nowNs).hasSession())
                    .isTrue();
            assertThat(rig.controller.liveness().unreachableAddresses()).isZero();

            addresses.listen(5);
            frozen.beat();
            rig.pass(200);
            assertThat(rig.controller.liveness().view(5, rig.nowNs).address()).isEqualTo(AddressState.ADDRESS_VERIFIED);
        }
    }

    @Test
    void aRunningBrokerThatStopsAnsweringAtItsAddressIsReportedAsVerifiedEarlier() {
        addresses.refuse(5);
        Rig.Client wrong = rig.client(5);
        addresses.answers.put("ip2", Answer.SILENT);
        rig.pass(12_000, () -> {
            beatNowAndThen(client);
            beatNowAndThen(wrong);
        });

        assertThat(rig.controller.liveness().unreachableAddresses()).isEqualTo(2);
        assertThat(rig.controller.liveness().view(2, rig.nowNs).wasAddressVerified())
                .isTrue();
        assertThat(rig.controller.liveness().view(5, rig.nowNs).wasAddressVerified())
                .isFalse();
    }

    @Test
    void verifyingCostsLittle() {
        int before = addresses.asked;
        rig.pass(30_000, () -> beatNowAndThen(client));
        assertThat(addresses.asked - before).isBetween(2, 4);
    }

    @ParameterizedTest
    @EnumSource(names = {"CONNECTION_INDIRECT", "CONNECTION_UNVERIFIED"})
    void aSessionThatIsNotProvablyDirectProvesNothing(ConnectionPath path) {
        client.path = path;
        assertThat(paths()).containsEntry(2, path);
        client.die();
        rig.watchEnds(2, SessionEnd.BY_PEER);
        assertThat(isFencedSoon()).isFalse();

        rig.pass(2500);
        assertThat(rig.batches(CauseKind.SESSION_TIMEOUT)).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"CONNECTION_INDIRECT", "CONNECTION_UNVERIFIED"})
    void aWatchThatIsNotProvablyDirectProvesNothingToAnyController(ConnectionPath path) {
        addresses.refuse(2);
        ends(SessionEnd.RESET);
        rig.watch(2, path).closed(SessionEnd.BY_PEER, rig.nowNs);
        assertThat(confirms("i2")).isFalse();
        assertThat(isFencedSoon()).isFalse();

        addresses.voters.add(2);
        addresses.gone.add("i2");
        anotherController();
        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void anAddressBehindAProxyIsReachableButItsRefusalProvesNothing() {
        addresses.answers.put("ip2", Answer.by("i2", ConnectionPath.CONNECTION_INDIRECT));
        rig.pass(12_000, () -> beatNowAndThen(client));
        assertThat(rig.controller.liveness().unreachableAddresses()).isZero();
        assertThat(paths()).containsEntry(2, ConnectionPath.CONNECTION_INDIRECT);

        client.die();
        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void aSuccessorBehindAProxyWaitsForTheLeaseOfThePreviousProcess() {
        client.path = ConnectionPath.CONNECTION_INDIRECT;
        client.die();
        rig.pass(1000, this::successorRegisters);
        assertThat(rig.log.image().broker(2).orElseThrow().incarnation()).isEqualTo("i2");

        rig.pass(2500, this::successorRegisters);
        assertThat(rig.log.image().broker(2).orElseThrow().incarnation()).isEqualTo("next");
    }

    private void successorRegisters() {
        Register.Builder register =
                Register.newBuilder().setClusterId(Rig.CLUSTER).setBroker(Rig.broker(2, "next"));
        register.getBrokerBuilder().setStartNumber(1000);
        rig.new Client(2)
                .session.onMessage(SessionUp.newBuilder().setRegister(register).build(), rig.nowNs);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSecondVoterMustAgree(boolean wasController) {
        addresses.otherVoters.addAll(List.of(2, 3, 4));
        if (wasController) {
            addresses.voters.add(2);
            addresses.gone.add("i2");
            rig.watchEnds(2, SessionEnd.BY_PEER);
            anotherController();
        } else {
            client.die();
        }
        rig.pass(50);
        reply(3, false);
        // The controller itself, the suspect and a node that does not vote.
        List.of(1, 2, 9).forEach(node -> reply(node, true));
        addresses.confirmations.clear();
        assertThat(isFencedSoon()).isFalse();

        reply(3, true);
        rig.pass(20);
        assertThat(rig.batches(CauseKind.PROOF_OF_DEATH))
                .as("voter 4 need not reply")
                .hasSize(1);
    }

    @Test
    void aConfirmationDoesNotApplyToALaterSession() {
        addresses.otherVoters.add(3);
        client.die();
        rig.pass(50);
        addresses.listen(2);
        rig.client(2).session.onClosed(SessionEnd.BY_PEER, rig.nowNs);

        reply(3, true);
        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void aConfirmationDoesNotApplyToALaterTerm() {
        addresses.otherVoters.add(3);
        client.die();
        rig.pass(50);
        anotherController();

        reply(3, true);
        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void aConfirmationDoesNotReplaceACurrentLookup() {
        addresses.otherVoters.add(3);
        addresses.names.put("host2", List.of());
        client.die();
        rig.pass(50);
        reply(3, true);
        assertThat(isFencedSoon()).isFalse();

        addresses.names.remove("host2");
        rig.pass(150);
        reply(3, true);
        rig.pass(20);
        assertThat(rig.batches(CauseKind.PROOF_OF_DEATH)).hasSize(1);
    }

    @Test
    void aFormerControllerThatReturnsBeforeTheConfirmationIsNotFenced() {
        addresses.otherVoters.add(3);
        addresses.voters.add(2);
        addresses.gone.add("i2");
        rig.watchEnds(2, SessionEnd.BY_PEER);
        anotherController();
        rig.pass(50);
        rig.client(2).session.onClosed(SessionEnd.RESET, rig.nowNs);

        reply(3, true);
        assertThat(isFencedSoon()).isFalse();
    }

    @Test
    void withoutAConfirmationTheSessionTimeoutFencesAndEndsTheRequests() {
        addresses.otherVoters.add(3);
        client.die();
        rig.pass(3500);
        assertThat(rig.batches(CauseKind.SESSION_TIMEOUT)).hasSize(1);

        reply(3, true);
        addresses.confirmations.clear();
        rig.pass(500);
        assertThat(addresses.confirmations).isEmpty();
        assertThat(rig.batches(CauseKind.PROOF_OF_DEATH)).isEmpty();
    }

    @Test
    void aVoterConfirmsOnlyARecentFinOfAProcessWithoutAnotherWatch() {
        rig.watchEnds(2, SessionEnd.RESET);
        assertThat(confirms("i2")).isFalse();

        var other = rig.watch(2, ConnectionPath.CONNECTION_DIRECT);
        rig.watchEnds(2, SessionEnd.BY_PEER);
        assertThat(confirms("i2")).isFalse();

        other.closed(SessionEnd.BY_PEER, rig.nowNs);
        assertThat(confirms("i2")).isTrue();
        assertThat(confirms("next")).isFalse();

        rig.pass(3100);
        assertThat(confirms("i2")).isFalse();
    }

    private void reply(int voter, boolean confirmed) {
        ConfirmDeathReply reply = ConfirmDeathReply.newBuilder()
                .setVoterId(voter)
                .setConfirmed(confirmed)
                .build();
        assertThat(addresses.confirmations).isNotEmpty();
        addresses.confirmations.forEach(request -> request.accept(reply));
    }

    private boolean confirms(String incarnation) {
        return rig.controller.watchers().confirmDeath(2, incarnation, rig.nowNs).getConfirmed();
    }

    private Map<Integer, ConnectionPath> paths() {
        Map<Integer, ConnectionPath> paths = new HashMap<>();
        rig.controller.liveness().forEachPath(paths::put);
        return paths;
    }
}
