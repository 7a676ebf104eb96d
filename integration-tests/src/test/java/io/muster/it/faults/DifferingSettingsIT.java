package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.ProcessCluster;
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
@Tag("faults-1")
class DifferingSettingsIT {
    private static final Duration NEW_SESSION = Duration.ofMillis(1500);

    @TempDir
    Path dir;

    @Test
    void aNewControllerWithAShorterTimeoutWaitsForLeasesOfTheLongerOne() throws IOException {
        for (int attempt = 1; attempt <= 3; attempt++) {
            if (lowerAndCheck(Files.createDirectory(dir.resolve("attempt-" + attempt)))) {
                return;
            }
        }
        throw new AssertionError("The controller changed during each rolling restart of its followers.");
    }

    /** Returns false if an election during the restarts has already shortened the leases. */
    private static boolean lowerAndCheck(Path root) throws IOException {
        Map<String, String> old = Map.of("broker.session.timeout.ms", "12000", "quorum.election.timeout.ms", "1400");
        try (ProcessCluster cluster = ProcessCluster.start(root, 3, 1, List.of(), old)) {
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
            if (cluster.controllerId() != first) {
                return false;
            }

            cluster.awaitCanStop(first);
            long askedNs = System.nanoTime();
            long leaseLeftNs = (long) (1e9 * cluster.node(4).metric("muster_agent_lease_left_seconds"));
            cluster.node(4).pause();
            assertThat(Duration.ofNanos(leaseLeftNs))
                    .as("the followers promise the lease of the log, not of their files")
                    .isGreaterThan(NEW_SESSION);
            cluster.node(first).stop();
            cluster.awaitThat("another node is the controller", () -> cluster.controllerId() != first);
            cluster.awaitState(BrokerState.FENCED, 4);
            // By its own timeout the new controller would have fenced broker 4 sooner. Load can only add time.
            assertThat(System.nanoTime() - askedNs).isGreaterThan(leaseLeftNs);
            cluster.node(4).resume();
            cluster.awaitUnfenced(4);
            cluster.awaitLeads(4);
            assertThat(cluster.node(4).output()).doesNotContain("two owners at once");
            return true;
        }
    }

    private static void lower(Path config) throws IOException {
        ProcessCluster.write(
                config,
                Files.readString(config)
                                .replace(
                                        "broker.session.timeout.ms=12000",
                                        "broker.session.timeout.ms=" + NEW_SESSION.toMillis())
                        + "broker.heartbeat.interval.ms=200\nbroker.rpc.timeout.ms=300\n");
    }
}
