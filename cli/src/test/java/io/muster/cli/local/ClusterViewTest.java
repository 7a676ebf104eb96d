package io.muster.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.cli.IdleWorkload;
import io.muster.net.HostPort;
import io.muster.testkit.cluster.TestCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("operations-2")
class ClusterViewTest {
    @Test
    void aVoterThatWasJustKilledHasNotAnswered() {
        try (TestCluster cluster = TestCluster.start(3, id -> new IdleWorkload())) {
            List<HostPort> nodes = Stream.of(cluster.bootstrap().split(",", -1))
                    .map(HostPort::parse)
                    .toList();
            try (ClusterView view = new ClusterView(LocalAccess.withoutTls(), nodes)) {
                long startedNanos = System.nanoTime();
                cluster.await("all voters run", () -> view.haveAllVotersAnsweredSince(startedNanos));
                int follower = cluster.controller() % 3 + 1;

                cluster.kill(follower);
                long killedNanos = System.nanoTime();
                cluster.await(
                        "a controller answers without it",
                        () -> view.tryBrokers().isPresent());
                assertThat(view.haveAllVotersAnsweredSince(killedNanos)).isFalse();

                cluster.restart(follower);
                cluster.await("the voter is back", () -> view.haveAllVotersAnsweredSince(killedNanos));
            }
        }
    }
}
