package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.log.v1.BrokerState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("faults-1")
class ProcessClusterIT {
    @Test
    void aRefusalIsReported(@TempDir Path dir) {
        try (ProcessCluster cluster = ProcessCluster.start(dir, 1, 0)) {
            cluster.create("orders", 1, 1);
            assertThatThrownBy(() -> cluster.create("orders", 1, 1))
                    .hasMessageStartingWith("the controller refused the request: ALREADY_EXISTS");

            cluster.setPatience(Duration.ofSeconds(5));
            assertThatThrownBy(() -> cluster.create("wide", 1, 3))
                    .hasMessageContaining("its last failed call: FAILED_PRECONDITION");
        }
    }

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
