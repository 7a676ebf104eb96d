package io.muster.quorum.engine;

import static io.muster.quorum.engine.QuorumHarness.PATIENCE;
import static io.muster.quorum.engine.QuorumHarness.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import io.muster.error.MusterException;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.files.RaftFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Workarounds for the way in which Ratis handles its files. */
@Tag("quorum-7")
class RatisStorageTest {
    @TempDir
    Path dir;

    @Test
    void aReceivedSnapshotAndTheConfigurationAreSynced() throws Exception {
        try (var recording = new Recording();
                var quorum = new QuorumHarness(
                        dir,
                        3,
                        settings ->
                                PATIENT.apply(settings).withSnapshots(100, 0).withSegmentBytes(1 << 16))) {
            recording.enable("jdk.FileForce").withoutThreshold().withStackTrace();
            recording.start();
            Node leader = quorum.startAndElect();
            int away = leader.storage.identity().nodeId() % 3 + 1;
            quorum.stop(away);
            await().atMost(PATIENCE).until(() -> {
                QuorumHarness.appendMany(leader, 200);
                return RaftFiles.segments(leader.storage.raftDirectory()).get(0).firstIndex() > 20;
            });

            quorum.start(away);
            quorum.awaitOffset(leader.log.image().nextOffset());

            await().untilAsserted(() -> {
                recording.dump(dir.resolve("syncs.jfr"));
                List<RecordedEvent> syncs = RecordingFile.readAllEvents(dir.resolve("syncs.jfr"));
                assertSoftly(softly -> {
                    softly.assertThat(syncedIn("pause", syncs)).anyMatch(name -> name.matches("snapshot\\.\\d+_\\d+"));
                    softly.assertThat(syncedIn("reinitialize", syncs)).contains("sm");
                    softly.assertThat(syncedIn("verifyConfiguration", syncs)).contains("current");
                });
            });
        }
    }

    private static List<String> syncedIn(String method, List<RecordedEvent> syncs) {
        return syncs.stream()
                .filter(sync -> sync.getStackTrace().getFrames().stream()
                        .anyMatch(frame -> frame.getMethod().getName().equals(method)))
                .map(sync -> String.valueOf(Path.of(sync.getString("path")).getFileName()))
                .toList();
    }

    @Test
    void cleanupKeepsTheDigestOfASnapshotThatIsBeingWritten() throws Exception {
        try (RaftStorage storage = ratisStorage(0)) {
            storage.initialize();
            var store = new SnapshotStore(1, () -> {});
            store.init(storage);
            Path digest = Files.createFile(Path.of(store.getSnapshotFile(1, 40) + ".md5"));

            store.cleanupOldSnapshots(new SnapshotRetentionPolicy() {
                @Override
                public int getNumSnapshotsRetained() {
                    return 1;
                }
            });

            assertThat(digest).exists();
        }
    }

    @Test
    void startupFailuresAreRecognizedByTheirText() throws Exception {
        IOException full = catchThrowableOfType(IOException.class, ratisStorage(Long.MAX_VALUE)::initialize);
        Path segment = Files.createFile(
                Files.createDirectories(dir.resolve("ratis/current")).resolve("log_0-1"));
        IOException noTerm = catchThrowableOfType(IOException.class, ratisStorage(0)::initialize);
        IOException damaged = new CorruptedFileException(segment.toFile(), "header");

        try (var quorum = new QuorumHarness(dir, 1, settings -> settings);
                var storage = StorageDirectory.open(quorum.directory(1), 1)) {
            assertThat(List.of(full, noTerm, damaged))
                    .map(error -> StartFailure.explain(error, quorum.settings(1), storage))
                    .map(MusterException::getMessage)
                    .zipSatisfy(
                            List.of("is full", "has no file with its term and vote", "is damaged"),
                            (actual, expected) -> assertThat(actual).contains(expected));
        }
    }

    private RaftStorage ratisStorage(long freeBytesMin) throws IOException {
        return RaftStorage.newBuilder()
                .setDirectory(dir.resolve("ratis").toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(freeBytesMin))
                .build();
    }
}
