package io.muster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterKeysTest {
    private static final Settings NODE = Settings.DEFAULTS
            .with(ControllerKeys.MOVES_IN_FLIGHT_MAX, 40)
            .with(ControllerKeys.PARKING_MAX_SHARE, 0.25)
            .with(BrokerKeys.SESSION_TIMEOUT_MS, 9000L);

    @Test
    void theClustersValuesWinOverThoseOfTheNode() {
        Settings inForce = ClusterKeys.over(NODE, Map.of("moves.in.flight.max", "7", "balance.interval.ms", "50"));

        assertThat(inForce.get(ControllerKeys.MOVES_IN_FLIGHT_MAX)).isEqualTo(7);
        assertThat(inForce.get(ControllerKeys.BALANCE_INTERVAL_MS)).isEqualTo(50);
        assertThat(inForce.get(ControllerKeys.PARKING_MAX_SHARE)).isEqualTo(0.25);
        assertThat(inForce.get(BrokerKeys.SESSION_TIMEOUT_MS)).isEqualTo(9000);
    }

    /** Another version may have written it. */
    @Test
    void whatThisVersionDoesNotKnowChangesNothing() {
        Map<String, String> strange = Map.of("moves.per.second", "7", "moves.in.flight.max", "unlimited");
        Settings inForce = ClusterKeys.over(NODE, strange);

        assertThat(inForce.get(ControllerKeys.MOVES_IN_FLIGHT_MAX)).isEqualTo(40);
        strange.forEach((key, value) ->
                assertThat(ClusterKeys.isReadable(key, value)).as(key).isFalse());
    }

    /** A lease that nobody has set follows from the session timeout that is in force, wherever that comes from. */
    @Test
    void theLeaseFollowsTheClustersSessionTimeout() {
        Settings inForce = ClusterKeys.over(NODE, Map.of("broker.session.timeout.ms", "6000"));
        assertThat(inForce.get(BrokerKeys.LEASE_MS)).isEqualTo(4000);
        assertThat(SessionTimeout.ms(inForce)).isEqualTo(6000);
    }

    @Test
    void theControllerWaitsForALongerLeaseOfItsFile() {
        Settings file = Settings.DEFAULTS.with(BrokerKeys.LEASE_MS, 2500L);
        Settings inForce = ClusterKeys.over(file, Map.of("broker.session.timeout.ms", "2000"));
        assertThat(Contradiction.in(inForce)).isNotEmpty();
        assertThat(SessionTimeout.ms(inForce)).isEqualTo(2601);
    }

    @Test
    void equalValuesHaveEqualTexts() {
        assertThat(ClusterKeys.normalize(ControllerKeys.MOVES_IN_FLIGHT_MAX, " 0050 "))
                .isEqualTo("50");
        assertThat(ClusterKeys.normalize(ControllerKeys.PARKING_MAX_SHARE, "1.000"))
                .isEqualTo("1");
        assertThat(ClusterKeys.normalize(ControllerKeys.PARKING_MAX_SHARE, "5e-2"))
                .isEqualTo("0.05");
        assertThatThrownBy(() -> ClusterKeys.normalize(ControllerKeys.MOVES_IN_FLIGHT_MAX, "0"))
                .hasMessage("moves.in.flight.max: 0 is out of range; it must be between 1 and 1000000");
    }

    @Test
    void anyOtherKeyIsRefusedWithTheWayOut() {
        assertThatThrownBy(() -> ClusterKeys.named("move.in.flight.max"))
                .hasMessage("There is no setting 'move.in.flight.max'; did you mean moves.in.flight.max?");
        assertThatThrownBy(() -> ClusterKeys.named("x")).hasMessageContaining("'muster settings list' shows all");
        assertThatThrownBy(() -> ClusterKeys.named("log.dir")).hasMessageContaining("is a per-node setting");
        assertThatThrownBy(() -> ClusterKeys.named("broker.rpc.timeout.ms"))
                .hasMessageContaining("is a per-node setting");
    }
}
