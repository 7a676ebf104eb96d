package io.muster;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.core.base.DataStamp;
import io.muster.agent.core.base.LocalData;
import io.muster.metadata.image.DataIds;
import io.muster.task.Waits;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataStampFileTest {
    @TempDir
    Path root;

    private Path dir;
    private Path inLogDir;
    private final List<Member> members = new ArrayList<>();

    /** One process. */
    private final class Member {
        final DataDirectory directory;
        final LocalData data;

        Member(DataDirectory directory) {
            this.directory = directory;
            this.data = directory.begin("log-dir", inLogDir);
            members.add(this);
        }

        Member register() throws InterruptedException {
            long before = stamp();
            data.stamp().registered();
            assertThat(Waits.until(() -> stamp() > before, Duration.ofSeconds(30)))
                    .isTrue();
            return this;
        }

        long stamp() {
            return data.stamp().value().orElseThrow();
        }

        /** Returns the data id. */
        String stop() {
            directory.check().finishWrites().run();
            return data.id();
        }
    }

    @BeforeEach
    void createDirectories() throws IOException {
        dir = Files.createDirectory(root.resolve("data"));
        inLogDir = Files.createDirectory(root.resolve("log")).resolve("data.stamp");
    }

    @AfterEach
    void stopMembers() {
        members.forEach(Member::stop);
    }

    private Member start(Path data) {
        return new Member(DataDirectory.forced(data));
    }

    private String run(Path data) throws InterruptedException {
        return start(data).register().stop();
    }

    private Path copy(Path from) throws IOException {
        Path to = Files.createTempDirectory(root, "copy");
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
        return to;
    }

    private static void assertIsLostDisk(String id, String next) {
        assertThat(DataIds.origin(next)).isNotEqualTo(DataIds.origin(id));
    }

    @Test
    void aCopyOfAStoppedBrokerIsALostDiskOnceTheOriginalHasRunAgain() throws Exception {
        String id = run(dir);
        Path backup = copy(dir);
        run(dir);

        String restored = start(backup).stop();

        assertIsLostDisk(id, restored);
        assertThat(start(backup).stop())
                .as("it counts once, even if that process did not register")
                .isEqualTo(restored);
    }

    @Test
    void aCopyOfARunningBufferedStoreIsALostDiskAndNoUncleanStop() throws Exception {
        Member running = new Member(DataDirectory.buffered(dir)).register();
        Path backup = copy(dir);
        String id = running.stop();

        assertIsLostDisk(id, new Member(DataDirectory.buffered(backup)).stop());
        assertThat(DataIds.isAfterUncleanStop(id, new Member(DataDirectory.buffered(dir)).stop()))
                .isTrue();
    }

    @Test
    void theStampRisesByItselfSoACopyIsRecognizedAfterACrash() throws Exception {
        Member running = start(dir).register();
        Path backup = copy(dir);
        long copied = new DataStampFile(backup, inLogDir, "").value().orElseThrow();

        assertThat(Waits.until(
                        () -> DataStampFile.isOlderCopy(backup, inLogDir, running.data.id()), Duration.ofSeconds(30)))
                .isTrue();
        assertThat(running.stamp()).isGreaterThan(copied);
    }

    @Test
    void aCopyFromBeforeTheFirstStampIsALostDisk() throws Exception {
        Files.writeString(dir.resolve("muster-data.properties"), "id=old\nclean=true\nlog.dir.id=log-dir\n");
        Path backup = copy(dir);
        assertThat(run(dir)).isEqualTo("old");

        assertIsLostDisk("old", start(backup).stop());
    }

    @Test
    void aBackupOfHardLinksKeepsItsOlderStamp() throws Exception {
        String id = run(dir);
        Path backup = Files.createDirectory(root.resolve("links"));
        try (Stream<Path> files = Files.list(dir)) {
            for (Path file : files.toList()) {
                Files.createLink(backup.resolve(file.getFileName()), file);
            }
        }
        run(dir);

        assertIsLostDisk(id, start(backup).stop());
    }

    @Test
    void aProcessThatWaitsForAnotherOnItsDirectoryRegistersWithTheNewestStamp() throws Exception {
        Member first = start(dir).register();
        Member second = start(dir);

        first.stop();

        assertThat(second.stamp()).isEqualTo(first.stamp());
    }

    @Test
    void aMovedDirectoryKeepsItsId() throws Exception {
        String id = run(dir);
        assertThat(run(copy(dir))).isEqualTo(id);
    }

    @Test
    void aStopChangesTheSizeOfTheFileSoThatALastRsyncCopiesIt() throws Exception {
        Member running = start(dir).register();
        long size = Files.size(dir.resolve(DataStampFile.FILE));
        running.stop();
        assertThat(Files.size(dir.resolve(DataStampFile.FILE))).isNotEqualTo(size);
    }

    @Test
    void aProcessOfAnEarlierReleaseInBetweenChangesNothing() throws Exception {
        String id = run(dir);
        Files.writeString(dir.resolve("muster-data.properties"), "id=" + id + "\nclean=true\nlog.dir.id=log-dir\n");
        assertThat(run(dir)).isEqualTo(id);
    }

    /** A crash between the two writes leaves the same. */
    @Test
    void anOlderOrNewLogDirDoesNotCountAgainstTheData() throws Exception {
        String id = run(dir);
        byte[] older = Files.readAllBytes(inLogDir);
        run(dir);
        Files.write(inLogDir, older);
        assertThat(run(dir)).isEqualTo(id);
        Files.delete(inLogDir);
        assertThat(run(dir)).isEqualTo(id);
        Files.write(inLogDir, new byte[100]);
        assertThat(run(dir)).isEqualTo(id);
    }

    @Test
    void theStampOfAnotherDirectoryDoesNotCount() throws Exception {
        String id = run(dir);
        run(Files.createDirectory(root.resolve("other")));
        assertThat(run(dir)).isEqualTo(id);
    }

    @Test
    void aProcessThatDoesNotRegisterLeavesTheStampForTheControllerToCompare() throws Exception {
        run(dir);
        Member refused = start(dir);
        long stamp = refused.stamp();
        refused.data.stamp().raise();
        refused.stop();
        assertThat(start(dir).stamp()).isEqualTo(stamp);
    }

    @Test
    void aStampThatCannotBeWrittenIsNeitherReportedNorRepeated() throws Exception {
        Files.createDirectory(dir.resolve(DataStampFile.FILE + ".tmp"));
        Member full = start(dir);
        DataStamp stamp = full.data.stamp();
        stamp.registered();
        stamp.raise();
        String id = full.stop();

        assertThat(stamp.value()).hasValue(0);
        assertThat(inLogDir).doesNotExist();
        assertThat(start(dir).stop()).isEqualTo(id);
    }

    @Test
    void aStampThatIsAheadOfTheClockKeepsRising() throws Exception {
        long ahead = System.currentTimeMillis() + Duration.ofDays(1).toMillis();
        Files.writeString(dir.resolve(DataStampFile.FILE), ahead + " old\n");
        assertThat(start(dir).register().stamp()).isGreaterThan(ahead);
    }

    @Test
    void aRestoreUnderARunningBrokerIsAProblemAndIsNotStampedOver() throws Exception {
        run(dir);
        byte[] older = Files.readAllBytes(dir.resolve(DataStampFile.FILE));
        Member running = start(dir).register();
        synchronized (running.data.stamp()) {
            Files.write(dir.resolve(DataStampFile.FILE), older);
        }

        assertThat(Waits.until(
                        () -> running.directory.check().problem().get().contains("older copy"), Duration.ofSeconds(30)))
                .isTrue();
        assertIsLostDisk(running.stop(), start(dir).stop());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void theFileAsAnEditorSavesItKeepsItsStamp(String charset) throws Exception {
        String id = run(dir);
        Path file = dir.resolve(DataStampFile.FILE);
        Files.writeString(file, "\uFEFF" + Files.readString(file).replace("\n", " \r\n"), Charset.forName(charset));

        assertThat(run(dir)).isEqualTo(id);
        assertThat(run(dir)).isEqualTo(id);
    }
}
