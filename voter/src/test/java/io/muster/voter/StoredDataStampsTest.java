package io.muster.voter;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.lease.DataStamps;
import io.muster.controller.lease.DataStamps.Stamp;
import io.muster.metadata.image.MetadataImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredDataStampsTest {
    private static final Stamp STAMP = new Stamp(100_000, 1L << 50, 1_800_000_000_000L);

    @TempDir
    Path dir;

    private StoredDataStamps open(DataStamps stamps) {
        return new StoredDataStamps(dir.resolve("stamps"), stamps, () -> MetadataImage.EMPTY);
    }

    @Test
    void stampsSurviveARestartAlsoAfterADamagedFile() throws IOException {
        Files.writeString(dir.resolve("stamps"), "1 garbage\n9999999999 1 1\n");
        DataStamps first = new DataStamps();
        try (StoredDataStamps stored = open(first)) {
            stored.start();
            first.add(STAMP);
        }

        DataStamps second = new DataStamps();
        open(second).close();
        assertThat(second.retain(MetadataImage.EMPTY)).containsExactly(STAMP);
    }

    @Test
    void aVoterThatHasNotStartedWritesNothing() {
        DataStamps stamps = new DataStamps();
        stamps.add(STAMP);
        open(stamps).close();
        assertThat(dir).isEmptyDirectory();
    }
}
