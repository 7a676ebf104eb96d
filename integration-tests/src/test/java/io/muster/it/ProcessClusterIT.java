package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.log.v1.BrokerState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("leases")
class ProcessClusterIT {
    @Test
    void theRegistrationOfADeadProcessDoesNotCountForItsSuccessor(@TempDir Path dir) {
        Map<String, String> settings =
                Map.of("broker.proof.of.death.enabled", "false", "broker.session.timeout.ms", "120000");
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 1, 1, List.of(), settings)) {
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitState(BrokerState.UNFENCED, 2);

            cluster.node(2).kill();
            cluster.node(2).start();
            cluster.node(2).pause();

            assertThat(cluster.broker(2).getState()).isEqualTo(BrokerState.UNFENCED);
            cluster.setPatience(Duration.ofSeconds(1));
            assertThatThrownBy(() -> cluster.awaitUnfenced(2)).hasMessageContaining("brokers [2] are UNFENCED");
        }
    }
}
