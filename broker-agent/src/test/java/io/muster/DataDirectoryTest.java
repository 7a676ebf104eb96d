package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Partition;
import io.muster.agent.core.base.CreatedFiles;
import io.muster.agent.core.base.LocalData;
import io.muster.metadata.image.DataIds;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataDirectoryTest {
    private static final List<Partition> STORED = List.of(new Partition("log", 7, 0));

    @TempDir
    Path dir;

    private String start(DataDirectory data) {
        return data.begin("log-dir", dir.resolve("data.stamp")).id();
    }

    private Path file() {
        return dir.resolve("muster-data.properties");
    }

    @Test
    void forcedDataKeepsItsIdThroughACrashButNotThroughAnEmptyDisk() throws IOException {
        String id = start(DataDirectory.forced(dir));
        assertThat(start(DataDirectory.forced(dir))).isEqualTo(id);

        Files.delete(file());

        assertThat(start(DataDirectory.forced(dir))).isNotEqualTo(id);
    }

    @Test
    void bufferedDataKeepsItsIdOnlyThroughACleanShutdown() {
        DataDirectory first = DataDirectory.buffered(dir);
        String id = start(first);
        first.markClean();
        assertThat(start(DataDirectory.buffered(dir))).isEqualTo(id);

        assertThat(start(DataDirectory.forced(dir)))
                .as("the last process was a buffered one")
                .isNotEqualTo(id);
    }

    @Test
    void aCleanShutdownAfterACrashDoesNotHideIt() {
        String id = start(DataDirectory.buffered(dir));
        DataDirectory.buffered(dir).markClean();
        DataDirectory unregistered = DataDirectory.buffered(dir);
        start(unregistered);
        unregistered.markClean();

        assertThat(start(DataDirectory.buffered(dir))).isNotEqualTo(id);
    }

    @Test
    void aReportedLossOutlivesTheProcess() {
        DataDirectory data = DataDirectory.forced(dir);
        String id = start(data);

        data.reportLoss();
        data.markClean();

        assertThat(start(DataDirectory.forced(dir))).isNotEqualTo(id);
    }

    @Test
    void partitionsOfAnotherLogDirAreNeverOfferedAsOrphans() {
        assertThat(DataDirectory.forced(dir)
                        .storedExactly(STORED)
                        .begin("first", dir.resolve("data.stamp"))
                        .dropsOrphans())
                .isTrue();

        assertThat(DataDirectory.forced(dir)
                        .storedExactly(STORED)
                        .begin("second", dir.resolve("data.stamp"))
                        .dropsOrphans())
                .isFalse();
        DataDirectory.forced(dir).reportLoss();
        assertThat(DataDirectory.forced(dir)
                        .storedExactly(STORED)
                        .begin("second", dir.resolve("data.stamp"))
                        .dropsOrphans())
                .isFalse();
    }

    @Test
    void aFileWithoutALogIdGetsOneAndKeepsItUntilTheDirectoryIsDeclaredEmpty() throws IOException {
        Files.writeString(file(), "id=old\nclean=true\nlog.dir.id=log-dir\n");
        LocalData first = DataDirectory.forced(dir).storedExactly(STORED).begin("log-dir", dir.resolve("data.stamp"));
        assertThat(first.logId()).isEmpty();
        first.storeLogId().accept(42);
        assertThat(start(DataDirectory.forced(dir))).isEqualTo("old");

        DataDirectory.forced(dir).reportLoss();
        assertThat(DataDirectory.forced(dir)
                        .storedExactly(STORED)
                        .begin("other", dir.resolve("data.stamp"))
                        .logId())
                .hasValue(42);
        assertThat(DataDirectory.forced(dir)
                        .storedExactly(List.of())
                        .begin("other", dir.resolve("data.stamp"))
                        .logId())
                .isEmpty();
    }

    @Test
    void aMalformedLogIdIsRejected() throws IOException {
        Files.writeString(file(), "id=old\nclean=true\nlog.id=4x\n");
        assertThatThrownBy(() -> start(DataDirectory.forced(dir))).hasMessageContainingAll("log.id", "not a number");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void theFileAsAnEditorSavesItKeepsItsId(String charset) throws IOException {
        String id = start(DataDirectory.forced(dir));

        Files.writeString(file(), "\uFEFF" + Files.readString(file()).replace("\n", " \r\n"), Charset.forName(charset));

        assertThat(start(DataDirectory.forced(dir))).isEqualTo(id);
    }

    @Test
    void aDamagedFileCountsAsALossAndAMissingDirectoryIsRefused() throws IOException {
        String id = start(DataDirectory.forced(dir));
        Files.write(file(), new byte[100]);

        assertThat(start(DataDirectory.forced(dir))).isNotEqualTo(id);
        assertThatThrownBy(() -> start(DataDirectory.forced(dir.resolve("not-mounted"))))
                .hasMessageContaining("Mount its disk");
    }

    @Test
    void theIdDistinguishesUncleanStopsFromALoss() {
        String id = start(DataDirectory.buffered(dir));
        for (int i = 0; i < 3; i++) {
            assertThat(DataIds.isAfterUncleanStop(id, start(DataDirectory.buffered(dir))))
                    .isTrue();
        }
        DataDirectory.buffered(dir).reportLoss();
        start(DataDirectory.buffered(dir));
        assertThat(DataIds.isAfterUncleanStop(id, start(DataDirectory.buffered(dir))))
                .isFalse();
    }

    @Test
    void aDirectoryWithoutRoomForAnotherFileStillRecordsStartsAndStops() throws IOException {
        String id = start(DataDirectory.forced(dir));
        Files.createDirectory(dir.resolve("muster-data.properties.tmp"));
        assertThat(start(DataDirectory.forced(dir))).isEqualTo(id);
        DataDirectory data = DataDirectory.buffered(dir);
        start(data);
        data.markClean();
        assertThat(start(DataDirectory.buffered(dir))).isEqualTo(id);
        assertThat(start(DataDirectory.buffered(dir))).isNotEqualTo(id);
        data.reportLoss();
        assertThat(Files.readString(file()).strip()).endsWith("\nid=\nclean=false\nlog.dir.id=log-dir");
    }

    @Test
    void aCleanStopDoesNotHideThatTheDirectoryWasEmptied() throws IOException {
        DataDirectory data = DataDirectory.buffered(dir);
        String id = start(data);
        Files.delete(file());
        data.markClean();
        assertThat(start(DataDirectory.buffered(dir))).doesNotContain(id);
    }

    /** One process with a complete list. */
    private void run(Consumer<CreatedFiles> process) {
        DataDirectory data = DataDirectory.forced(dir).storedExactly(List.of());
        try {
            process.accept(data.begin("log-dir", dir.resolve("data.stamp")).createdFiles());
        } finally {
            data.check().finishWrites().run();
        }
    }

    private void assertRecordIsUnknown() {
        run(files -> assertThat(List.of(files.contains(STORED.get(0), true), files.contains(STORED.get(0), false)))
                .containsExactly(true, false));
    }

    @Test
    void createdFilesAreRememberedUntilTheyAreDropped() {
        Partition dropped = new Partition("log", 7, 1);
        Partition later = new Partition("other", 9, 100_000);
        assertRecordIsUnknown();
        run(files -> {
            files.reset(List.of(STORED.get(0), dropped));
            files.set(dropped, false);
            files.set(later, true);
        });

        run(files -> assertThat(List.of(STORED.get(0), dropped, later))
                .filteredOn(partition -> files.contains(partition, true))
                .containsExactly(STORED.get(0), later));
    }

    @Test
    void aProcessWithoutTheDeclarationOutdatesTheRecord() {
        run(files -> files.reset(List.of()));
        LocalData unlisted = DataDirectory.forced(dir).begin("log-dir", dir.resolve("data.stamp"));
        assertThat(unlisted.createdFiles()).isSameAs(CreatedFiles.UNTRACKED);

        assertRecordIsUnknown();
        assertRecordIsUnknown();
    }

    @ParameterizedTest
    @ValueSource(strings = {"7", "7 AQ", "7 ?\n", "x AQ==\n", "7 AQ== 1\n", "\0\0\n"})
    void aDamagedRecordIsUnknown(String tail) throws IOException {
        run(files -> files.reset(List.of()));
        Files.writeString(dir.resolve("muster-partitions.txt"), tail, StandardOpenOption.APPEND);

        assertRecordIsUnknown();
    }
}
