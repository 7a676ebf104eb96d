package io.muster.controller.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.liveness.SessionEnd;
import io.muster.controller.runtime.ControllerEvents;
import io.muster.controller.runtime.ControllerSettings;
import io.muster.metadata.log.Leadership;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.SessionUp;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionRelaysTest implements RelayTransport.Upstream {
    private final List<SessionUp> forwarded = new ArrayList<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private Consumer<String> endUpstream = reason -> {};
    private boolean closed;
    private final Rig rig = follower(ControllerSettings.DEFAULTS);

    @Override
    public void send(SessionUp message) {
        forwarded.add(message);
    }

    @Override
    public void whenWritable(Runnable action) {
        waiting.add(action);
    }

    @Override
    public void close() {
        closed = true;
    }

    private Rig follower(ControllerSettings settings) {
        Rig voter = new Rig(settings, ControllerEvents.NONE).lead();
        voter.controller.onNotLeading("voter 2 leads");
        voter.controller.onLeaderKnown(new Leadership(2, 2, false));
        voter.controller.findEndpointsBy(id -> Optional.of("voter:" + id));
        voter.controller.relays().enable(1, (endpoint, onMessage, onEnd) -> {
            endUpstream = onEnd;
            return this;
        });
        voter.loop();
        return voter;
    }

    private static Register.Builder request(int broker) {
        return Register.newBuilder()
                .setClusterId(Rig.CLUSTER)
                .setBroker(Rig.broker(broker, "i" + broker))
                .addUnreachable("voter:2");
    }

    private static Rig.Client open(Rig voter, Register.Builder request) {
        Rig.Client client = voter.new Client(request.getBroker().getBrokerId());
        client.session.onMessage(SessionUp.newBuilder().setRegister(request).build(), voter.nowNs);
        return client;
    }

    @Test
    void forwardsWithBackpressureUntilTheBrokerCloses() {
        Rig.Client client = open(rig, request(7));
        Runnable readNext = () -> {};
        client.session.whenReady(readNext);
        assertThat(waiting).containsExactly(readNext);
        assertThat(forwarded)
                .map(SessionUp::getRegister)
                .containsExactly(request(7).setRelayedBy(1).build());
        assertThat(closed).isFalse();

        client.session.onClosed(SessionEnd.RESET, rig.nowNs);
        assertThat(closed).isTrue();
    }

    @Test
    void endsWithTheStreamToTheController() {
        Rig.Client client = open(rig, request(7));
        endUpstream.accept("reset");
        assertThat(client.ended).isTrue();
        assertThat(closed).isTrue();
    }

    @Test
    void endsWithAHintWhenTheControllerChanges() {
        Rig.Client client = open(rig, request(7));
        rig.controller.onLeaderKnown(new Leadership(3, 3, false));
        rig.loop();
        assertThat(client.last().getRefused().getController()).isEqualTo("voter:3");
        assertThat(closed).isTrue();
    }

    @Test
    void refusesAnUntriedControllerASecondHopAndItsOwnBroker() {
        assertThat(List.of(
                        open(rig, request(7).setUnreachable(0, "voter:3")),
                        open(rig, request(7).setRelayedBy(3)),
                        open(rig, request(1))))
                .allMatch(client -> client.last().getRefused().getCode() == RefusalCode.NOT_CONTROLLER);
        assertThat(forwarded).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyADirectSessionProvesADeath(boolean isRelayed) {
        Rig leader = new Rig().lead();
        leader.client(7);
        Rig.Client client = open(leader, isRelayed ? request(7).setRelayedBy(2) : request(7));
        leader.pass(1_000, client::beat);

        client.die();
        leader.pass(500);

        assertThat(leader.brokerState(7).isUnfenced()).isEqualTo(isRelayed);
    }
}
