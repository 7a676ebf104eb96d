package io.muster.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.config.Voter;
import io.muster.net.HostPort;
import java.util.List;
import org.apache.ratis.util.NetUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VoterTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "h:1",
                "node-1.example:9090",
                "[::1]:9090",
                "[2001:db8::7]:7",
                "10.0.0.1:65535",
                "a1.b2.c:80",
                "A:1"
            })
    void ratisTakesEveryEndpoint(String endpoint) {
        Voter voter = new Voter(1, HostPort.parse(endpoint));
        assertThat(voter.endpoint().toString()).isEqualTo(endpoint);
        assertThat(NetUtils.createSocketAddr(voter.endpoint().toString()).getPort())
                .isEqualTo(voter.endpoint().port());
    }

    @Test
    void settingsRefuseWhatCannotWork() {
        QuorumSettings good = QuorumSettings.of(List.of(new Voter(1, new HostPort("a", 1))), "", 1);
        assertThat(good.voter(1).endpoint().host()).isEqualTo("a");
        assertThatThrownBy(() -> good.voter(2)).hasMessageContaining("controller.quorum.voters");
        assertThatThrownBy(() -> good.withElectionTimeoutMs(500, 500)).hasMessageContaining("election timeout");
    }
}
