package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.rpc.v1.RefusalCode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The lease survives a change of controller, and an agent's thread that is busy. */
class AgentKeepsLeaseTest {
    private final AgentRig rig = new AgentRig().leading(1, ME);

    @Test
    void aNewControllerIsCalledAtOnceWhileTheSessionWithTheLastOneHangs() {
        long hanging = rig.stream;

        rig.core.controllerAnnounced("new:1", 2, rig.nowNs);
        rig.tick();

        assertThat(rig.closed).contains(hanging);
        assertThat(rig.connects).last().isEqualTo("new:1");
    }

    @Test
    void aNewControllerIsCalledAtOnceWhileAConnectionAttemptHangs() {
        rig.core.disconnected(rig.stream, "reset", rig.nowNs);
        rig.tick();
        int attempts = rig.connects.size();

        rig.core.controllerAnnounced("new:1", 2, rig.nowNs);
        rig.tick();

        assertThat(rig.connects).hasSize(attempts + 1).last().isEqualTo("new:1");
    }

    @Test
    void aVoterThatWasAskedJustBeforeItBecameTheControllerIsAskedAgain() {
        rig.core.disconnected(rig.stream, "reset", rig.nowNs);
        rig.connect();
        String asked = rig.connects.get(rig.connects.size() - 1);

        rig.core.controllerAnnounced(asked, 2, rig.nowNs);
        rig.refuse(RefusalCode.NOT_CONTROLLER, "not yet", "frozen:1");

        assertThat(rig.connects).endsWith(asked, asked);
    }

    @Test
    void whereControllersAnnounceThemselvesTheOtherVotersAreAskedOnlyAfterAWhile() {
        String controller = rig.core.controller();
        rig.core.controllerAnnounced(controller, 1, rig.nowNs);
        rig.connects.clear();

        for (int attempt = 0; attempt < 2; attempt++) {
            rig.core.disconnected(rig.stream, "connection refused", rig.nowNs);
            rig.tick();
        }
        rig.pass(1_990);
        assertThat(rig.connects).containsExactly(controller);

        rig.pass(360);
        assertThat(rig.connects).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void votersWithoutALeaderAreAskedAtMostOncePerTimeout() {
        rig.core.controllerAnnounced(rig.core.controller(), 1, rig.nowNs);
        rig.connects.clear();

        for (int step = 0; step < 1_000; step++) {
            rig.core.connected(rig.stream, rig.nowNs);
            rig.refuse(RefusalCode.NOT_CONTROLLER, "no leader", "");
            rig.pass(10);
        }

        assertThat(rig.connects).hasSizeBetween(10, 20);
    }

    @Test
    void aSlowConnectionToAnAnnouncedControllerIsNotCancelled() {
        rig.connects.clear();
        rig.core.controllerAnnounced("new:1", 2, rig.nowNs);
        rig.pass(3_900);
        assertThat(rig.connects).containsExactly("new:1");
    }

    @Test
    void anAnnouncedControllerIsRetriedWhenAllBootstrapServersAreGone() {
        rig.settings.voters().name(List.of("new:1"));
        rig.core.controllerAnnounced("new:1", 2, rig.nowNs);
        rig.tick();
        rig.connects.clear();
        rig.pass(20_000);
        assertThat(rig.connects).contains("new:1");
    }

    @Test
    void theCurrentOrAFormerControllerEndsNoSession() {
        rig.core.controllerAnnounced("alias:1", 1, rig.nowNs);
        rig.tick();

        assertThat(rig.closed).isEmpty();
    }

    @Test
    void anotherThreadKeepsTheLeaseWhileTheCoreIsBusy() {
        Ownership ownership = rig.owned();
        for (int i = 0; i < 40; i++) {
            rig.freeze(250);
            rig.core.keepAlive(rig.nowNs);
            rig.core.requestLeaseIfDue(rig.nowNs);
            rig.core.promised(rig.promise().build(), rig.nowNs);
        }

        assertThat(ownership.isValid()).isTrue();
        assertThat(rig.heartbeat().getWantsUnfenced()).isTrue();
        rig.renew();
        assertThat(rig.closed).isEmpty();
        assertThat(rig.calls).isEmpty();
    }

    @Test
    void thatThreadExtendsNothingAfterAQuit() {
        rig.pass(500);
        long untilNs = rig.core.leaseUntilNs();

        rig.core.quit(rig.nowNs);
        rig.core.promised(rig.promise().build(), rig.nowNs);

        assertThat(rig.core.leaseUntilNs()).isEqualTo(untilNs);
    }

    @Test
    void aPausedProcessReadsItsSocketBeforeItGivesUpTheSession() {
        rig.pass(500);
        rig.freeze(2_900);
        rig.tick();
        assertThat(rig.closed).isEmpty();

        rig.pass(250);
        assertThat(rig.closed).hasSize(1);
    }
}
