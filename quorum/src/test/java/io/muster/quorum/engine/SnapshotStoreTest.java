package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.junit.jupiter.api.Test;

class SnapshotStoreTest {

    /** Ratis lists the directory, finds nothing, and reports that when the first snapshot is there. Its exception ended the voter. */
    @Test
    void aSearchThatTheFirstSnapshotOvertakesDoesNoHarm() {
        SnapshotStore store = new SnapshotStore(2, () -> {});
        var first = new SingleFileSnapshotInfo(new FileInfo(Path.of("snapshot.1_40"), null), 1, 40);
        store.updateLatestSnapshot(first);

        assertThat(store.updateLatestSnapshot(null)).isSameAs(first);
        assertThat(store.getLatestSnapshot()).isSameAs(first);
    }
}
