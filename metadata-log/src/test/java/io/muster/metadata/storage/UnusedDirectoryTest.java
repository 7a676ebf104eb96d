package io.muster.metadata.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.net.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnusedDirectoryTest {
    private static final String TYPO = ClusterId.ofName("Orders");
    private static final String ORDERS = ClusterId.ofName("orders");

    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void takesAnotherClusterIdAndKeepsItsDirectoryId(boolean byNode) {
        StorageIdentity first = StorageDirectory.formatByNode(dir, TYPO, 1);
        assertThat(UnusedDirectory.reformat(dir, ORDERS, 1, byNode)).isPresent();
        try (StorageDirectory storage = StorageDirectory.open(dir, 1)) {
            assertThat(storage.identity().clusterId()).isEqualTo(ORDERS);
            assertThat(storage.identity().directoryId()).isEqualTo(first.directoryId());
            assertThat(storage.wasFormattedByNode()).isEqualTo(byNode);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"joined.properties", "voter.properties", "bootstrapped", "generation", "raft/group"})
    void anyTraceOfAClusterKeepsTheId(String trace) throws IOException {
        StorageDirectory.formatByNode(dir, TYPO, 1);
        Files.createFile(dir.resolve(trace));
        assertThat(UnusedDirectory.reformat(dir, ORDERS, 1, true)).isEmpty();
    }

    @Test
    void aDirectoryWithoutTheMarkMayHaveJoined() {
        StorageDirectory.format(dir, TYPO, 1, false);
        assertThat(UnusedDirectory.reformat(dir, ORDERS, 1, true)).isEmpty();
    }

    @Test
    void anAssignedNodeIdKeepsTheClusterId() {
        StorageDirectory.formatByNode(dir, TYPO, NodeId.AUTO);
        assertThat(UnusedDirectory.isUnused(dir, NodeId.AUTO)).isTrue();
        assertThat(StorageDirectory.assignedNodeId(dir, cluster -> 1000)).isEqualTo(1000);
        assertThat(UnusedDirectory.isUnused(dir, NodeId.AUTO)).isFalse();
    }

    @Test
    void aRunningNodeMustStopFirst() {
        StorageDirectory.formatByNode(dir, ORDERS, 1);
        try (StorageDirectory running = StorageDirectory.open(dir, 1)) {
            assertThatThrownBy(() -> UnusedDirectory.reformat(dir, ORDERS, 1, false))
                    .hasMessageContaining("in use");
            assertThat(running.wasFormattedByNode()).isTrue();
        }
    }
}
