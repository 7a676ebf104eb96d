package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.BrokerState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The session timeout is lowered by a rolling restart, and a broker stands still while the last voter with the old value goes. */
@Tag("leases")
class DifferingSettingsIT {
    private static final long OLD_LEASE_MS = 8000;

    @TempDir
    Path dir;

    @Test
    void aNewControllerWithAShorterTimeoutWaitsForLeasesOfTheLongerOne() throws IOException {
        Map<String, String> old = Map.of("broker.session.timeout.ms", "12000");
        try (ProcessCluster cluster = ProcessCluster.start(dir, 3, 1, List.of(), old)) {
            cluster.create("orders", 20, 2);
            cluster.awaitLeads(4);
            int first = cluster.controllerId();
            for (int id = 1; id <= 3; id++) {
                if (id != first) {
                    cluster.node(id).stop();
                    lower(cluster.node(id).config());
                    cluster.node(id).start();
                    cluster.awaitUnfenced(1, 2, 3, 4);
                }
            }
            assertThat(cluster.controllerId()).isEqualTo(first);

            long pausedNs = System.nanoTime();
            cluster.node(4).pause();
            cluster.node(first).stop();
            cluster.awaitThat("another node is the controller", () -> cluster.controllerId() != first);
            // By its own timeout the new controller would fence broker 4 in this time, and grant what it leads.
            while (elapsed(pausedNs).toMillis() < OLD_LEASE_MS - 2000) {
                BrokerState state = cluster.broker(4).getState();
                if (elapsed(pausedNs).toMillis() < OLD_LEASE_MS) {
                    assertThat(state).isEqualTo(BrokerState.UNFENCED);
                }
            }
            cluster.node(4).resume();
            cluster.awaitUnfenced(4);
            cluster.awaitLeads(4);
            assertThat(cluster.node(4).output()).doesNotContain("two owners at once");
        }
    }

    private static Duration elapsed(long sinceNs) {
        return Duration.ofNanos(System.nanoTime() - sinceNs);
    }

    private static void lower(Path config) throws IOException {
        ProcessCluster.write(
                config,
                Files.readString(config).replace("broker.session.timeout.ms=12000", "broker.session.timeout.ms=1500")
                        + "broker.heartbeat.interval.ms=200\nbroker.rpc.timeout.ms=300\n");
    }
}
