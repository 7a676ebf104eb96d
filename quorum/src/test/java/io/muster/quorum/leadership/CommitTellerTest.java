package io.muster.quorum.leadership;

import static io.muster.quorum.engine.QuorumHarness.PATIENCE;
import static io.muster.quorum.engine.QuorumHarness.append;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.ResourceRecord;
import io.muster.metadata.image.PartitionState;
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

    @Test
    void theLastEntryOfACreationSeriesDoesNotWaitForAHeartbeat() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(8000, 16_000))) {
            Node leader = quorum.startAndElect();
            long series = 2 * PATIENCE.toMillis() / quorum.settings(1).appendIntervalMs();
            QuorumHarness.appendMany(leader, 1);
            Record broker = Record.newBuilder()
                    .setBroker(BrokerRecord.newBuilder().setBrokerId(1))
                    .build();
            append(leader, 1, broker).toCompletableFuture().join();

            assertTimeoutPreemptively(PATIENCE, () -> {
                for (int offset = 2; offset < 2 + 2 * series; offset += 2) {
                    append(leader, offset, creation(offset))
                            .toCompletableFuture()
                            .join();
                    append(leader, offset + 1, creation(offset + 1))
                            .toCompletableFuture()
                            .join();
                    quorum.awaitOffset(offset + 2L);
                }
            });
        }
    }

    private static Record creation(int offset) {
        return Record.newBuilder()
                .setResource(ResourceRecord.newBuilder()
                        .setName("r" + offset)
                        .setFirstSlot(offset - 2)
                        .setPartitions(1)
                        .setReplicationFactor(1)
                        .addReplicas(1)
                        .addLeaders(PartitionState.NONE))
                .build();
    }
}
