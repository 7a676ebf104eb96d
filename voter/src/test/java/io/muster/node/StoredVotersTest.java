package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.config.ports.FreePorts;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StoredVoterList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker whose configured server is gone, and whose stored voter runs. */
@Timeout(180)
@Tag("applications-4")
class StoredVotersTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    /** Several rounds of asking. */
    private static final Duration QUIET = Duration.ofSeconds(5);

    enum Since {
        NOTHING,
        ANOTHER_LIST,
        ANOTHER_LOG,
        A_RECOVERY
    }

    @ParameterizedTest
    @EnumSource
    void itJoinsOnlyIfNothingHasChanged(Since change, @TempDir Path dir) throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1, "controller")) {
            cluster.start(1);
            cluster.start(2);
            MusterNode first = cluster.node(2);
            assertThat(first.awaitUnfenced(SOON)).isTrue();
            await().until(() -> storedVoters(first).contains(cluster.address(1)));
            first.close();
            String gone = "127.0.0.1:" + new FreePorts(new Random()).next();
            try (StorageDirectory storage = StorageDirectory.open(first.config().logDir(), 2)) {
                StoredVoterList stored = StoredVoterList.read(storage).orElseThrow();
                new StoredVoterList(
                                stored.logId() + (change == Since.ANOTHER_LOG ? 1 : 0),
                                stored.generation(),
                                change == Since.ANOTHER_LIST ? stored.configured() : List.of(gone),
                                stored.voters())
                        .write(storage);
                storage.noteGeneration(stored.generation() + (change == Since.A_RECOVERY ? 1 : 0));
            }

            MusterNode second =
                    cluster.start(2, new LedPartitions(), _ -> {}, Map.of("controller.quorum.bootstrap.servers", gone));

            assertThat(second.awaitUnfenced(change == Since.NOTHING ? SOON : QUIET))
                    .isEqualTo(change == Since.NOTHING);
            assertThat(second.image().nextOffset() > 0).isEqualTo(change == Since.NOTHING);
        }
    }

    @Test
    void itFollowsThemWhileOneIsDownButNotIfThatOneMayHaveBeenRecovered(@TempDir Path dir) throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 3, 1, "controller")) {
            cluster.start(1, 2, 3);
            assertThat(startOnFirstVoter(cluster).awaitUnfenced(SOON)).isTrue();
            await().until(() -> storedVoters(cluster.node(4)).contains(cluster.address(3)));
            await().atMost(SOON)
                    .until(() -> cluster.describe(2).getRulesOutRecovery()
                            && cluster.describe(3).getRulesOutRecovery());
            cluster.node(4).close();
            cluster.node(1).close();

            for (int id = 2; id <= 3; id++) {
                int restarted = id;
                cluster.node(id).close();
                cluster.start(id);
                await().atMost(SOON).until(() -> cluster.describe(restarted).getRulesOutRecovery());
            }
            assertThat(startOnFirstVoter(cluster).awaitUnfenced(SOON))
                    .as("one voter always ran")
                    .isTrue();

            cluster.node(4).close();
            cluster.node(2).close();
            cluster.node(3).close();
            cluster.start(2, 3);
            await().atMost(SOON).until(() -> cluster.describe(2).getControllerId() > 1);
            MusterNode broker = startOnFirstVoter(cluster);
            assertThat(broker.awaitUnfenced(QUIET))
                    .as("all voters were stopped")
                    .isFalse();
            assertThat(broker.image().nextOffset()).isZero();

            cluster.start(1);
            assertThat(broker.awaitUnfenced(SOON)).isTrue();
        }
    }

    private static MusterNode startOnFirstVoter(LocalCluster cluster) {
        return cluster.start(
                4, new LedPartitions(), _ -> {}, Map.of("controller.quorum.bootstrap.servers", cluster.address(1)));
    }

    private static String storedVoters(MusterNode node) throws IOException {
        Path file = node.config().logDir().resolve(StoredVoterList.FILE);
        return Files.exists(file) ? Files.readString(file).replace("\\", "") : "";
    }
}
