package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.agent.core.AgentRig.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.core.port.AgentState;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ReleaseOutcome;
import io.muster.agent.script.LogScript;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Generation;
import io.muster.metadata.record.PeerVersion;
import io.muster.rpc.v1.AddressState;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionRefused;
import io.muster.rpc.v1.SessionUp;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgentSessionTest {
    private final AgentRig rig = new AgentRig();

    @Test
    void goesFromJoiningToActive() {
        rig.active();
        assertThat(rig.states).containsExactly("JOINING->REGISTERING", "REGISTERING->FENCED", "FENCED->ACTIVE");
        Register register = rig.sent.get(0).getRegister();
        assertThat(register.getClusterId()).isEqualTo(LogScript.CLUSTER);
        Registration broker = register.getBroker();
        assertThat(broker.getBrokerId()).isEqualTo(ME);
        assertThat(broker.getIncarnation()).isEqualTo("inc-1");
        assertThat(broker.getDirectoryId()).isEqualTo("dir-1");
        assertThat(broker.getHost()).isEqualTo("host1");
        assertThat(broker.getPort()).isEqualTo(7001);
    }

    @Test
    void asksToBeUnfencedOnlyWhenItsOwnRegistrationHasArrivedByTheFeed() {
        rig.core.start(rig.nowNs);
        rig.connect();
        rig.registered(1);
        assertThat(rig.heartbeat().getWantsUnfenced()).isFalse();
        rig.log.register(ME, "inc-1");
        rig.feedAll();
        rig.pass(10);
        assertThat(rig.heartbeat().getWantsUnfenced()).isTrue();
        assertThat(rig.heartbeat().getAppliedOffset()).isEqualTo(2);
    }

    @Test
    void doesNotAskToBeUnfencedWhileTheApplicationIsNotReady() {
        rig.core.applicationReady(false, rig.nowNs);
        rig.active();
        assertThat(rig.heartbeat().getWantsUnfenced()).isFalse();
        rig.core.applicationReady(true, rig.nowNs);
        rig.pass(10);
        assertThat(rig.heartbeat().getWantsUnfenced()).isTrue();
    }

    @Test
    void heartbeatsEachIntervalWithRisingSequence() {
        rig.active();
        int before = rig.heartbeats().size();
        for (int i = 0; i < 4; i++) {
            rig.pass(500);
            rig.renew();
        }
        List<Long> sequences =
                rig.heartbeats().stream().map(Heartbeat::getSequence).toList();
        assertThat(sequences).hasSize(before + 4).doesNotHaveDuplicates().isSorted();
    }

    @Test
    void takesOverTheTimingsOfEachRenewal() {
        rig.active();
        rig.pass(500);
        rig.answer(rig.renewal(rig.heartbeat().getSequence())
                .setHeartbeatIntervalMs(100)
                .setReleaseTimeoutMs(70));
        rig.grant(rig.promise().setLeaseMs(900));
        assertThat(rig.core.leaseNs()).isEqualTo(900 * MS);
        assertThat(rig.core.releaseTime()).hasMillis(70);
        int before = rig.heartbeats().size();
        for (int i = 0; i < 5; i++) {
            rig.pass(100);
            rig.renew();
        }
        assertThat(rig.heartbeats()).hasSizeBetween(before + 4, before + 6);
    }

    @Test
    void saysAtOnceThatItIsUnhealthy() {
        rig.active();
        int before = rig.heartbeats().size();
        rig.core.health("disk is on fire", rig.nowNs);
        rig.pass(10);
        assertThat(rig.heartbeats()).hasSize(before + 1);
        assertThat(rig.heartbeat().getUnhealthyReason()).isEqualTo("disk is on fire");
    }

    @Test
    void followsARefusalToTheController() {
        rig.core.start(rig.nowNs);
        rig.connect();
        rig.refuse(RefusalCode.NOT_CONTROLLER, "", "z:9");
        assertThat(rig.connects).hasSize(2).last().isEqualTo("z:9");
    }

    @Test
    void waitsForTheFirstControllersAnnouncementInsteadOfPollingTheVoters() {
        rig.core.start(rig.nowNs);
        rig.connect();
        rig.refuse(RefusalCode.NOT_CONTROLLER, "no leader", "");
        rig.pass(900);
        assertThat(rig.connects).hasSize(1);

        rig.core.controllerAnnounced("c:1", 1, rig.nowNs);
        rig.tick();
        assertThat(rig.connects).hasSize(2).last().isEqualTo("c:1");
    }

    @Test
    void keepsSearchingIfNoAnnouncementArrives() {
        rig.core.start(rig.nowNs);
        rig.connect();
        rig.refuse(RefusalCode.NOT_CONTROLLER, "no leader", "");
        rig.pass(2_000);
        assertThat(rig.connects).hasSizeGreaterThan(1).doesNotHaveDuplicates();
    }

    @Test
    void registersAsSoonAsItsPreviousProcessIsFenced() {
        postponedByThePreviousProcess();
        rig.apply(rig.log.register(2, "other"));
        assertThat(rig.connects).containsExactly("c:1");

        rig.apply(rig.log.setState(ME, BrokerState.FENCED));
        assertThat(rig.connects).containsExactly("c:1", "c:1");
    }

    @Test
    void aPostponedRegistrationDoesNotWaitForAnotherAnnouncement() {
        postponedByThePreviousProcess();
        rig.pass(500);
        assertThat(rig.connects).hasSize(2);
    }

    private void postponedByThePreviousProcess() {
        rig.log.register(ME, "previous");
        rig.log.setState(ME, BrokerState.UNFENCED);
        rig.core.start(rig.nowNs);
        rig.core.controllerAnnounced("c:1", 1, rig.nowNs);
        rig.feedAll();
        rig.connect();
        rig.refuse(RefusalCode.OVERLOADED, "The last process may still own partitions.", "");
    }

    @Test
    void triesEveryBootstrapServerBeforeItPauses() {
        rig.core.start(rig.nowNs);
        rig.tick();
        for (int i = 0; i < 3; i++) {
            rig.core.disconnected(rig.stream, "refused", rig.nowNs);
            rig.tick();
        }
        assertThat(rig.connects).containsExactlyInAnyOrder("a:1", "b:1", "c:1");
        rig.pass(60);
        assertThat(rig.connects).hasSize(4);
    }

    @Test
    void votersThatAllNameADeadControllerAreNotAskedInATightLoop() {
        rig.core.start(rig.nowNs);
        rig.tick();
        for (int attempts = 0; rig.connects.size() > attempts; ) {
            attempts = rig.connects.size();
            assertThat(attempts).isLessThan(10);
            if (rig.connects.get(attempts - 1).equals("dead:1")) {
                rig.core.disconnected(rig.stream, "refused", rig.nowNs);
                rig.tick();
            } else {
                rig.core.connected(rig.stream, rig.nowNs);
                rig.refuse(RefusalCode.NOT_CONTROLLER, "", "dead:1");
            }
        }
        assertThat(rig.core.nextTickNs()).isGreaterThan(rig.nowNs);
    }

    @Test
    void attemptThatHangsIsGivenUpAfterTheRpcTimeout() {
        rig.core.start(rig.nowNs);
        rig.tick();
        rig.pass(499);
        assertThat(rig.closed).isEmpty();
        rig.pass(102);
        assertThat(rig.connects).hasSize(2);
        assertThat(rig.closed).containsExactly(1L);
    }

    @Test
    void controllerThatLeavesHeartbeatsUnansweredIsGivenUp() {
        rig.active();
        for (int i = 0; i < 6; i++) {
            rig.pass(500);
            rig.grant(rig.promise());
        }
        assertThat(rig.closed).isNotEmpty();
        assertThat(rig.connects.size()).isGreaterThan(1);
        assertThat(rig.core.state()).isEqualTo(AgentState.ACTIVE);
    }

    @Test
    void keepsItsWorkThroughAChangeOfController() {
        rig.leading(1, ME);
        rig.core.disconnected(rig.stream, "controller died", rig.nowNs);
        rig.tick();
        rig.core.connected(rig.stream, rig.nowNs);
        rig.registered(rig.core.brokerEpoch());
        rig.pass(10);
        rig.renew();
        assertThat(rig.owned().isValid()).isTrue();
        assertThat(rig.calls).isEmpty();
        assertThat(rig.lapsed).isZero();
    }

    @Test
    void newBrokerEpochEndsAllOwnershipsAndStartsAnew() {
        rig.leading(1, ME, 2);
        var old = rig.owned();
        rig.core.disconnected(rig.stream, "controller died", rig.nowNs);
        rig.tick();
        rig.core.connected(rig.stream, rig.nowNs);
        var reborn = rig.log.change("orders", edit -> edit.leader(2), reregistered());
        rig.registered(reborn.offset());
        assertThat(old.isValid()).isFalse();
        assertThat(rig.callKinds()).containsExactly(CallbackKind.RELEASE);
        assertThat(rig.call(Callback.Release.class).timeLeft()).isZero();
        assertThat(rig.core.state()).isEqualTo(AgentState.FENCED);
    }

    @Test
    void takeOverByAnotherProcessEndsAllOwnerships() {
        rig.leading(1, ME, 2);
        var old = rig.owned();
        rig.apply(rig.log.change("orders", edit -> edit.ready(ME, false).leader(2), other()));
        assertThat(old.isValid()).isFalse();
        assertThat(rig.core.state()).isEqualTo(AgentState.FENCED);
    }

    @Test
    void foreignClusterEndsTheAgentWithTheReason() {
        rig.core.start(rig.nowNs);
        rig.connect();
        rig.refuse(RefusalCode.WRONG_CLUSTER, "this is cluster x", "");
        for (int follower = 0; follower < 2; follower++) {
            assertThat(rig.core.state()).isEqualTo(AgentState.JOINING);
            rig.refuseNext(RefusalCode.NOT_CONTROLLER, "a follower", rig.connects.get(0));
        }
        assertThat(rig.core.state()).isEqualTo(AgentState.FAILED);
        MusterException failure = rig.core.failure();
        assertThat(failure).isNotNull().hasMessage("this is cluster x");
        assertThat(rig.core.nextTickNs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aForeignServerDoesNotEndTheAgentWhileOthersAreSilentOrLeaderless() {
        rig.core.start(rig.nowNs);
        rig.refuseNext(RefusalCode.WRONG_CLUSTER, "this is cluster x", "");
        rig.refuseNext(RefusalCode.NOT_CONTROLLER, "no leader", "");
        rig.pass(60_000);
        assertThat(rig.core.state()).isEqualTo(AgentState.JOINING);
        assertThat(rig.core.because()).isEqualTo("this is cluster x");
    }

    private void refuseVersion(int protocol) {
        rig.core.start(rig.nowNs);
        rig.pass(500);
        rig.connect();
        rig.down(SessionDown.newBuilder()
                .setRefused(SessionRefused.newBuilder()
                        .setCode(RefusalCode.UNSUPPORTED_VERSION)
                        .setMessage("The cluster writes 7.")
                        .setProtocol(protocol))
                .build());
    }

    @Test
    void aBrokerEndsIfAControllerOfItsOwnProtocolRefusesItsVersion() {
        refuseVersion(PeerVersion.PROTOCOL);

        assertThat(rig.core.state()).isEqualTo(AgentState.FAILED);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, PeerVersion.PROTOCOL - 1})
    void aBrokerWaitsForAnOlderControllerAndNamesTheUpgradeSteps(int protocol) {
        refuseVersion(protocol);

        assertThat(rig.core.state()).isEqualTo(AgentState.JOINING);
        assertThat(rig.core.because()).contains("The cluster writes 7.", "muster features finalize", "stop all nodes");
    }

    @Test
    void aRegistrationThatStaysInvalidEndsTheBrokerWithTheReason() {
        rig.core.start(rig.nowNs);
        for (int i = 0; i < 100 && rig.core.failure() == null; i++) {
            rig.pass(500);
            rig.core.connected(rig.stream, rig.nowNs);
            rig.refuse(RefusalCode.BAD_REQUEST, "it is refused", "");
        }

        assertThat(rig.core.failure()).hasMessage("it is refused");
    }

    @Test
    void duplicateNodeIsTriedAgainForAWhileAndThenGivenUp() {
        rig.core.start(rig.nowNs);
        for (int i = 0; i < 100 && rig.core.state() != AgentState.FAILED; i++) {
            rig.pass(500);
            rig.core.connected(rig.stream, rig.nowNs);
            rig.refuse(RefusalCode.DUPLICATE_NODE, "node 1 is alive", "");
        }
        assertThat(rig.nowNs).isGreaterThan(10_000 * MS);
        MusterException failure = rig.core.failure();
        assertThat(failure).isNotNull();
        assertThat(failure.code()).isEqualTo(ErrorCode.ALREADY_EXISTS);
    }

    @Test
    void gracefulStopHandsOverFirst() {
        rig.leading(1, ME, 2);
        rig.core.stop(rig.nowNs);
        rig.pass(10);
        assertThat(rig.heartbeat().getWantsToStop()).isTrue();
        assertThat(rig.heartbeat().getWantsUnfenced()).isFalse();
        assertThat(rig.core.state()).isEqualTo(AgentState.STOPPING);
        assertThat(rig.owned().isValid()).isTrue();
        rig.apply(rig.log.change(
                "orders", edit -> edit.leader(-1).releasing(ME).target(2), rig.log.state(ME, BrokerState.STOPPING)));
        rig.returnAll();
        rig.pass(10);
        assertThat(rig.heartbeat().getReleasedList()).hasSize(1);
        rig.apply(rig.log.change("orders", edit -> edit.releasing(-1).target(-1).leader(2)));
        rig.renew(rig.renewal(rig.heartbeat().getSequence()).setMayStop(true));
        assertThat(rig.core.state()).isEqualTo(AgentState.STOPPED);
        assertThat(rig.closed).contains(rig.stream);
    }

    @Test
    void stoppingBrokerLeavesAsSoonAsItsOwnImageShowsThatNothingIsLeft() {
        rig.leading(1, ME, 2);
        rig.core.stop(rig.nowNs);
        rig.apply(rig.log.change(
                "orders", edit -> edit.leader(-1).releasing(ME).target(2), rig.log.state(ME, BrokerState.STOPPING)));
        rig.returnAll();
        assertThat(rig.core.state()).as("nobody has heard of it yet").isEqualTo(AgentState.STOPPING);
        rig.apply(rig.log.change("orders", edit -> edit.releasing(-1).target(-1).leader(2)));
        assertThat(rig.core.state()).isEqualTo(AgentState.STOPPED);
        assertThat(rig.closed).contains(rig.stream);
    }

    @Test
    void leavingClosesGuardsAtOnceAndWaitsForReleases() {
        rig.leading(2, ME);
        var owned = rig.core.ownerships();
        rig.core.leave(rig.nowNs);
        assertThat(owned).noneMatch(o -> o.isValid());
        assertThat(rig.core.state()).isEqualTo(AgentState.RELEASING);
        rig.returnAll();
        commitFarewell();
        assertThat(rig.core.state()).isEqualTo(AgentState.STOPPED);
        assertThat(rig.outcomes).containsExactly(ReleaseOutcome.LEFT, ReleaseOutcome.LEFT);
    }

    @Test
    void itsLastWordIsThatItOwnsNothingAndItComesAfterTheLastRelease() {
        rig.leading(2, ME);
        rig.core.leave(rig.nowNs);
        assertThat(rig.sent).noneMatch(SessionUp::hasFarewell);
        rig.returnAll();

        SessionUp last = rig.sent.get(rig.sent.size() - 1);
        assertThat(last.hasFarewell()).isTrue();
        assertThat(last.getFarewell().getBrokerEpoch()).isEqualTo(rig.core.brokerEpoch());

        commitFarewell();
        assertThat(rig.sent).filteredOn(SessionUp::hasFarewell).hasSize(1);
        assertThat(rig.closed).contains(rig.stream);
    }

    private void commitFarewell() {
        rig.apply(rig.log.change("orders", edit -> edit.leader(-1), rig.log.state(ME, BrokerState.FENCED)));
    }

    @Test
    void aFarewellThatIsLostWithItsControllerIsRepeatedToTheNextOne() {
        rig.leading(2, ME);
        rig.core.leave(rig.nowNs);
        rig.returnAll();
        assertThat(rig.core.isOver(rig.nowNs)).isFalse();

        rig.core.disconnected(rig.stream, "the controller has died", rig.nowNs);
        rig.pass(300);
        rig.core.connected(rig.stream, rig.nowNs);
        rig.sent.clear();
        rig.registered(rig.core.brokerEpoch());
        assertThat(rig.sent)
                .as("without the heartbeat, the controller would count the stop as a crash")
                .satisfiesExactly(
                        first -> assertThat(first.getHeartbeat().getWantsToStop())
                                .isTrue(),
                        second -> assertThat(second.hasFarewell()).isTrue());

        commitFarewell();
        assertThat(rig.core.isOver(rig.nowNs)).isTrue();
    }

    @Test
    void aBrokerThatQuitsDoesNotWaitForTheCommitOfItsFarewell() {
        rig.leading(2, ME);
        rig.core.quit(rig.nowNs);
        rig.returnAll();
        assertThat(rig.core.isOver(rig.nowNs)).isTrue();
        assertThat(rig.sent).last().matches(SessionUp::hasFarewell);
    }

    @Test
    void whatTheControllerFindsAtItsAddressIsKept() {
        rig.active();
        assertThat(rig.core.addressProblem()).isEmpty();
        rig.pass(500);
        rig.renew(rig.renewal(rig.heartbeat().getSequence()).setAddress(AddressState.ADDRESS_REFUSED));
        assertThat(rig.core.addressProblem())
                .contains("broker 1")
                .contains("host1:7001")
                .contains("refused", "Correct its advertised.listener");
        rig.pass(500);
        rig.renew(rig.renewal(rig.heartbeat().getSequence()).setAddress(AddressState.ADDRESS_VERIFIED));
        assertThat(rig.core.addressProblem()).isEmpty();
        rig.pass(500);
        rig.renew(rig.renewal(rig.heartbeat().getSequence()).setAddress(AddressState.ADDRESS_OF_ANOTHER));
        assertThat(rig.core.addressProblem())
                .contains("has answered there earlier")
                .doesNotContain("advertised.listener");
    }

    @Test
    void feedThatStandsStillBehindTheControllerIsReopened() {
        rig.active();
        rig.log.setState(ME, BrokerState.UNFENCED);
        rig.pass(500);
        rig.renew();
        for (int i = 0; i < 5; i++) {
            rig.pass(500);
            rig.renew();
        }
        assertThat(rig.reopened).hasSize(1);
    }

    private Record reregistered() {
        return Record.newBuilder()
                .setBroker(rig.log.image().broker(ME).orElseThrow().toRecord())
                .build();
    }

    private Record other() {
        return reregistered().toBuilder()
                .setBroker(rig.log.image().broker(ME).orElseThrow().toRecord().toBuilder()
                        .setIncarnation("inc-2"))
                .build();
    }

    @Test
    void aControllerOfAnOldGenerationIsNotObeyed() {
        AgentRig rig = new AgentRig().active();
        long recovered = Generation.firstOffset(3) + 1;
        rig.pass(500);
        rig.renew(rig.renewal(rig.heartbeat().getSequence()).setCommittedOffset(recovered));
        assertThat(rig.generations).containsExactly(3L);

        rig.pass(500);
        rig.renew(rig.renewal(rig.heartbeat().getSequence()).setCommittedOffset(40));
        assertThat(rig.core.controller()).as("the session ends").isEmpty();
        rig.pass(300);
        rig.core.connected(rig.stream, rig.nowNs);
        assertThat(rig.sent.get(rig.sent.size() - 1).getRegister().getGeneration())
                .isEqualTo(3);
        rig.refuse(RefusalCode.OLD_GENERATION, "The quorum was recovered.", "");
        assertThat(rig.core.state().isFinal()).isFalse();
        rig.pass(2_000);
        assertThat(rig.core.state()).isEqualTo(AgentState.LAPSED);
        assertThat(rig.generations).containsExactly(3L);
    }

    @Test
    void aLeavingBrokerThatIsBetweenTwoSessionsStaysForItsFarewell() {
        rig.leading(2, ME);
        rig.core.leave(rig.nowNs);
        rig.core.disconnected(rig.stream, "the controller has changed", rig.nowNs);
        rig.returnAll();
        assertThat(rig.core.state()).isEqualTo(AgentState.RELEASING);

        rig.pass(300);
        rig.core.connected(rig.stream, rig.nowNs);
        rig.registered(rig.core.brokerEpoch());
        assertThat(rig.sent).last().matches(SessionUp::hasFarewell);
    }

    @Test
    void itWaitsForThatSessionOnlyWhileItHasALease() {
        rig.leading(2, ME);
        rig.core.leave(rig.nowNs);
        rig.core.disconnected(rig.stream, "the quorum is gone", rig.nowNs);
        rig.returnAll();
        rig.pass(rig.core.leaseNs() / 1_000_000);
        assertThat(rig.core.state()).isEqualTo(AgentState.STOPPED);
    }
}
