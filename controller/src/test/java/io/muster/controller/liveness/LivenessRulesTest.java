package io.muster.controller.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Note;
import io.muster.controller.Rig;
import io.muster.controller.decide.cluster.LiftHold;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.SetFence;
import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LiftFencingHoldRequest;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Liveness, sessions and the loop together, on fake time. */
class LivenessRulesTest {
    private final Rig rig = new Rig().lead();

    @Test
    void aBrokerThatIsReadyIsUnfencedAndGetsLeases() {
        Rig.Client client = rig.client(2);

        assertThat(rig.brokerState(2).isUnfenced()).isTrue();
        assertThat(client.renewals()).isPositive();
        assertThat(client.heard.get(0).hasRegistered()).isTrue();
    }

    @Test
    void aSessionIsConfirmedOnlyByAnEntryHandedInAfterItsFirstHeartbeat() {
        Rig.Client client = newSession();
        CompletableFuture<Long> before = rig.submit(new Note("before"));
        rig.loop(); // handed in, not committed
        assertThat(before).isNotDone();

        rig.nowNs += 1;
        client.beat();
        rig.quorum.settle();
        rig.loop();
        rig.controller.liveness().tick(rig.nowNs);
        assertThat(client.last().hasRenewal())
                .as("the entry was handed in before the heartbeat came")
                .isFalse();

        rig.quorum.settle(); // the tick has asked for a barrier
        rig.controller.liveness().tick(rig.nowNs);
        assertThat(client.last().hasRenewal()).isTrue();
    }

    private Rig.Client newSession() {
        rig.client(2);
        rig.pass(1000);
        return rig.new Client(2).register();
    }

    @Test
    void anyEntryConfirmsSoThatABusyLogNeedsNoBarrier() {
        Rig.Client client = newSession();
        long barriers = rig.controller.liveness().barriers();
        client.beat();
        rig.nowNs += 1;
        rig.submit(new Note("after"));
        rig.loop();
        rig.quorum.settle();
        rig.controller.liveness().tick(rig.nowNs);
        assertThat(client.last().hasRenewal()).isTrue();
        assertThat(rig.controller.liveness().barriers()).isEqualTo(barriers);
    }

    @Test
    void silenceForASessionTimeoutFences() {
        rig.client(2);
        rig.pass(2600);
        assertThat(rig.brokerState(2).isUnfenced()).isTrue();

        rig.pass(500);
        assertThat(rig.brokerState(2).isFenced()).isTrue();
        assertThat(rig.brokerState(2).reason()).containsIgnoringCase("no heartbeat for 3 s");
    }

    @Test
    void theFailureOfAnEarlierFenceDoesNotCancelALaterOne() {
        Rig.Client client = rig.client(2);
        FencingDecision earlier = decideFence(client, "earlier");
        rig.loopStalled = false;
        client.beat(Heartbeat.newBuilder());
        rig.ask(new FenceBroker(2, client.epoch, earlier.kind(), earlier.reason()));
        beating(1000, client);
        assertThat(rig.brokerState(2).isUnfenced()).isTrue();
        FencingDecision later = decideFence(client, "later");

        rig.controller.liveness().failures().fencingFailed(earlier, rig.nowNs);
        assertThat(brokersToFence()).isEmpty();

        rig.controller.liveness().failures().fencingFailed(later, rig.nowNs);
        assertThat(brokersToFence()).hasSize(1);
    }

    /** Takes the decision in place of the loop, which stays stalled. */
    private FencingDecision decideFence(Rig.Client client, String unhealthyReason) {
        rig.loopStalled = true;
        client.beat(Heartbeat.newBuilder().setUnhealthyReason(unhealthyReason));
        List<FencingDecision> decisions = brokersToFence();
        assertThat(decisions).hasSize(1);
        return decisions.get(0);
    }

    private List<FencingDecision> brokersToFence() {
        return rig.controller
                .liveness()
                .failures()
                .brokersToFence(rig.nowNs, rig.log.image().clockMs());
    }

    @Test
    void aStalledDecisionLoopFencesNobodyAndLetsNoLeaseLapse() {
        Rig.Client client = rig.client(2);
        rig.loopStalled = true;
        for (int i = 0; i < 20; i++) {
            long renewals = client.renewals();
            client.beat();
            rig.pass(500);
            assertThat(client.renewals()).isGreaterThan(renewals);
        }

        rig.loopStalled = false;
        rig.settle();
        assertThat(rig.brokerState(2).isUnfenced()).isTrue();
    }

    @Test
    void aProcessThatWasPausedStartsEveryClockAgain() {
        rig.client(2);
        rig.nowNs += 10_000_000_000L;
        rig.settle();
        assertThat(rig.brokerState(2).isUnfenced()).isTrue();

        rig.pass(2900);
        assertThat(rig.brokerState(2).isUnfenced()).isTrue();
        rig.pass(200);
        assertThat(rig.brokerState(2).isFenced()).isTrue();
    }

    @Test
    void aNewControllerKeepsEveryDeadline() {
        rig.client(2);
        rig.pass(2500);
        rig.quorum.depose(1, "test");
        rig.settle();
        rig.lead();
        assertThat(rig.controller.liveness().liveWithoutDeadline(rig.log.image()))
                .isEmpty();
        assertThat(rig.brokerState(2).isUnfenced()).isTrue();
        rig.pass(3100);
        assertThat(rig.brokerState(2).isFenced()).isTrue();
    }

    @Test
    void aBrokenStreamAloneFencesNobodyBeforeItsTime() {
        Rig.Client client = rig.client(2);
        client.session.onClosed(SessionEnd.BY_PEER, rig.nowNs);
        rig.pass(2500);

        assertThat(rig.brokerState(2).isUnfenced()).isTrue();
    }

    @Test
    void theHoldLiftsByAnOperatorAndFencesOneByHandAtAnyTime() {
        List<Rig.Client> clients = List.of(rig.client(2), rig.client(3), rig.client(4));
        clients.forEach(Rig.Client::beat);
        rig.pass(4000);
        assertThat(rig.controller.liveness().failures().hold().failing()).hasSize(3);
        rig.ask(new SetFence(
                SetBrokerFenceRequest.newBuilder().setId(3).setFenced(true).build()));
        assertThat(rig.brokerState(3).isFenced()).isTrue();
        assertThat(rig.brokerState(2).isUnfenced()).isTrue();

        ChangeReply lifted = rig.ask(new LiftHold(LiftFencingHoldRequest.newBuilder()
                .setDurationMs(60_000)
                .setReason("the switch burned")
                .build()));
        assertThat(lifted.getMessage()).endsWith(": the switch burned");
        rig.pass(300);
        assertThat(clients)
                .allSatisfy(c -> assertThat(rig.brokerState(c.id).isFenced()).isTrue());
        assertThat(rig.controller.liveness().failures().hold().description()).isEmpty();
    }

    @Test
    void theLiftOfAHoldOutlivesItsController() {
        List.of(rig.client(2), rig.client(3), rig.client(4)).forEach(Rig.Client::beat);
        rig.ask(new LiftHold(
                LiftFencingHoldRequest.newBuilder().setDurationMs(60_000).build()));
        rig.quorum.depose(1, "test");
        rig.settle();
        rig.lead();
        rig.pass(3300);
        assertThat(rig.brokerState(2).isFenced()).isTrue();
        assertThat(rig.brokerState(4).isFenced()).isTrue();
    }

    @Test
    void whenEveryApplicationIsUnhealthyTheFaultIsNotTheBrokers() {
        List<Rig.Client> clients = List.of(rig.client(2), rig.client(3), rig.client(4), rig.client(5));
        clients.forEach(
                c -> c.beat(Heartbeat.newBuilder().setWantsUnfenced(true).setUnhealthyReason("the database is gone")));
        rig.pass(300);
        assertThat(clients)
                .allSatisfy(c -> assertThat(rig.brokerState(c.id).isUnfenced()).isTrue());
        assertThat(rig.controller.liveness().failures().hold().description()).contains("4 of 4 brokers");
    }

    @Test
    void aBrokerThatComesAndGoesWaitsLongerAndSaysForHowLong() {
        Rig.Client other = rig.client(3);
        for (int i = 0; i < 4; i++) {
            Rig.Client client = rig.client(2);
            assertThat(rig.brokerState(2).isUnfenced()).isTrue();
            client.die();
            rig.pass(20);
            assertThat(rig.brokerState(2).isFenced()).isTrue();
            rig.addresses.listen(2);
        }
        assertThat(rig.brokerState(2).reason()).contains("it was lost 4 times in a row and backs off for 2 s");
        Rig.Client back = rig.new Client(2).register();
        back.beat();
        beating(1500, back, other);
        assertThat(rig.brokerState(2).isFenced()).isTrue();
        beating(1000, back, other);
        assertThat(rig.brokerState(2).isUnfenced()).isTrue();
    }

    private void beating(long ms, Rig.Client... clients) {
        rig.pass(ms, () -> {
            if (rig.nowNs / 10_000_000 % 50 == 0) {
                List.of(clients).forEach(Rig.Client::beat);
            }
        });
    }

    @Test
    void aFencedBrokerGetsAnEmptyLease() {
        Rig.Client fenced = rig.new Client(3).register();
        fenced.beat(Heartbeat.newBuilder().setWantsUnfenced(false));
        rig.pass(300);

        assertThat(fenced.renewals()).isZero();
        assertThat(fenced.last().getRenewal().getState()).isEqualTo(BrokerState.FENCED);
    }

    @Test
    void aBrokerThatWasFencedGetsNoLeaseBeforeItKnows() {
        Rig.Client client = rig.client(2);
        long knew = rig.log.image().nextOffset();
        rig.pass(3200);
        assertThat(rig.brokerState(2).isFenced()).isTrue();

        // It comes back from a pause with the image that it had, in which it may still lead what others lead now.
        client.applied = knew;
        client.beat();
        rig.pass(300);
        assertThat(rig.brokerState(2).isFenced()).isTrue();
        client.applied = -1;
        client.beat();
        rig.pass(300);
        assertThat(rig.brokerState(2).isUnfenced()).isTrue();
    }

    @Test
    void aBrokerThatHeartbeatsButDoesNotApplyTheLogIsFenced() {
        List<Rig.Client> clients = List.of(rig.client(1), rig.client(2), rig.client(3));
        clients.get(1).applied = rig.log.image().nextOffset();
        rig.ask(new Note("moves the offset"));
        for (int i = 0; i < 24; i++) {
            clients.forEach(Rig.Client::beat);
            rig.pass(500);
        }

        assertThat(rig.brokerState(2).isFenced()).isTrue();
        assertThat(rig.brokerState(2).reason()).containsIgnoringCase("has not applied the log");
    }

    @Test
    void nobodyIsFencedForLagWhileMostStandStill() {
        List<Rig.Client> clients = List.of(rig.client(1), rig.client(2), rig.client(3));
        long reached = rig.log.image().nextOffset();
        clients.forEach(client -> client.applied = reached);
        rig.ask(new Note("moves the offset"));
        for (int i = 0; i < 40; i++) {
            clients.forEach(Rig.Client::beat);
            rig.pass(500);
        }

        assertThat(List.of(1, 2, 3)).allMatch(id -> rig.brokerState(id).isUnfenced());
    }

    @Test
    void anUnhealthyApplicationIsFenced() {
        Rig.Client client = rig.client(2);
        client.beat(Heartbeat.newBuilder().setWantsUnfenced(true).setUnhealthyReason("disk is full"));
        rig.pass(20);

        assertThat(rig.brokerState(2).isFenced()).isTrue();
        assertThat(rig.brokerState(2).reason()).contains("disk is full");
    }

    @Test
    void aBrokerWithNothingToHandOverStopsAtOnce() {
        Rig.Client client = rig.client(2);
        client.beat(Heartbeat.newBuilder().setWantsToStop(true));
        rig.pass(20);
        assertThat(rig.brokerState(2).state()).isEqualTo(BrokerState.STOPPING);
        client.beat(Heartbeat.newBuilder().setWantsToStop(true));
        rig.pass(300);
        assertThat(client.last().getRenewal().getMayStop()).isTrue();

        client.session.onClosed(SessionEnd.GOODBYE, rig.nowNs);
        rig.pass(20);
        assertThat(rig.brokerState(2).isFenced()).isTrue();
    }

    @Test
    void aNewerStreamOfTheSameIncarnationReplacesTheOlder() {
        Rig.Client first = rig.client(2);
        Rig.Client second = rig.new Client(2).register();

        assertThat(second.epoch).isEqualTo(first.epoch);
        assertThat(first.ended).isTrue();
        first.session.onClosed(SessionEnd.GOODBYE, rig.nowNs);
        second.sequence = 50;
        second.beat();
        rig.pass(300);
        assertThat(second.last().getRenewal().getSequence()).isEqualTo(51);
    }

    @Test
    void aDeposedControllerEndsItsSessionsAndSaysSo() {
        Rig.Client client = rig.client(2);
        rig.quorum.depose(1, "test");

        assertThat(client.ended).isTrue();
        assertThat(client.last().getRefused().getCode()).isEqualTo(RefusalCode.NOT_CONTROLLER);
    }

    @Test
    void anotherClusterAndAnotherMachineWithTheSameIdAreRefused() {
        rig.client(2);
        Rig.Client twin = rig.new Client(2);
        twin.session.onMessage(
                io.muster.rpc.v1.SessionUp.newBuilder()
                        .setRegister(io.muster.rpc.v1.Register.newBuilder()
                                .setClusterId(Rig.CLUSTER)
                                .setBroker(Rig.broker(2, "other").toBuilder().setDirectoryId("elsewhere")))
                        .build(),
                rig.nowNs);
        rig.settle();
        assertThat(twin.last().getRefused().getCode()).isEqualTo(RefusalCode.DUPLICATE_NODE);

        Rig.Client stranger = rig.new Client(5);
        stranger.session.onMessage(
                io.muster.rpc.v1.SessionUp.newBuilder()
                        .setRegister(io.muster.rpc.v1.Register.newBuilder()
                                .setClusterId("other")
                                .setBroker(Rig.broker(5, "i")))
                        .build(),
                rig.nowNs);
        assertThat(stranger.last().getRefused().getCode()).isEqualTo(RefusalCode.WRONG_CLUSTER);
    }
}
