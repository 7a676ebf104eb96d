package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.metadata.storage.ClusterId;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.net.HostPort;
import io.muster.quorum.files.DivergedLogs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The generation that a restore or a recovery chooses. The backup names one broker, which is running. */
@Tag("applications-4")
class RestoreCommandTest {
    private static final String CLUSTER = StorageIdentity.randomUuid();

    /** Higher than the date makes it. */
    private static final long HIGH = 1_900_000;

    @TempDir
    Path dir;

    @AutoClose
    private final FakeNode broker = new FakeNode(2, -1);

    private int restores;
    private String extraConfig = "";

    @BeforeEach
    void writeBackup() throws IOException {
        broker.clusterId = CLUSTER;
        BrokerRecord registered = BrokerRecord.newBuilder()
                .setBrokerId(2)
                .setIncarnation("i")
                .setDirectoryId("d")
                .setHost("127.0.0.1")
                .setPort(HostPort.parse(broker.address()).port())
                .setCapacity(100)
                .build();
        MetadataImage image = MetadataImage.EMPTY
                .apply(Batch.newBuilder()
                        .setControllerEpoch(1)
                        .addRecords(Record.newBuilder()
                                .setCluster(ClusterRecord.newBuilder().setClusterId(CLUSTER)))
                        .addRecords(Record.newBuilder().setBroker(registered))
                        .build())
                .after();
        SnapshotFile.write(image, dir.resolve("backup"));
    }

    private Path note() {
        return dir.resolve(".muster-" + CLUSTER + ".generation");
    }

    private Path config() {
        return dir.resolve("node.properties");
    }

    private Outcome restore(String... options) throws IOException {
        Outcome outcome = tryRestore(options);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome;
    }

    /** Restores into a new directory; no node is started. */
    private Outcome tryRestore(String... options) throws IOException {
        restores++;
        Files.writeString(
                config(),
                String.join(
                        "\n",
                        "node.id=1",
                        extraConfig,
                        "process.roles=controller",
                        "listener=127.0.0.1:7001",
                        "quorum.listener=127.0.0.1:7101",
                        "controller.quorum.voters=1@127.0.0.1:7101",
                        "log.dir=" + dir.resolve("data-" + restores),
                        "broker.session.timeout.ms=300",
                        "quorum.election.timeout.ms=100",
                        "broker.heartbeat.interval.ms=10",
                        "broker.rpc.timeout.ms=20",
                        "broker.clock.drift.margin.ms=1"));
        List<String> line = new ArrayList<>(List.of(
                "storage",
                "restore",
                "-c",
                config().toString(),
                "--from",
                dir.resolve("backup").toString()));
        line.addAll(List.of(options));
        return Outcome.muster(line.toArray(String[]::new));
    }

    private long generation() {
        try (StorageDirectory storage = StorageDirectory.open(dir.resolve("data-" + restores), 1)) {
            return storage.newestGeneration();
        }
    }

    @Test
    void eachRestoreOfOneBackupHasAHigherGeneration() throws IOException {
        List<Long> generations = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            restore();
            generations.add(generation());
        }
        assertThat(generations).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aRunningBrokerTellsOfAGenerationThatTheBackupLacks() throws IOException {
        broker.newestGeneration = HIGH;
        assertThat(restore().err()).doesNotContain("Warning");
        assertThat(generation()).isGreaterThan(HIGH);
    }

    @Test
    void aBrokerWithABlankDiskKnowsOfNoGeneration() throws IOException {
        assertThat(restore().err()).contains("Warning: 0 of 1 other nodes responded", "--after-generation");
        assertThat(restore("--after-generation", "0").err()).contains("Warning");
    }

    @Test
    void anOlderBrokerTellsItByItsOffset() throws IOException {
        broker.appliedOffset = Generation.firstOffset(HIGH) + 5;
        restore();
        assertThat(generation()).isGreaterThan(HIGH);
    }

    @Test
    void aRecoveryAsksTheBrokersToo() throws IOException {
        restore();
        broker.newestGeneration = HIGH;
        Outcome outcome =
                Outcome.muster("quorum", "recover", "-c", config().toString(), "--i-accept-that-changes-may-be-lost");
        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(generation()).isGreaterThan(HIGH);
    }

    @Test
    void aLostMachineThatNeverAnswersDoesNotBlockTheRestore() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            extraConfig = "controller.quorum.bootstrap.servers=127.0.0.1:7001,127.0.0.1:" + silent.getLocalPort();

            assertThat(restore().err())
                    .contains("No quorum leader found", silent.getLocalPort() + ": timed out")
                    .doesNotContain("--timeout");
        }
    }

    @Test
    void withoutAnAnswerItNamesTheOption() throws IOException {
        broker.clusterId = "another";
        broker.newestGeneration = HIGH;
        assertThat(restore().err()).contains("0 of 1 other nodes responded", "--after-generation N");
        assertThat(generation()).isLessThan(HIGH);

        assertThat(restore("--after-generation", Long.toString(HIGH)).err()).doesNotContain("Warning");
        assertThat(generation()).isGreaterThan(HIGH);
    }

    @Test
    void ifTheNoteCannotBeWrittenItPrintsWhatTheNextRestoreNeeds() throws IOException {
        Files.createDirectory(Path.of(note() + ".tmp")); // stops root too, unlike a permission
        assertThat(restore().err()).contains("could not be recorded", "--after-generation " + generation());
    }

    @Test
    void aDamagedNoteIsReported() throws IOException {
        Files.writeString(note(), "12x");
        assertThat(restore().err()).contains(note() + " cannot be read");
    }

    @Test
    void inspectShowsADivergedLog() throws IOException {
        restore();
        String[] inspect = {"quorum", "inspect", "-c", config().toString()};
        assertThat(Outcome.muster(inspect).out()).containsPattern("Diverged: +no");

        try (var storage = StorageDirectory.open(dir.resolve("data-1"), 1)) {
            DivergedLogs.mark(storage, "a test");
        }

        assertThat(Outcome.muster(inspect).out()).containsPattern("Diverged: +yes");
    }

    @Test
    void aCopyLeavesNoNote() throws IOException {
        assertThat(restore("--new-cluster-id").err()).doesNotContain("Warning");
        assertThat(note()).doesNotExist();
    }

    @Test
    void aNamedNodeGetsOnlyTheIdOfItsName() throws IOException {
        extraConfig = "cluster.name=drill";
        assertThat(tryRestore().err()).contains("The backup is of cluster " + CLUSTER);
        assertThat(dir.resolve("data-" + restores)).doesNotExist();
        assertThat(restore("--new-cluster-id").out()).contains(ClusterId.ofName("drill"));

        extraConfig = "cluster.name=" + CLUSTER;
        assertThat(tryRestore("--new-cluster-id").err()).contains("another name");
        assertThat(restore().out()).contains(CLUSTER);
    }

    @Test
    void verifyPrintsOkOnlyForAnIntactBackup() throws IOException {
        Path backup = dir.resolve("backup");
        assertThat(Outcome.muster("backup", "verify", backup.toString()).out()).endsWith("OK: the backup is intact.\n");
        assertThat(Outcome.muster("backup", "verify", backup.toString(), "-o", "json")
                        .out())
                .endsWith("}\n");

        Files.writeString(backup, "damaged");
        assertThat(Outcome.muster("backup", "verify", backup.toString()).out()).isEmpty();
    }

    @Test
    void aRecoveryIsRefusedWhileANodeNamesAControllerThatIsUnreachableFromHere() throws IOException {
        restore();
        long before = generation();
        try (FakeNode follower = new FakeNode(2, 3)) {
            follower.clusterId = CLUSTER;
            follower.controller = "127.0.0.1:1";
            Files.writeString(
                    config(), "\ncontroller.quorum.bootstrap.servers=" + follower.address(), StandardOpenOption.APPEND);

            Outcome outcome = Outcome.muster(
                    "quorum", "recover", "-c", config().toString(), "--i-accept-that-changes-may-be-lost");

            assertThat(outcome.code()).isNotZero();
            assertThat(outcome.err()).contains("The quorum may be available. Nothing was changed.");
            assertThat(generation()).isEqualTo(before);
        }
    }

    @Test
    void restoreAndRecoverDoNotRecommendBootstrap() throws IOException {
        extraConfig = "controller.quorum.bootstrap.servers=" + broker.address();
        broker.close();

        Outcome restored = restore();
        Outcome recovered =
                Outcome.muster("quorum", "recover", "-c", config().toString(), "--i-accept-that-changes-may-be-lost");

        assertThat(List.of(restored, recovered))
                .allSatisfy(outcome -> assertThat(outcome.out() + outcome.err())
                        .contains("No quorum leader found")
                        .doesNotContain("--bootstrap"));
    }
}
