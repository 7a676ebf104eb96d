package io.muster.metadata.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StorageDirectoryTest {
    private static final String CLUSTER = "6f0dc3a1-2f1e-4b0c-9a53-7a3f6f5b1c11";

    @TempDir
    Path root;

    private Path dir() {
        return root.resolve("a/node1");
    }

    @Test
    void formattedDirectoryOpensWithItsIdentity() {
        StorageIdentity formatted = StorageDirectory.format(dir(), CLUSTER, 1, false);
        try (StorageDirectory storage = StorageDirectory.open(dir(), 1)) {
            assertThat(storage.identity()).isEqualTo(formatted);
            assertThat(storage.raftDirectory()).isEmptyDirectory();
        }
    }

    @Test
    void startsAreCountedByOneAndGoOnFromAnOldWallClock() throws IOException {
        StorageDirectory.format(dir(), CLUSTER, 3, false);
        assertThat(start()).isEqualTo(1);
        assertThat(start()).isEqualTo(2);
        Files.writeString(dir().resolve("starts"), "1764374400000\n");
        assertThat(start()).isEqualTo(1764374400001L);
        Files.writeString(dir().resolve("starts"), "damaged");
        assertThat(start()).isEqualTo(1);
    }

    private long start() {
        try (StorageDirectory storage = StorageDirectory.open(dir(), 3)) {
            return storage.countStart();
        }
    }

    @Test
    void aCopyInPlaceOfTheDirectoryIsKnownByWhereItLies() throws IOException {
        StorageDirectory.format(dir(), CLUSTER, 3, false);
        start();
        start();
        assertThat(moved()).isFalse();
        Path copy = copyOf("copy");
        Files.move(dir(), dir().resolveSibling("aside"));
        Files.move(copy, dir());
        assertThat(moved()).isTrue();
        assertThat(moved()).as("until somebody confirms that it is the newest").isTrue();
        try (StorageDirectory storage = StorageDirectory.open(dir(), 3)) {
            storage.countStart();
            storage.confirmPlace();
        }
        assertThat(moved()).isFalse();

        Path again = copyOf("again");
        Files.move(dir(), dir().resolveSibling("aside too"));
        Files.move(again, dir());
        Files.delete(dir().resolve("place"));
        assertThat(moved()).as("an operator says that it is the newest").isFalse();
    }

    private boolean moved() {
        try (StorageDirectory storage = StorageDirectory.open(dir(), 3)) {
            storage.countStart();
            return storage.wasMoved();
        }
    }

    private Path copyOf(String name) throws IOException {
        Path copy = dir().resolveSibling(name);
        try (java.util.stream.Stream<Path> tree = Files.walk(dir())) {
            for (Path path : tree.toList()) {
                Files.copy(path, copy.resolve(dir().relativize(path)));
            }
        }
        return copy;
    }

    @Test
    void secondFormatIsRefusedAndChangesNothing() throws IOException {
        StorageDirectory.format(dir(), CLUSTER, 1, false);
        String before = Files.readString(dir().resolve("meta.properties"));

        assertRefused(ErrorCode.ALREADY_EXISTS, () -> StorageDirectory.format(dir(), CLUSTER, 1, false))
                .hasMessageContaining("already formatted (node 1 of cluster " + CLUSTER + ")");

        assertThat(Files.readString(dir().resolve("meta.properties"))).isEqualTo(before);
    }

    @Test
    void forcedFormatIsANewDirectoryWithoutTheOldLog() throws IOException {
        StorageIdentity first = StorageDirectory.format(dir(), CLUSTER, 1, false);
        Files.createDirectories(dir().resolve("raft/g/current"));
        Files.writeString(dir().resolve("raft/g/current/log_0-1"), "old");
        for (String name : StorageDirectory.OWN_NAMES) {
            Path own = dir().resolve(name);
            if (!Files.exists(own)) {
                Files.writeString(own, "old");
            }
        }
        Files.writeString(dir().resolve("committed.tmp"), "old");
        Files.writeString(dir().resolve("notes.txt"), "mine");

        StorageIdentity second = StorageDirectory.format(dir(), CLUSTER, 1, true);

        assertThat(second.directoryId()).isNotEqualTo(first.directoryId());
        try (StorageDirectory storage = StorageDirectory.open(dir(), 1)) {
            assertThat(storage.bootstrappedMark()).doesNotExist();
            assertThat(storage.raftDirectory()).isEmptyDirectory();
        }
        assertThat(dir().resolve("notes.txt")).hasContent("mine");
        assertThat(names()).containsExactly("lock", "meta.properties", "notes.txt", "raft");
    }

    /** As the steps of an earlier version left them. */
    @ParameterizedTest
    @ValueSource(strings = {"lock", "lock raft/", "lock raft/ meta.properties.tmp", "raft/ lost+found/"})
    void aFormatThatWasCutShortIsFinishedByTheNext(String left) throws IOException {
        Files.createDirectories(dir());
        for (String name : left.split(" ")) {
            if (name.endsWith("/")) {
                Files.createDirectories(dir().resolve(name));
            } else {
                Files.writeString(dir().resolve(name), "");
            }
        }
        assertThat(StorageDirectory.format(dir(), CLUSTER, 1, false).nodeId()).isEqualTo(1);
        StorageDirectory.open(dir(), 1).close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFormatMayBeKilledAfterEachStep(boolean force) throws IOException {
        for (int last = 1; ; last++) {
            Path dir = root.resolve(force + "-" + last);
            if (force) {
                StorageDirectory.format(dir, CLUSTER, 1, false);
                Files.createDirectories(dir.resolve("raft/g/current"));
                Files.writeString(dir.resolve("raft/g/current/log_0-1"), "old");
                Files.writeString(dir.resolve("leads.underway"), "old");
                Files.writeString(dir.resolve("committed"), "old");
            }
            if (finishes(dir, force, last)) {
                assertThat(last).isEqualTo(force ? 8 : 4);
                return;
            }
            boolean formatted = StorageDirectory.isFormatted(dir);
            if (!formatted) {
                String message = assertThatThrownBy(() -> StorageDirectory.open(dir, 1))
                        .actual()
                        .getMessage();
                assertThat(message).contains("partly formatted", "same command again");
                assertThat(StorageDirectory.isHalfFormatted(dir)).isTrue();
                StorageDirectory.format(dir, CLUSTER, 1, false);
                assertThat(dir.resolve("raft")).isEmptyDirectory();
                assertThat(dir.resolve("leads.underway")).doesNotExist();
                assertThat(dir.resolve("committed")).doesNotExist();
            }
            StorageDirectory.open(dir, 1).close();
        }
    }

    private static boolean finishes(Path dir, boolean force, int steps) {
        int[] left = {steps};
        StorageIdentity identity = new StorageIdentity(CLUSTER, 1, StorageIdentity.randomUuid(), 1);
        try {
            DirectoryFormat.format(
                    dir,
                    identity,
                    force,
                    step -> {
                        // before that, there is nothing of Muster's in it yet
                        if (!step.equals("directory") && !step.equals("lock") && --left[0] == 0) {
                            throw new Killed();
                        }
                    },
                    DirectoryFormat.BLANK);
            return true;
        } catch (Killed e) {
            return false;
        }
    }

    /** Else the node would begin an empty cluster under the id of the one that was to be restored. */
    @Test
    void aFormatDoesNotEndAnInterruptedRestore() {
        assertThatThrownBy(() -> StorageDirectory.formatWith(dir(), CLUSTER, 1, storage -> {
                    throw new Killed();
                }))
                .isInstanceOf(Killed.class);
        assertRefused(ErrorCode.FAILED_PRECONDITION, () -> StorageDirectory.format(dir(), CLUSTER, 1, false))
                .hasMessageContaining("'muster storage restore' was interrupted");
        StorageDirectory.formatWith(dir(), CLUSTER, 1, storage -> storage.noteGeneration(3));
        try (StorageDirectory storage = StorageDirectory.open(dir(), 1)) {
            assertThat(storage.generation()).isEqualTo(3);
        }
        StorageDirectory.format(dir(), CLUSTER, 1, true);
        try (StorageDirectory storage = StorageDirectory.open(dir(), 1)) {
            assertThat(storage.generation()).isZero();
        }
    }

    @Test
    void anUnreadableGenerationIsRefused() throws IOException {
        StorageDirectory.format(dir(), CLUSTER, 1, false);
        Files.writeString(dir().resolve("generation"), "many");
        assertRefused(ErrorCode.CORRUPT, () -> StorageDirectory.open(dir(), 1))
                .hasMessageContaining("does not contain a generation number");
    }

    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @Test
    void aRaftLogWithoutAnIdentityIsNotFormattedOver() throws IOException {
        StorageDirectory.format(dir(), CLUSTER, 1, false);
        Files.createDirectories(dir().resolve("raft/g"));
        Files.delete(dir().resolve("meta.properties"));
        assertRefused(ErrorCode.FAILED_PRECONDITION, () -> StorageDirectory.format(dir(), CLUSTER, 1, false))
                .hasMessageContaining("meta.properties is missing");
        assertThat(dir().resolve("raft/g")).exists();
    }

    @Test
    void whatCannotBeReadIsNotCalledUnformatted() throws IOException {
        Files.createDirectories(root.resolve("a"));
        Files.writeString(dir(), "a file");
        assertUnreadable("is not a directory", dir().toString());
        Files.delete(dir());
        Files.createSymbolicLink(dir(), Path.of("/nowhere/data"));
        assertUnreadable("points to /nowhere/data", "not mounted");
        Files.delete(dir());
        Files.createSymbolicLink(dir(), dir());
        assertUnreadable("points to itself");
        assertThat(Unreadable.of(dir(), "read", new AccessDeniedException(dir().toString())))
                .hasMessageContainingAll("permission denied", System.getProperty("user.name"));
        assertThat(Unreadable.of(dir(), "read", new IOException("Input/output error")))
                .hasMessageContainingAll("Input/output error", "do not format");
    }

    private void assertUnreadable(String... words) {
        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> StorageDirectory.read(dir()),
                () -> StorageDirectory.open(dir(), 1),
                () -> StorageDirectory.format(dir(), CLUSTER, 1, false),
                () -> StorageDirectory.format(dir(), CLUSTER, 1, true))) {
            assertRefused(ErrorCode.FAILED_PRECONDITION, call)
                    .hasMessageContainingAll(words)
                    .hasMessageNotContaining("not formatted");
        }
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(dir())) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void directoryWithForeignFilesIsRefused() throws IOException {
        Files.createDirectories(dir());
        Files.createDirectories(dir().resolve("lost+found"));
        Files.writeString(dir().resolve("photo.jpg"), "x");
        assertRefused(ErrorCode.FAILED_PRECONDITION, () -> StorageDirectory.format(dir(), CLUSTER, 1, false))
                .hasMessageContaining("not empty (it contains photo.jpg)");
        Files.delete(dir().resolve("photo.jpg"));
        assertThat(StorageDirectory.format(dir(), CLUSTER, 1, false).nodeId()).isEqualTo(1);
    }

    @Test
    void idsThatMakeNoSenseAreRefused() {
        for (String id : List.of("", "orders", "1-1-1-1-1")) {
            assertRefused(ErrorCode.INVALID_ARGUMENT, () -> StorageDirectory.format(dir(), id, 1, false))
                    .hasMessageContaining("random-uuid");
        }
        assertRefused(ErrorCode.INVALID_ARGUMENT, () -> StorageDirectory.format(dir(), CLUSTER, -2, false));
        assertRefused(ErrorCode.INVALID_ARGUMENT, () -> StorageDirectory.format(dir(), CLUSTER, 1_000_001, false));
        assertThat(dir()).doesNotExist();
    }

    @Test
    void unformattedAndForeignDirectoriesAreRefused() {
        assertRefused(ErrorCode.FAILED_PRECONDITION, () -> StorageDirectory.open(dir(), 1))
                .hasMessageContaining("muster storage format");
        StorageDirectory.format(dir(), CLUSTER, 1, false);
        assertRefused(ErrorCode.FAILED_PRECONDITION, () -> StorageDirectory.open(dir(), 2))
                .hasMessageContaining("formatted for node id 1 but this node has node id 2");
    }

    @Test
    void editedDamagedOrNewerIdentityIsRefused() throws IOException {
        StorageDirectory.format(dir(), CLUSTER, 1, false);
        Path meta = dir().resolve("meta.properties");
        String good = Files.readString(meta);
        for (String bad : List.of(
                "",
                "rubbish",
                good.replace("node.id=1", "node.id=2"),
                good.replace("node.id=1", "node.id=x"),
                good.replace(CLUSTER, "9" + CLUSTER.substring(1)),
                good.replaceAll("checksum=.*", ""),
                good.replace("version=1", "version=2"),
                "\\u12")) {
            Files.writeString(meta, bad);
            assertRefused(ErrorCode.CORRUPT, () -> StorageDirectory.read(dir()))
                    .hasMessageContaining("meta.properties");
        }
        Files.writeString(meta, good);
        assertThat(StorageDirectory.read(dir()).nodeId()).isEqualTo(1);
    }

    @Test
    void secondOpenerIsRefusedAndToldTheDirectory() {
        StorageDirectory.format(dir(), CLUSTER, 1, false);
        StorageDirectory first = StorageDirectory.open(dir(), 1);
        assertRefused(ErrorCode.FAILED_PRECONDITION, () -> StorageDirectory.open(dir(), 1))
                .hasMessageContaining(dir() + " is in use by another process");
        assertRefused(ErrorCode.FAILED_PRECONDITION, () -> StorageDirectory.format(dir(), CLUSTER, 1, true))
                .hasMessageContaining("in use");
        first.close();
        first.close();
        StorageDirectory.open(dir(), 1).close();
    }

    private static AbstractThrowableAssert<?, ?> assertRefused(ErrorCode code, ThrowingCallable call) {
        AbstractThrowableAssert<?, ?> thrown = assertThatThrownBy(call).isInstanceOf(MusterException.class);
        thrown.satisfies(error -> assertThat(((MusterException) error).code()).isEqualTo(code));
        return thrown;
    }
}
