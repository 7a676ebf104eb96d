package io.muster.it.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.compat.Cli;
import io.muster.it.compat.Nodes;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code muster quorum transfer} on three real voters. */
@Tag("applications-4")
class QuorumTransferTest {
    @Test
    void namesTheNewLeaderAndRefusesABadTarget(@TempDir Path dir) {
        try (Nodes cluster = Nodes.prepare(dir, 3, 0).startAll()) {
            String chosen = transfer(cluster, "").out();
            assertThat(chosen).contains("Voter " + cluster.controllerId() + " leads the quorum now");

            // One of these two is not the voter that the controller would choose.
            for (int step = 1; step <= 2; step++) {
                int target = cluster.controllerId() % 3 + 1;
                assertThat(transfer(cluster, target + " -o json").out())
                        .containsPattern("\"leaderId\": ?" + target)
                        .contains("Voter " + target + " leads the quorum now");
                assertThat(cluster.controllerId()).isEqualTo(target);
            }

            int leader = cluster.controllerId();
            int other = leader % 3 + 1;
            long epoch = cluster.quorum().getLeaderEpoch();
            assertThat(transfer(cluster, "" + leader).out()).contains("Voter " + leader + " already leads");
            assertThat(transfer(cluster, other + " --dry-run").out()).contains("Voter " + other + " would lead");
            assertThat(transfer(cluster, "9").err()).contains("Node 9 is not a voter; the voters are 1, 2, 3.");
            cluster.node(other).kill();
            Cli down = transfer(cluster, "" + other);
            assertThat(down.code()).isNotZero();
            assertThat(down.err()).contains("Voter " + other + " cannot take over, because it does not respond");
            assertThat(cluster.quorum().getLeaderEpoch()).isEqualTo(epoch);
        }
    }

    private static Cli transfer(Nodes cluster, String arguments) {
        return Cli.run(("quorum transfer " + arguments).strip(), "--bootstrap", cluster.bootstrap());
    }
}
