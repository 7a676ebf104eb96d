package io.muster.voter;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.MetadataQuota;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VoterHeapsTest {
    private static final List<Integer> VOTERS = List.of(1, 2, 3);

    @TempDir
    Path dir;

    private VoterHeaps start(int id, long heapBytes, long startNumber) {
        return new VoterHeaps(id, heapBytes, startNumber, dir.resolve("heaps-" + id));
    }

    @Test
    void aVoterThatIsDownCountsAcrossRestartsUntilItIsRemoved() {
        VoterHeaps first = start(1, 4_000, 1);
        first.learn(3, start(3, 400, 1).all());
        first.save();
        VoterHeaps second = start(2, 8_000, 1);
        second.learn(1, start(1, 4_000, 2).all());
        assertThat(second.quota(VOTERS)).isEqualTo(MetadataQuota.ofHeap(400, 3));
        assertThat(second.quota(List.of(1, 2))).isEqualTo(MetadataQuota.ofHeap(4_000, 1));
    }

    @Test
    void onlyTheVoterItselfOverridesALaterStart() {
        VoterHeaps heaps = start(1, 4_000, 1);
        heaps.learn(3, start(3, 800, 2).all());
        heaps.learn(2, start(3, 400, 1).all());
        assertThat(heaps.quota(VOTERS)).isEqualTo(MetadataQuota.ofHeap(800, 3));
        heaps.learn(3, start(3, 400, 1).all());
        assertThat(heaps.quota(VOTERS)).isEqualTo(MetadataQuota.ofHeap(400, 3));
    }

    @Test
    void aDamagedFileDoesNotPreventAStart() throws IOException {
        Files.write(dir.resolve("heaps-1"), new byte[] {'3', ' ', -1});
        assertThat(start(1, 4_000, 1).quota(VOTERS).voter()).isEqualTo(1);
    }
}
