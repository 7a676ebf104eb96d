package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.log.v1.BrokerState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Somebody starts a copy of a living broker's directory: a cloned machine, a restored volume, a file lock that was lost. */
@Tag("faults-1")
class CopiedDirectoryIT {
    private static final String OVERLAP = "two owners at once";

    @TempDir
    Path dir;

    @Test
    void aCopyTakesNothingFromTheLivingBrokerAndSaysWhatItIs() {
        try (ProcessCluster cluster = ProcessCluster.start(dir, 3, 1)) {
            cluster.create("orders", 40, 2);
            cluster.awaitLeads(4);
            long epoch = cluster.broker(4).getBrokerEpoch();

            copy(cluster.node(4).dir(), dir.resolve("data-4-copy"));
            NodeProcess copy = cluster.variant(cluster.node(4), 4, "data-4-copy", Map.of());
            copy.start();
            assertThat(copy.awaitExit(90)).isNotZero();

            assertThat(copy.output())
                    .contains("runs at " + cluster.node(4).endpoint(), "is a copy", "muster storage format");
            assertThat(cluster.node(4).isAlive()).isTrue();
            assertThat(cluster.node(4).output()).doesNotContain(OVERLAP);
            assertThat(cluster.broker(4).getBrokerEpoch()).isEqualTo(epoch);
            assertThat(cluster.broker(4).getState()).isEqualTo(BrokerState.UNFENCED);
            cluster.awaitLeads(4);
        }
    }

    /** Without proof of death a restart waits for the session, not for the grace of a refusal: it comes back by itself. */
    @Test
    void aRestartWithoutProofOfDeathComesBackWhenTheSessionIsOver() {
        Map<String, String> noProof = Map.of("broker.proof.of.death.enabled", "false");
        try (ProcessCluster cluster = ProcessCluster.start(dir, 3, 1, java.util.List.of(), noProof)) {
            cluster.create("orders", 40, 2);
            cluster.awaitLeads(4);
            long epoch = cluster.broker(4).getBrokerEpoch();
            cluster.node(4).kill();
            cluster.node(4).start();
            cluster.awaitThat("broker 4 is back under a new epoch", () -> {
                var broker = cluster.broker(4);
                return broker.getBrokerEpoch() > epoch && broker.getState() == BrokerState.UNFENCED;
            });
            cluster.awaitLeads(4);
        }
    }

    private static void copy(Path from, Path to) {
        try (Stream<Path> files = Files.walk(from)) {
            files.forEach(file -> {
                try {
                    Files.copy(file, to.resolve(from.relativize(file).toString()));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
