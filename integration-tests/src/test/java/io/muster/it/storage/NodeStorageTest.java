package io.muster.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.compat.Cli;
import io.muster.it.compat.Nodes;
import io.muster.it.jvm.JvmNode;
import io.muster.metadata.storage.FileTree;
import io.muster.rpc.v1.BrokerInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node starts on its own directory only, and never on one that could make it vote twice. */
@Tag("storage-1")
class NodeStorageTest {
    @TempDir
    Path dir;

    @Test
    void unformattedDirectoryIsRefused() throws IOException {
        try (Nodes cluster = Nodes.prepare(dir, 1, 0)) {
            FileTree.delete(cluster.node(1).dir());
            assertThat(cluster.node(1).startAndAwaitFailure()).contains("is not formatted", "muster storage format");
        }
    }

    @Test
    void formatOverExistingDataIsRefusedAndChangesNothing() throws IOException {
        try (Nodes cluster = Nodes.prepare(dir, 1, 0)) {
            Path meta = cluster.node(1).dir().resolve("meta.properties");
            String before = Files.readString(meta);
            Cli again =
                    Cli.of("storage", "format", "-c", cluster.node(1).config().toString());
            assertThat(again.code()).as(again.all()).isEqualTo(1);
            assertThat(again.err()).contains("already").doesNotContain("Exception");
            assertThat(Files.readString(meta)).isEqualTo(before);
        }
    }

    @Test
    void aFormatThatWasKilledIsFinishedByTheSameCommand() throws IOException {
        try (Nodes cluster = Nodes.prepare(dir, 1, 0)) {
            Path data = cluster.node(1).dir();
            FileTree.delete(data);
            Files.createDirectories(data.resolve("raft"));
            Files.writeString(data.resolve("lock"), "");
            Files.writeString(data.resolve("meta.properties.tmp"), "");
            JvmNode early = cluster.node(1);
            assertThat(early.startAndAwaitFailure()).contains("partly formatted");
            Cli again = Cli.of(
                    "storage",
                    "format",
                    "--ignore-formatted",
                    "--cluster-id",
                    Nodes.CLUSTER_ID,
                    "-c",
                    early.config().toString());
            assertThat(again.code()).as(again.all()).isZero();
            assertThat(again.err()).contains("was interrupted");
            early.start();
            cluster.awaitUnfenced(1);
        }
    }

    @Test
    @Tag("trust-8")
    void directoryOfAnotherVoterIsRefused() {
        try (Nodes cluster = Nodes.prepare(dir, 3, 0)) {
            JvmNode swapped = cluster.variant(
                    1, "swapped", Map.of("log.dir", cluster.node(2).dir().toString()));
            assertThat(swapped.startAndAwaitFailure()).contains("formatted for node id 2");
        }
    }

    @Test
    void duplicateNodeIdIsRefusedAndTheFirstGoesOn() {
        try (Nodes cluster = Nodes.prepare(dir, 1, 1).startAll()) {
            BrokerInfo before = cluster.broker(2);
            JvmNode twin = cluster.variant(2, "twin", Map.of());
            cluster.format(twin);
            assertThat(twin.startAndAwaitFailure()).contains("node.id 2 belongs");
            BrokerInfo after = cluster.broker(2);
            assertThat(after.getIncarnation()).isEqualTo(before.getIncarnation());
            assertThat(after.getState()).isEqualTo(before.getState());
        }
    }
}
