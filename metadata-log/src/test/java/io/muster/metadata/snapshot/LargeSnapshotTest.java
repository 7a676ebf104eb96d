package io.muster.metadata.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.ImageFixture;
import io.muster.metadata.image.MetadataImage;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A million partitions survive a snapshot. */
@Tag("simulator-5")
class LargeSnapshotTest {
    private static final int PARTITIONS = 1_000_000;

    @TempDir
    Path dir;

    @Test
    void millionPartitionsAreWrittenAndLoaded() throws Exception {
        ImageFixture fixture = ImageFixture.cluster(100);
        int[][] replicas = new int[PARTITIONS][];
        for (int i = 0; i < PARTITIONS; i++) {
            replicas[i] = new int[] {1 + i % 100, 1 + (i + 37) % 100, 1 + (i + 71) % 100};
        }
        fixture.apply(fixture.resource("orders", replicas));
        MetadataImage image = fixture.image();
        Path file = dir.resolve("s");

        SnapshotFile.write(image, file);
        MetadataImage read = SnapshotFile.read(file);

        assertThat(read.partitionCount()).isEqualTo(PARTITIONS);
        assertThat(IntStream.range(0, PARTITIONS)
                        .filter(slot -> !Arrays.equals(read.partitionAt(slot).replicas(), replicas[slot]))
                        .findFirst())
                .as("first partition with other replicas")
                .isEmpty();
    }
}
