package io.muster.metadata.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The modes of the owner and the group depend on the umask, so they are compared with those of a plain file. */
class FileModesTest {
    private static final String CLUSTER = "6f0dc3a1-2f1e-4b0c-9a53-7a3f6f5b1c11";

    @TempDir
    Path root;

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private static String withoutOthers(Path plain) throws IOException {
        return mode(plain).substring(0, 6) + "---";
    }

    @Test
    void aNewStorageDirectoryExcludesOthersButItsNewParentsDoNot() throws IOException {
        Path plain = Files.createDirectory(root.resolve("plain"));
        Path dir = root.resolve("application/muster");

        StorageDirectory.format(dir, CLUSTER, 1, false);

        assertThat(mode(dir)).isEqualTo(withoutOthers(plain));
        assertThat(mode(root.resolve("application"))).isEqualTo(mode(plain));
    }

    @Test
    void anOperatorsDirectoryKeepsItsModeAndTheLogInItExcludesOthers() throws IOException {
        Path plain = Files.createDirectory(root.resolve("plain"));
        Path volume = Files.createDirectory(root.resolve("volume"));
        Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("rwxrwxr-x"));

        StorageDirectory.format(volume, CLUSTER, 1, false);

        assertThat(mode(volume)).isEqualTo("rwxrwxr-x");
        assertThat(mode(volume.resolve(StorageDirectory.RAFT))).isEqualTo(withoutOthers(plain));
    }

    @Test
    void theDirectoriesOfAnEarlierVersionKeepTheirModes() throws IOException {
        StorageDirectory.format(root, CLUSTER, 1, false);
        Path raft = root.resolve(StorageDirectory.RAFT);
        Files.setPosixFilePermissions(raft, PosixFilePermissions.fromString("rwxr-xr-x"));

        StorageDirectory.open(root, 1).close();
        DurableFiles.createDirectories(raft);

        assertThat(mode(raft)).isEqualTo("rwxr-xr-x");
    }

    @Test
    void aBackupExcludesOthersEvenAfterAnInterruptedAttempt() throws IOException {
        Path plain = Files.createFile(root.resolve("plain"));
        Files.setPosixFilePermissions(
                Files.createFile(root.resolve("backup.tmp")), PosixFilePermissions.fromString("rw-rw-rw-"));

        SnapshotFile.write(MetadataImage.EMPTY, root.resolve("backup"));

        assertThat(mode(root.resolve("backup"))).isEqualTo(withoutOthers(plain));
    }

    @Test
    void aFileSystemWithoutModesGetsNone() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(root.resolve("files.zip"), Map.of("create", "true"))) {
            assertThat(FileModes.of(zip.getPath("backup"), "rw-rw----")).isEmpty();
        }
    }
}
