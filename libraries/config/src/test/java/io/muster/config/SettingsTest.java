package io.muster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.net.HostPort;
import java.util.List;
import org.junit.jupiter.api.Test;

class SettingsTest {
    @Test
    void aKeyThatIsNotGivenHasItsDefault() {
        assertThat(Settings.DEFAULTS.get(BrokerKeys.SESSION_TIMEOUT_MS)).isEqualTo(3000);
        assertThat(Settings.DEFAULTS.find(BrokerKeys.RACK)).isEmpty();
        assertThatThrownBy(() -> Settings.DEFAULTS.get(NodeKeys.NODE_ID)).hasMessageContaining("node.id has no value");
    }

    @Test
    void theLeaseFollowsTheSessionUnlessItIsGiven() {
        Settings settings = Settings.DEFAULTS.with(BrokerKeys.SESSION_TIMEOUT_MS, 6000L);
        assertThat(settings.get(BrokerKeys.LEASE_MS)).isEqualTo(4000);
        assertThat(settings.with(BrokerKeys.LEASE_MS, 1500L).get(BrokerKeys.LEASE_MS))
                .isEqualTo(1500);
    }

    @Test
    void listenersFollowOtherAddresses() {
        Settings settings = Settings.DEFAULTS
                .with(NodeKeys.NODE_ID, 2)
                .with(NodeKeys.LISTENER, new HostPort("host2", 9090))
                .with(
                        QuorumKeys.VOTERS,
                        List.of(new Voter(1, new HostPort("host1", 9093)), new Voter(2, new HostPort("host2", 9094))));
        assertThat(settings.get(QuorumKeys.QUORUM_LISTENER)).isEqualTo(new HostPort("0.0.0.0", 9094));
        assertThat(settings.get(NodeKeys.ADVERTISED_LISTENER)).isEqualTo(new HostPort("host2", 9090));
        assertThat(settings.with(NodeKeys.LISTENER, new HostPort("0.0.0.0", 9090))
                        .find(NodeKeys.ADVERTISED_LISTENER))
                .as("nobody can connect to all interfaces")
                .isEmpty();
    }

    @Test
    void aBooleanMayBeInAnyCase() {
        assertThat(QuorumKeys.AUTO_JOIN.read("FALSE")).isFalse();
        assertThat(QuorumKeys.AUTO_JOIN.read("True")).isTrue();
        assertThatThrownBy(() -> QuorumKeys.AUTO_JOIN.read("yes"))
                .hasMessageContaining("'yes' is neither true nor false");
    }

    @Test
    void boundsHoldForProgramsToo() {
        assertThatThrownBy(() -> Settings.DEFAULTS.with(BrokerKeys.HEARTBEAT_INTERVAL_MS, 0L))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("0 is out of range");
        assertThatThrownBy(() -> Settings.DEFAULTS.with(ControllerKeys.MAX_LOST_SHARE, 1.5))
                .hasMessageContaining("at most 1");
    }
}
