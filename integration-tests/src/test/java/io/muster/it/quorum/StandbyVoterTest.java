package io.muster.it.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Witness;
import io.muster.it.compat.Nodes;
import io.muster.metadata.storage.FileTree;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voters are replaced and added without an operator. */
@Tag("quorum-1")
class StandbyVoterTest {
    @TempDir
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    @Test
    @Tag("trust-8")
    void aNodeThatStandsByReplacesADeadVoterAndAnEmptyDiskComesBack() throws Exception {
        try (Nodes cluster = Nodes.prepare(dir, 3, 1, witness::workload, Map.of())) {
            cluster.node(4)
                    .configure(Map.of(
                            "process.roles",
                            "controller,broker",
                            "quorum.listener",
                            cluster.freeAddress(),
                            "controller.quorum.replace.after.ms",
                            "6000"));
            cluster.startAll();
            cluster.create("orders", 12, 2);

            cluster.node(1).kill();
            awaitVoters(cluster, 2, 3, 4);
            FileTree.delete(cluster.node(1).dir());
            cluster.format(cluster.node(1));
            cluster.node(1)
                    .configure(Map.of("controller.quorum.voters", "", "controller.quorum.auto.join.enable", "true"));
            cluster.node(1).start();
            awaitVoters(cluster, 1, 2, 3, 4);
            witness.seesAllServedByOneOwner(cluster.partitions().size());
            assertThat(cluster.run("history", "--limit", "0").out())
                    .contains("voter 1 did not respond for 6000 ms", "node 4");
        }
    }

    private static void awaitVoters(Nodes cluster, Integer... ids) {
        cluster.awaitThat(
                "the voters are " + List.of(ids),
                () -> cluster.quorum().getCurrentVotersList().stream()
                        .map(voter -> voter.getNodeId())
                        .sorted()
                        .toList()
                        .equals(List.of(ids)));
    }
}
