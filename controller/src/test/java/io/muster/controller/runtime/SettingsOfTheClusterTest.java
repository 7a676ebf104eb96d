package io.muster.controller.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.Rig;
import io.muster.controller.decide.cluster.SetSettings;
import io.muster.metadata.log.memory.InMemoryQuorum;
import io.muster.metadata.log.memory.QuorumDriver;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What operators set in the log is in force on the controller at once, and on the next one. */
class SettingsOfTheClusterTest {
    private static final Settings OF_SECOND = Settings.DEFAULTS.with(ControllerKeys.MOVES_IN_FLIGHT_MAX, 9);

    private final InMemoryQuorum quorum = new InMemoryQuorum(new TreeSet<>(List.of(1, 2, 3)), QuorumDriver.MANUAL);
    private final Rig first = new Rig(ControllerSettings.DEFAULTS, ControllerEvents.NONE, quorum, 1);
    private final Rig second = new Rig(ControllerSettings.of(OF_SECOND), ControllerEvents.NONE, quorum, 2);

    private void leads(int voter, Rig rig) {
        quorum.lead(voter);
        Rig follower = rig == first ? second : first;
        rig.controller.collectReportsFrom(onReport -> {
            follower.nowNs = Math.max(follower.nowNs, rig.nowNs);
            onReport.accept(follower.controller.promises().report());
        });
        rig.settle();
    }

    private static void set(Rig rig, String key, String value) {
        SettingChange.Builder change = SettingChange.newBuilder().setKey(key);
        rig.ask(new SetSettings(
                SetSettingsRequest.newBuilder()
                        .addChanges(value.isEmpty() ? change : change.setValue(value))
                        .build(),
                rig.controller.settings().node()));
    }

    @Test
    void theNextControllerGoesByTheLogAndNotByItsFile() {
        leads(1, first);
        set(first, "moves.in.flight.max", "50");
        assertThat(first.controller.settings().duties().limits().movesInFlightMax())
                .isEqualTo(50);

        leads(2, second);
        assertThat(second.controller.settings().duties().limits().movesInFlightMax())
                .isEqualTo(50);
        set(second, "moves.in.flight.max", "");
        assertThat(second.controller.settings().duties().limits().movesInFlightMax())
                .isEqualTo(9);
    }

    /** Three of four fall silent: more than half of them, so there is a hold until the operator allows more. */
    @Test
    void fencingGoesByTheNewLimitsAtOnce() {
        leads(1, first);
        Rig.Client living = first.client(5);
        List<Rig.Client> dying = List.of(first.client(6), first.client(7), first.client(8));
        first.pass(100, () -> dying.forEach(Rig.Client::beat));
        first.pass(5000, living::beat);
        assertThat(first.controller.liveness().failures().hold().description()).contains("3 of 4 brokers");

        set(first, "fencing.max.lost.share", "1");
        first.pass(100, living::beat);
        assertThat(first.controller.liveness().failures().hold().description()).isEmpty();
        assertThat(first.brokerState(6).isFenced()).isTrue();
        assertThat(first.brokerState(5).isUnfenced()).isTrue();
    }

    @Test
    void aBrokerThatIsLostWaitsAsLongAsTheClusterSays() {
        leads(1, first);
        Rig.Client living = first.client(5);
        first.client(6);
        set(first, "fencing.flap.free.losses", "0");
        set(first, "fencing.flap.wait.ms", "70000");
        first.pass(4000, living::beat);
        assertThat(first.brokerState(6).isFenced()).isTrue();
        assertThat(first.brokerState(6).losses().waitUntilMs()
                        - first.brokerState(6).losses().lastMs())
                .isEqualTo(70_000);
    }
}
