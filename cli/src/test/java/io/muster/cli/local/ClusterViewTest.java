package io.muster.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Workloads;
import io.muster.net.HostPort;
import io.muster.testkit.cluster.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterViewTest {
    @Test
    void theQuorumIsNotWholeWhileAVoterIsDown() {
        try (TestCluster cluster = TestCluster.start(3, id -> Workloads.byResource(Map.of()))) {
            List<HostPort> nodes = Stream.of(cluster.bootstrap().split(",", -1))
                    .map(HostPort::parse)
                    .toList();
            try (ClusterView view = new ClusterView(LocalAccess.withoutTls(), nodes)) {
                cluster.await("all voters run", view::isQuorumWhole);
                int follower = cluster.controller() % 3 + 1;

                cluster.stop(follower);
                cluster.await(
                        "a controller answers without it",
                        () -> view.tryBrokers().isPresent());
                assertThat(view.isQuorumWhole()).isFalse();

                cluster.restart(follower);
                cluster.await("the voter is back", view::isQuorumWhole);
            }
        }
    }
}
