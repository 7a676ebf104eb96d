package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.it.jvm.JvmNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This version's client against a controller of the last release, which ignores the newer fields of a request. */
@Tag("upgrade")
class EarlierControllerTest {
    @Test
    void readsACheckpointAndRefusesATransferToAGivenVoter(@TempDir Path dir) throws Exception {
        LoadedRelease release = LoadedRelease.last(dir, Baseline.HOME.resolve("programs/TickingBroker.java"));
        BiConsumer<String, Long> runs = (job, tick) -> {};
        List<AutoCloseable> running = new ArrayList<>();
        try (Nodes nodes = Nodes.prepare(dir, 3, 0)) {
            try {
                for (JvmNode node : nodes.nodes()) {
                    running.add((AutoCloseable) release.invoke("TickingBroker", "start", node.config(), runs));
                }
                await().atMost(Nodes.TIMEOUT)
                        .until(() -> read(nodes, "ticks", 0).isPresent());
                assertThat(read(nodes, "absent", 0)).isEmpty();
                assertThatThrownBy(() -> read(nodes, "ticks", 1)).hasMessageContaining("has partitions 0 to 0");

                int leader = nodes.controllerId();
                assertThat(nodes.run("quorum", "transfer", "" + (leader % 3 + 1))
                                .err())
                        .contains("cannot transfer to a given voter");
                assertThat(nodes.controllerId()).isEqualTo(leader);
                assertThat(nodes.ask("quorum transfer")).contains("Another voter leads");
            } finally {
                for (AutoCloseable node : running) {
                    node.close();
                }
            }
        }
    }

    private static Optional<byte[]> read(Nodes nodes, String resource, int partition) {
        return nodes.controller(admin -> admin.readCheckpoint(resource, partition));
    }
}
