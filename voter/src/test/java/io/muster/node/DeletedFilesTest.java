package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.status.StatusWatch;
import io.muster.error.MusterException;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.metadata.storage.FileTree;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.StatusReport;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A clean-up deletes {@code log.dir} under running voters. */
@Timeout(180)
@Tag("storage-1")
class DeletedFilesTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration BRIEFLY = Duration.ofSeconds(5);

    @TempDir
    Path dir;

    private static void start(LocalCluster cluster, int nodes) throws InterruptedException {
        cluster.start(IntStream.rangeClosed(1, nodes).toArray());
        cluster.awaitUnfenced();
        cluster.create("orders", 8, 1);
        await().atMost(SOON).until(() -> cluster.led() == 8);
    }

    private static int httpStatus(LocalCluster cluster, int id, String path) throws IOException {
        var connection = (HttpURLConnection) URI.create("http://127.0.0.1:" + cluster.httpPort(id) + path)
                .toURL()
                .openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void allVotersKeepRenewingLeasesAndABackupHasTheLastChange(int voters) throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, voters, 1)) {
            start(cluster, voters + 1);
            cluster.create("last", 1, 1);
            await().atMost(SOON).until(() -> cluster.led() == 9);

            for (int id = 1; id <= voters; id++) {
                FileTree.delete(cluster.node(id).config().logDir());
                assertThat(httpStatus(cluster, id, "/livez")).isEqualTo(200);
            }

            try (MusterAdmin admin = MusterAdmin.connect(cluster.address(1), BRIEFLY)) {
                assertThatThrownBy(() -> Answers.await(admin.deleteResource("orders")))
                        .isInstanceOf(MusterException.class);
                Finding first = new StatusWatch(admin).whole().getFindings(0);
                assertThat(first.getSeverity()).isEqualTo(Finding.Severity.CRITICAL);
                assertThat(first.getSentence()).contains("were deleted or replaced", "muster backup create");
                List<String> warnings = new ArrayList<>();
                Answers.await(admin.backup(dir.resolve("backup"), warnings::add));
                assertThat(warnings).singleElement().asString().contains("from the memory of voter");
            }
            var backup = SnapshotFile.read(dir.resolve("backup"));
            assertThat(backup.resource("last")).isPresent();
            assertThat(backup.resource("orders")).isPresent();
            await().during(BRIEFLY).until(() -> cluster.led() == 9);
            assertThat(cluster.failures).isEmpty();
        }
    }

    @Test
    void aStopDoesNotWaitForASaveThatCannotCommit() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 0)) {
            var owner = new CompletableFuture<Ownership>();
            Workload workload = new Workload() {
                @Override
                public void lead(Ownership ownership) {
                    owner.complete(ownership);
                }

                @Override
                public void release(Ownership ownership, Duration timeLeft) {}
            };
            cluster.start(1, workload, exit -> cluster.failures.put(1, exit), Map.of());
            cluster.awaitUnfenced();
            cluster.create("cursor", 1, 1);
            Ownership ownership = owner.get();
            FileTree.delete(cluster.node(1).config().logDir());
            var save = ownership.saveCheckpoint(new byte[1]).toCompletableFuture();

            assertTimeoutPreemptively(SOON, () -> cluster.stop(1));

            await().atMost(SOON).until(save::isCompletedExceptionally);
        }
    }

    @Test
    void aBackupIsRefusedWhileAMajorityMayHaveLaterChanges() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 3, 0)) {
            start(cluster, 3);
            FileTree.delete(cluster.node(1).config().logDir());
            cluster.create("later", 1, 1);
            cluster.kill(2);
            cluster.kill(3);

            try (MusterAdmin admin = MusterAdmin.connect(cluster.address(1), BRIEFLY)) {
                assertThatThrownBy(() -> Answers.await(admin.backup(dir.resolve("backup"))))
                        .isInstanceOf(MusterException.class);
            }
            assertThat(dir.resolve("backup")).doesNotExist();
        }
    }

    @Test
    void oneOfThreeStopsCountingAndRejoinsAfterARestart() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 3, 0)) {
            start(cluster, 3);
            int hit = cluster.controller();
            int other = hit % 3 + 1;

            FileTree.delete(cluster.node(hit).config().logDir());
            cluster.create("meanwhile", 3, 1);

            await().atMost(SOON).until(() -> cluster.led() == 11);
            assertThat(httpStatus(cluster, other, "/can-stop")).isEqualTo(503);
            await().atMost(SOON).untilAsserted(() -> {
                StatusReport report = new StatusWatch(cluster.admin()).whole();
                assertThat(report.getHealth()).isEqualTo(Finding.Severity.WARNING);
                assertThat(report.getCluster().getQuorum().getFailuresLeft()).isZero();
                assertThat(report.getFindings(0).getSentence()).contains("files of voter " + hit);
            });

            cluster.stop(hit);
            cluster.reformat(hit);
            cluster.start(hit);
            await().atMost(SOON).until(() -> httpStatus(cluster, other, "/can-stop") == 200);
            assertThat(cluster.failures).isEmpty();
        }
    }
}
