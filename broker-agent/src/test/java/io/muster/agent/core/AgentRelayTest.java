package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registered;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionUp;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A broker whose link to the controller drops all packets. */
class AgentRelayTest {
    private final AgentRig rig = new AgentRig().active();
    private final String controller = rig.core.controller();
    private String follower = "";
    private long relayed;

    @BeforeEach
    void reachAFollower() {
        rig.core.controllerAnnounced(controller, 1, rig.nowNs);
        rig.pass(500);
        rig.answer(rig.renewal(rig.heartbeat().getSequence()));
        rig.pass(2_400);
        assertThat(rig.closed)
                .as("a slow session is kept, because no lease depends on it")
                .isEmpty();
        for (int step = 0; step < 100 && lastConnect().equals(controller); step++) {
            rig.pass(10);
        }
        follower = lastConnect();
        relayed = rig.stream;
        assertThat(follower).isNotEqualTo(controller);
        rig.connect();
    }

    @Test
    void usesTheFollowerForTheSessionAndTheFeed() {
        assertThat(lastRegister().getUnreachableList()).containsExactly(controller);
        acceptRelay();
        assertThat(rig.core.controller()).isEqualTo(controller);
        assertThat(rig.feedSwitches).containsExactly(follower);
    }

    @Test
    void keepsTheRelayUntilADirectConnectionSucceeds() {
        acceptRelay();
        rig.connects.clear();
        passRelayed(60_000);
        assertThat(rig.connects).containsOnly(controller).hasSizeBetween(7, 14);
        assertThat(rig.closed).doesNotContain(relayed).contains(rig.stream - 1);

        rig.connect();

        assertThat(rig.closed).contains(relayed).doesNotContain(rig.stream);
        assertThat(lastRegister().getUnreachableList()).isEmpty();
        rig.registered(rig.core.brokerEpoch());
        rig.connects.clear();
        rig.passWithLease(20_000);
        assertThat(rig.connects).isEmpty();
    }

    @Test
    void returnsToTheRelayIfOnlyTheHandshakeSucceeds() {
        acceptRelay();
        passRelayed(2_000);
        rig.connect();
        rig.pass(2_400);
        rig.connect();
        assertThat(lastConnect()).isEqualTo(follower);
        assertThat(lastRegister().getUnreachableList()).containsExactly(controller);
    }

    @Test
    void anAnnouncementInterruptsARelayToADeadController() {
        rig.core.controllerAnnounced("new:1", 2, rig.nowNs);
        rig.tick();
        assertThat(lastConnect()).isEqualTo("new:1");
    }

    @Test
    void theEndOfTheRelayCancelsTheProbe() {
        acceptRelay();
        passRelayed(2_000);
        long probe = rig.stream;
        rig.stream = relayed;
        rig.refuse(RefusalCode.NOT_CONTROLLER, "changed", "new:1");
        assertThat(rig.closed).contains(probe, relayed);
        assertThat(lastConnect()).isEqualTo("new:1");
    }

    private void acceptRelay() {
        rig.down(SessionDown.newBuilder()
                .setRegistered(Registered.newBuilder()
                        .setBrokerEpoch(rig.core.brokerEpoch())
                        .setControllerEpoch(1)
                        .setRelayedTo(controller))
                .build());
    }

    private void passRelayed(long ms) {
        for (long left = ms; left > 0; left -= 100) {
            rig.pass(100);
            var renewal = rig.renewal(rig.heartbeat().getSequence());
            rig.core.received(
                    relayed, SessionDown.newBuilder().setRenewal(renewal).build(), rig.nowNs);
        }
    }

    private String lastConnect() {
        return rig.connects.get(rig.connects.size() - 1);
    }

    private Register lastRegister() {
        return rig.sent.stream()
                .filter(SessionUp::hasRegister)
                .reduce((a, b) -> b)
                .orElseThrow()
                .getRegister();
    }
}
