package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.MetadataImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotWriterTest {
    @Test
    void aWriteThatLosesItsDirectoryStopsTheVoterOnlyOutsideAnInstallation(@TempDir Path dir) throws IOException {
        var listener = new HeardListener();
        var store = new SnapshotStore(2, () -> {});
        var writer = new SnapshotWriter(store, new Failure(listener), Runnable::run);
        try (RaftStorage storage = StorageImplUtils.newRaftStorage(
                dir.toFile(), SizeInBytes.ZERO, RaftStorage.StartupOption.FORMAT, null)) {
            storage.initialize();
            store.init(storage);
            writer.applied(TermIndex.valueOf(1, 40), MetadataImage.EMPTY);

            writer.beforeInstallation();
            Files.move(storage.getStorageDir().getStateMachineDir().toPath(), dir.resolve("replaced"));
            assertThat(writer.takeNow()).isCompletedExceptionally();
            assertThat(listener.failures).isEmpty();

            writer.afterInstallation();
            assertThat(writer.takeNow()).isCompletedExceptionally();
            assertThat(listener.failures).singleElement().asString().contains("cannot be written");
        }
    }
}
