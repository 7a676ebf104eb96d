package io.muster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.error.MusterException;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ContradictionTest {
    private static final Settings LONG_ELECTION =
            Settings.DEFAULTS.with(QuorumKeys.ELECTION_TIMEOUT_MS, 3000L).with(ControllerKeys.FLAP_WAIT_MS, 300_001L);

    @Test
    void theDefaultsAgree() {
        assertThat(Contradiction.in(Settings.DEFAULTS)).isEmpty();
    }

    @Test
    void theKeyThatWasGivenIsToBlame() {
        assertThat(Contradiction.in(Settings.DEFAULTS.with(BrokerKeys.LEASE_MS, 2900L)))
                .extracting(Contradiction::key)
                .containsExactly(BrokerKeys.LEASE_MS);
        assertThat(Contradiction.in(Settings.DEFAULTS.with(BrokerKeys.DRIFT_MARGIN_MS, 1000L)))
                .extracting(Contradiction::key)
                .containsExactly(BrokerKeys.SESSION_TIMEOUT_MS);
        assertThat(Contradiction.in(Settings.DEFAULTS.with(BrokerKeys.RPC_TIMEOUT_MS, 1000L)))
                .extracting(Contradiction::key)
                .containsExactly(BrokerKeys.HEARTBEAT_INTERVAL_MS);
    }

    @Test
    void onlyControllersNeedSettingsOfControllers() {
        assertThat(Contradiction.in(LONG_ELECTION))
                .extracting(Contradiction::key)
                .containsExactly(QuorumKeys.ELECTION_TIMEOUT_MS, ControllerKeys.FLAP_WAIT_MAX_MS);
        assertThat(Contradiction.in(LONG_ELECTION.with(NodeKeys.PROCESS_ROLES, Set.of(Role.BROKER))))
                .isEmpty();
    }

    @Test
    void whatRestsOnAnUnknownValueIsNotJudged() {
        assertThat(Contradiction.in(Settings.DEFAULTS
                        .with(BrokerKeys.HEARTBEAT_INTERVAL_MS, 2000L)
                        .withUnknown(BrokerKeys.SESSION_TIMEOUT_MS)))
                .isEmpty();
    }

    @Test
    void refusingNamesAll() {
        assertThatThrownBy(() -> Contradiction.refuse(LONG_ELECTION))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining("quorum.election.timeout.ms: ")
                .hasMessageContaining("fencing.flap.wait.max.ms: ");
    }
}
