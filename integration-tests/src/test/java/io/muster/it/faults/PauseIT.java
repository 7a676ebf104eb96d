package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Witness;
import io.muster.it.compat.Cli;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One of three idle nodes with default timeouts is stopped for longer than its lease, as in a full garbage collection. */
@Tag("faults-1")
class PauseIT {
    private static final int PARTITIONS = 60;
    /** The default session timeout. */
    private static final Duration RECOVERY = Duration.ofSeconds(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    @ParameterizedTest(name = "{0} s, controller: {1}")
    @CsvSource({"2, false", "2, true", "10, false", "10, true"})
    void everythingIsServedSoonAfterItsEndAndTheGapIsExplained(int seconds, boolean isController) throws Exception {
        try (ProcessCluster cluster =
                ProcessCluster.start(dir, 3, 0, witness.nodeArgs(), ProcessCluster.PRODUCTION_TIMEOUTS)) {
            cluster.create("orders", PARTITIONS, 2);
            witness.seesAllServedByOneOwner(PARTITIONS);
            cluster.voters().forEach(voter -> cluster.awaitCanStop(voter.id()));
            NodeProcess node = cluster.node(isController ? cluster.controllerId() : cluster.controllerId() % 3 + 1);
            cluster.awaitLeads(node.id());

            node.pause();
            Thread.sleep(seconds * 1_000L); // the fault itself
            long endedNs = System.nanoTime();
            node.resume();

            witness.seesAllServedByOneOwner(PARTITIONS);
            Duration recovery = Duration.ofNanos(System.nanoTime() - endedNs);
            assertThat(recovery).isLessThan(RECOVERY);

            String gap = "Broker " + node.id() + " had no lease renewal for ";
            cluster.awaitThat("the log has the gap", () -> node.output().contains(gap));
            cluster.awaitThat(
                    "health has the gap",
                    () -> Cli.of("health", "--bootstrap", cluster.bootstrap())
                            .out()
                            .contains(gap));
            witness.seesAllServedByOneOwner(PARTITIONS);
        }
    }
}
