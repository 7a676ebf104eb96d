package io.muster.quorum.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VoterMilestonesTest {
    @TempDir
    Path dir;

    @Test
    void whatWasReachedIsKnownToTheNextProcessAndGoneAfterAForcedFormat() throws IOException {
        StorageDirectory.format(dir, StorageIdentity.randomUuid(), 1, false);
        try (StorageDirectory storage = StorageDirectory.open(dir, 1)) {
            var milestones = new VoterMilestones(storage);
            var seenFromElsewhere = new VoterMilestones(storage);
            assertThat(milestones.wasBootstrapped()).isFalse();
            assertThat(milestones.wasAdmitted()).isFalse();
            milestones.markAdmitted(Map.of(2, "d2", 3, "d3"));
            assertThat(milestones.hasJoined()).isFalse();
            milestones.markJoined();
            milestones.markBootstrapped(0);
            milestones.markBootstrapped(17);
            milestones.markBootstrapped(0);
            assertThat(milestones.logId()).hasValue(17);
            assertThat(seenFromElsewhere.wasBootstrapped()).isTrue();
        }
        try (StorageDirectory storage = StorageDirectory.open(dir, 1)) {
            var milestones = new VoterMilestones(storage);
            assertThat(milestones.wasBootstrapped()).isTrue();
            assertThat(milestones.wasAdmitted()).isTrue();
            assertThat(milestones.hasJoined()).isTrue();
            assertThat(milestones.notesVoters()).isTrue();
            assertThat(milestones.knownDirectories()).isEqualTo(Map.of(2, "d2", 3, "d3"));
        }
        StorageDirectory.format(dir, StorageIdentity.randomUuid(), 1, true);
        try (StorageDirectory storage = StorageDirectory.open(dir, 1)) {
            var milestones = new VoterMilestones(storage);
            assertThat(milestones.wasBootstrapped()).isFalse();
            assertThat(milestones.wasAdmitted()).isFalse();
        }
    }
}
