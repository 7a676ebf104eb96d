package io.muster.quorum.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.quorum.files.RatisLogReader.Item;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisLogReaderTest {
    @TempDir
    private Path raft;

    @Test
    void aSnapshotThatIsPurgedDuringAReadIsNoDamage() throws Exception {
        int newest = 200;
        Path content = raft.resolve("content");
        SnapshotFile.write(MetadataImage.EMPTY, content);
        for (int index = 0; index <= newest; index++) {
            Files.copy(content, withDigest(index));
        }
        var purge = new FutureTask<Void>(() -> {
            for (int index = 0; index < newest; index++) {
                Files.delete(snapshot(index));
                Thread.sleep(1);
            }
            return null;
        });
        new Thread(purge).start();

        try {
            do {
                assertThat(read()).singleElement().isInstanceOf(Item.Snapshot.class);
            } while (!purge.isDone());
        } finally {
            purge.get();
        }
    }

    @Test
    void aFileThatStaysListedButCannotBeOpenedIsReported() throws IOException {
        Files.createSymbolicLink(withDigest(1), raft.resolve("missing"));

        assertThatThrownBy(this::read).hasMessageContaining("snapshot.1_1").hasMessageContaining("check the disk");
    }

    @Test
    void theEndOfTheLogIsFoundWithoutOpeningASnapshot() throws IOException {
        Files.createSymbolicLink(withDigest(1), raft.resolve("missing"));

        assertThat(RatisLogReader.last(raft)).isEqualTo(new RatisLogReader.Last(1, 1));
    }

    private List<Item> read() {
        List<Item> items = new ArrayList<>();
        RatisLogReader.readLogWhile(raft, items::add);
        return items;
    }

    private Path snapshot(int index) {
        return raft.resolve("group/sm/snapshot.1_" + index);
    }

    private Path withDigest(int index) throws IOException {
        Path file = snapshot(index);
        Files.createDirectories(file.getParent());
        Files.createFile(file.resolveSibling(file.getFileName() + ".md5"));
        return file;
    }
}
