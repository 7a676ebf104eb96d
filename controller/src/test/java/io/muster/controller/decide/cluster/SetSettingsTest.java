package io.muster.controller.decide.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.config.BrokerKeys;
import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.log.v1.SettingRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SetSettingsTest {
    private final Decider decider = Decider.cluster(3);
    private Settings node = Settings.DEFAULTS;

    /** Each change is {@code KEY=VALUE}, or {@code KEY} to take the value back. */
    private String change(String... changes) {
        SetSettingsRequest.Builder request = SetSettingsRequest.newBuilder().setReason("night.");
        for (String change : changes) {
            String[] parts = change.split("=", 2);
            SettingChange.Builder one = SettingChange.newBuilder().setKey(parts[0]);
            request.addChanges(parts.length == 1 ? one : one.setValue(parts[1]));
        }
        return decider.run(new SetSettings(request.build(), node)).getMessage();
    }

    private Map<String, String> values() {
        return decider.image().settings().values();
    }

    private void refused(String sentence, String... changes) {
        MetadataImage before = decider.image();
        assertThatThrownBy(() -> change(changes)).hasMessageContaining(sentence);
        assertThat(decider.image()).as("nothing is changed").isSameAs(before);
    }

    @Test
    void aValueIsSetAndTakenBack() {
        node = Settings.DEFAULTS.with(ControllerKeys.MOVES_IN_FLIGHT_MAX, 70);
        assertThat(change("moves.in.flight.max=50")).isEqualTo("moves.in.flight.max is 50 (was 70): night");
        assertThat(values()).isEqualTo(Map.of("moves.in.flight.max", "50"));
        assertThat(change("moves.in.flight.max=050")).startsWith("Nothing to change");
        assertThat(change("moves.in.flight.max"))
                .isEqualTo("moves.in.flight.max is no longer set for the cluster; the controller's own value is 70"
                        + " (was 50): night");
        assertThat(values()).isEmpty();
        assertThat(change("moves.in.flight.max")).startsWith("Nothing to change");
    }

    @Test
    void theyAreCheckedTogether() {
        refused(
                "the maximum backoff of 300000 ms is shorter than the initial backoff of 400000 ms",
                "fencing.flap.wait.ms=400000");
        change("fencing.flap.wait.ms=400000", "fencing.flap.wait.max.ms=500000");
        refused("raise fencing.flap.wait.max.ms", "fencing.flap.wait.max.ms");
        change("fencing.flap.wait.max.ms", "fencing.flap.wait.ms");
        assertThat(values()).isEmpty();
    }

    /** The next controller's file may contradict what the log says; that must not block everything else. */
    @Test
    void anOldContradictionStopsNoOtherChange() {
        change("fencing.flap.wait.ms=9000");
        node = Settings.DEFAULTS.with(ControllerKeys.FLAP_WAIT_MAX_MS, 8000L);
        change("moves.in.flight.max=50");
        assertThat(values()).hasSize(2);
    }

    @Test
    void allOrNone() {
        refused("parking.owners: 1 is out of range", "moves.in.flight.max=50", "parking.owners=1");
        refused("named twice", "moves.in.flight.max=50", "moves.in.flight.max=60");
        refused("names no setting");
        refused("did you mean parking.owners?", "parking.owner=3");
        refused("did you mean parking.owners?", "parking.owner");
        refused("broker.rpc.timeout.ms is a per-node setting", "broker.rpc.timeout.ms=100");
    }

    @Test
    void aLeaseThatDoesNotEndBeforeTheSessionIsRefused() {
        refused("two brokers could own one partition; lower broker.lease.ms below 2900", "broker.lease.ms=2900");
        change("broker.lease.ms=2900", "broker.session.timeout.ms=5000");
        refused("must total less than the session timeout of 3000 ms", "broker.session.timeout.ms");
        refused("the lease would expire after one lost heartbeat", "broker.heartbeat.interval.ms=1200");
    }

    /** By what this node is configured with: another one may need longer answers. */
    @Test
    void theyAreCheckedWithWhatOnlyTheFileSays() {
        change("broker.session.timeout.ms=2500");
        change("broker.session.timeout.ms");
        node = Settings.DEFAULTS.with(BrokerKeys.RPC_TIMEOUT_MS, 900L);
        refused("an RPC timeout of 900 ms (broker.rpc.timeout.ms)", "broker.session.timeout.ms=2500");
    }

    @Test
    void aLongerSessionTimeoutIsNotedInTheSameBatch() {
        change("broker.session.timeout.ms=6000");
        assertThat(decider.image().longestSessionTimeoutMs()).isEqualTo(6000);
        change("broker.session.timeout.ms=4000");
        assertThat(decider.image().longestSessionTimeoutMs())
                .as("leases of the longer one may run")
                .isEqualTo(6000);
    }

    private record OfANewerVersion(String key, String value) implements Command<Boolean> {
        @Override
        public String name() {
            return "set";
        }

        @Override
        public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
            Record record = Record.newBuilder()
                    .setSetting(SettingRecord.newBuilder().setKey(key).setValue(value))
                    .build();
            return new Decision<>(
                    Decision.cause(CauseKind.OPERATOR, Decision.CONTROLLER, "Set"), List.of(record), offset -> true);
        }
    }

    @Test
    void whatANewerVersionSetCanBeTakenBack() {
        decider.run(new OfANewerVersion("moves.per.second", "9"));
        assertThat(change("moves.per.second")).startsWith("moves.per.second is no longer set for the cluster");
        assertThat(values()).isEmpty();
    }
}
