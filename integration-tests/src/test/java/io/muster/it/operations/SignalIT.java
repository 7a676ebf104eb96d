package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.lab.Skip;
import io.muster.log.v1.BrokerState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A signal stops a node gracefully. */
@Tag("gate")
class SignalIT {
    private static ProcessCluster cluster;

    @BeforeAll
    static void startCluster(@TempDir Path dir) {
        cluster = ProcessCluster.start(dir, 3, 1);
        cluster.create("orders", 9, 3);
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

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
        assertHandsOver(4, NodeProcess::hangUp);
    }

    @Test
    void aTerminatedVoterHandsItsWorkOver() {
        assertHandsOver(2, NodeProcess::terminate);
    }

    private static void assertHandsOver(int id, Consumer<NodeProcess> signal) {
        NodeProcess node = cluster.node(id);
        cluster.awaitLeads(id);

        signal.accept(node);

        int exitCode = node.awaitExit(60);
        cluster.awaitAllLedBy(
                IntStream.of(1, 2, 3, 4).filter(other -> other != id).toArray());
        cluster.awaitState(BrokerState.FENCED, id);
        // A crash moves the work too. Only the cause shows a hand-over.
        assertThat(Distribution.run("history", "--limit", "0", "--broker", "" + id, "--bootstrap", cluster.bootstrap())
                        .out())
                .contains("GRACEFUL_STOP")
                .doesNotContain("PROOF_OF_DEATH", "SESSION_TIMEOUT");
        assertThat(node.output()).contains("Node " + id + " is stopping", "Node " + id + " has stopped");
        assertThat(exitCode).as(node::tail).isZero();
    }
}
