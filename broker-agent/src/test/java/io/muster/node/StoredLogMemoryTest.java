package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.core.base.LocalData;
import io.muster.metadata.storage.JoinedLog;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredLogMemoryTest {
    @TempDir
    Path dir;

    private StorageDirectory storage;

    @BeforeEach
    void format() {
        StorageDirectory.format(dir, StorageIdentity.randomUuid(), 4, true);
        storage = StorageDirectory.open(dir, 4);
    }

    @AfterEach
    void close() {
        storage.close();
    }

    private StoredLogMemory start(String... servers) {
        return new StoredLogMemory(storage, List.of(servers), LocalData.UNKNOWN);
    }

    @Test
    void aStatelessBrokerRebindsOnlyAtAnAddressOfItsLastRegistration() {
        start("a:1", "[::1]:1").joined(7, false);
        assertThat(start("[::1]:1", "c:1").requiredLogId()).isEmpty();
        assertThat(start("c:1").requiredLogId()).hasValue(7);

        start("c:1").joined(7, false);
        assertThat(start("c:1").requiredLogId()).isEmpty();
        start("c:1").joined(8, false);
        assertThat(start("a:1").requiredLogId()).hasValue(8);
    }

    @Test
    void aDurableReplicaBindsUntilTheDataDirectoryIsEmptied() {
        start("a:1").joined(7, true);
        start("a:1").joined(7, false);
        assertThat(start("a:1").requiredLogId()).hasValue(7);

        var emptied = new StoredLogMemory(storage, List.of("a:1"), new LocalData("data", List.of()));
        assertThat(emptied.requiredLogId()).isEmpty();
        emptied.joined(8, false);
        assertThat(start("a:1").requiredLogId()).isEmpty();
    }

    @Test
    void theBrokerOfAVoterWithALogIsBound() throws IOException {
        start("a:1").joined(7, false);
        Files.createFile(storage.bootstrappedMark());
        assertThat(start("a:1").requiredLogId()).hasValue(7);
    }

    @Test
    void anAbsentIdNeitherBindsNorUnbinds() {
        start("a:1").joined(0, true);
        assertThat(start("b:1").requiredLogId()).isEmpty();
        start("a:1").joined(7, false);
        start("a:1").joined(0, false);
        assertThat(start("a:1").requiredLogId()).hasValue(7);
    }

    @Test
    void aForcedFormatUnbindsEvenIfItLeavesTheFile() throws IOException {
        Path file = dir.resolve(JoinedLog.FILE);
        start("a:1").joined(7, true);
        String left = Files.readString(file);
        close();
        format();
        assertThat(file).doesNotExist();
        Files.writeString(file, left);
        assertThat(start("b:1").requiredLogId()).isEmpty();
    }

    @Test
    void aDamagedFileIsReported() throws IOException {
        Files.createFile(dir.resolve(JoinedLog.FILE));
        assertThatThrownBy(() -> start("a:1")).hasMessageContaining("joined.properties is damaged");
    }
}
