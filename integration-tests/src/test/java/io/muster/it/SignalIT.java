package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.lab.Skip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The end of a node that is told to end by other means than SIGTERM. */
@Tag("gate")
class SignalIT {
    @TempDir
    static Path dir;

    /** Who runs the tests under nohup has asked that nobody below hears of hang-ups. */
    private static boolean isHangUpHeard() throws IOException {
        Path status = Path.of("/proc/self/status");
        return !Files.exists(status)
                || Files.readAllLines(status).stream()
                        .filter(line -> line.startsWith("SigIgn:"))
                        .noneMatch(line ->
                                (Long.parseUnsignedLong(line.substring(7).trim(), 16) & 1) == 1);
    }

    @Test
    void aNodeWhoseTerminalGoesAwayHandsItsWorkOver() throws IOException {
        Skip.unless(isHangUpHeard(), "SIGHUP is ignored here, as under nohup");
        try (ProcessCluster cluster = ProcessCluster.start(dir, 1, 1)) {
            cluster.create("orders", 8, 2);
            cluster.awaitAllLedBy(1, 2);
            cluster.awaitLeads(2);
            NodeProcess node = cluster.node(2);
            node.hangUp();
            assertThat(node.awaitExit(60)).as(node::tail).isZero();
            assertThat(node.output()).contains("Node 2 is stopping", "Node 2 has stopped");
            cluster.awaitAllLedBy(1);
            assertThat(Distribution.run("history", "--limit", "0", "--broker", "2", "--bootstrap", cluster.bootstrap())
                            .out())
                    .contains("GRACEFUL_STOP")
                    .doesNotContain("PROOF_OF_DEATH", "SESSION_TIMEOUT");
        }
    }
}
