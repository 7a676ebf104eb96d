package io.muster.quorum.leadership;

import static io.muster.quorum.engine.QuorumHarness.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.muster.quorum.engine.QuorumHarness;
import io.muster.quorum.engine.QuorumHarness.Node;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each entry waits until all voters have applied the previous one. At one heartbeat each, they would take twice the timeout. */
@Tag("gate")
class CommitTellerTest {
    @TempDir
    Path dir;

    @Test
    void everyFollowerAppliesALoneEntryWithoutWaitingForAHeartbeat() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(8000, 16_000))) {
            Node leader = quorum.startAndElect();
            long entries = 2 * PATIENCE.toMillis() / quorum.settings(1).appendIntervalMs();

            assertTimeoutPreemptively(PATIENCE, () -> {
                for (int offset = 0; offset < entries; offset++) {
                    QuorumHarness.appendMany(leader, 1);
                    quorum.awaitOffset(offset + 1L);
                }
            });
        }
    }
}
